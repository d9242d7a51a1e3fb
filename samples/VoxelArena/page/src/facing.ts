/** A position, in blocks. */
export interface Point {
  readonly x: number;
  readonly y: number;
  readonly z: number;
}

/** The shortest signed angle from one direction to another. */
export function angleBetween(from: number, to: number): number {
  return Math.atan2(Math.sin(to - from), Math.cos(to - from));
}

/** The yaw that looks from one point towards another. Yaw 0 faces -z and increases to the left. */
export function yawTowards(from: Point, to: Point): number {
  return Math.atan2(from.x - to.x, from.z - to.z);
}

export function distanceBetween(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y, a.z - b.z);
}

/**
 * Returns the candidate nearest to the crosshair, among those within reach and within an angle of the view direction.
 */
export function nearestToCrosshair<T extends Point>(
  me: Point,
  yaw: number,
  candidates: Iterable<T>,
  reach: number,
  radians: number,
): T | null {
  let found: T | null = null;
  for (const candidate of candidates) {
    const distance = distanceBetween(me, candidate);
    // A candidate at the player's own position has no direction.
    const angle = distance < 0.5 ? radians : Math.abs(angleBetween(yaw, yawTowards(me, candidate)));
    if (distance <= reach && angle <= radians) [found, radians] = [candidate, angle];
  }
  return found;
}

/** The point at a given distance in the direction of a yaw, at the same height. */
export function pointAhead({ x, y, z }: Point, yaw: number, blocks: number): Point {
  return { x: x - blocks * Math.sin(yaw), y, z: z - blocks * Math.cos(yaw) };
}

/**
 * Returns the candidates within reach, except those that have a nearer one within a given angle, as seen from `from`.
 */
export function spreadByAngle<T extends Point>(
  from: Point,
  candidates: readonly T[],
  blocks: number,
  radians: number,
): T[] {
  const near = candidates.filter((at) => distanceBetween(from, at) <= blocks);
  const selected: T[] = [];
  for (const at of near.sort((a, b) => distanceBetween(from, a) - distanceBetween(from, b))) {
    const yaw = yawTowards(from, at);
    if (selected.every((other) => Math.abs(angleBetween(yaw, yawTowards(from, other))) >= radians)) selected.push(at);
  }
  return selected;
}
