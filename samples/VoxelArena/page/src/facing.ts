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

/** The point that lies so many blocks away in the direction of a yaw, at the same height. */
export function ahead({ x, y, z }: Point, yaw: number, blocks: number): Point {
  return { x: x - blocks * Math.sin(yaw), y, z: z - blocks * Math.cos(yaw) };
}

/** The candidates within reach, without each that has a nearer one within an angle of it, as seen from `from`. */
export function apart<T extends Point>(from: Point, candidates: readonly T[], blocks: number, radians: number): T[] {
  const near = candidates.filter((at) => distanceBetween(from, at) <= blocks);
  const kept: T[] = [];
  for (const at of near.sort((a, b) => distanceBetween(from, a) - distanceBetween(from, b))) {
    const yaw = yawTowards(from, at);
    if (kept.every((other) => Math.abs(turnBetween(yaw, yawTowards(from, other))) >= radians)) kept.push(at);
  }
  return kept;
}
