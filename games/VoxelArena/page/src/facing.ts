/** A place, in blocks. */
export interface Point {
  readonly x: number;
  readonly y: number;
  readonly z: number;
}

/** From one angle to another, the short way around. */
export function turnBetween(from: number, to: number): number {
  return Math.atan2(Math.sin(to - from), Math.cos(to - from));
}

/** The yaw that looks from one place at another. 0 looks towards -z, and it grows to the left. */
export function yawTowards(from: Point, to: Point): number {
  return Math.atan2(from.x - to.x, from.z - to.z);
}

export function distanceBetween(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y, a.z - b.z);
}

/** Of the candidates within a reach, and within an angle of the view, the one nearest to the crosshair. */
export function faced<T extends Point>(
  me: Point,
  yaw: number,
  candidates: Iterable<T>,
  reach: number,
  radians: number,
): T | null {
  let found: T | null = null;
  for (const candidate of candidates) {
    const distance = distanceBetween(me, candidate);
    // What stands in the player's own place has no direction.
    const aside = distance < 0.5 ? radians : Math.abs(turnBetween(yaw, yawTowards(me, candidate)));
    if (distance <= reach && aside <= radians) [found, radians] = [candidate, aside];
  }
  return found;
}
