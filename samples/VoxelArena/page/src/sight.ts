import { aimedBlock } from './aim';
import type { Solid } from './bodies';
import { pointAhead, distanceBetween, yawTowards, type Point } from './facing';

/** As in `Fighting.RequireReach`. */
const HEAD_BLOCKS = 1.5;
/** The houses and fences stand within this many blocks of the well, on level ground. */
const VILLAGE_BLOCKS = 20;
const LOOK_AHEAD_BLOCKS = 12;
/** A wall this near to the goal may be the goal's own house or fence. */
const OWN_WALL_BLOCKS = 6;
const STEP_BLOCKS = 0.8;
const DETOUR_RADIANS = [0.2, 0.4, 0.6, 0.8, 1, 1.3, 1.6].flatMap((angle) => [angle, -angle]);

/** The first block between the heads of two figures, or null. */
export function wallBetween(from: Point, to: Point, solid: Solid) {
  const distance = distanceBetween(from, to);
  if (distance === 0) return null;
  const [dx, dy, dz] = [(to.x - from.x) / distance, (to.y - from.y) / distance, (to.z - from.z) / distance];
  return aimedBlock({ x: from.x, y: from.y + HEAD_BLOCKS, z: from.z, dx, dy, dz }, solid, distance);
}

/** Whether a jump would clear what stands right ahead: one block, with room above it. */
export function isStepAhead(me: Point, yaw: number, solid: Solid): boolean {
  const { x, y, z } = pointAhead(me, yaw, STEP_BLOCKS);
  return solid(x, y + 0.5, z) && !solid(x, y + 1.5, z) && !solid(x, y + 2.5, z);
}

/** The yaw in which to walk to a goal: straight at it, or past a house or fence of the village that is in the way. */
export function yawAround(me: Point, goal: Point, solid: Solid): number {
  const straight = yawTowards(me, goal);
  const blocks = Math.min(LOOK_AHEAD_BLOCKS, distanceBetween(me, goal) - OWN_WALL_BLOCKS);
  if (blocks <= 0) return straight;
  const isBuilt: Solid = (x, y, z) => Math.hypot(x, z) <= VILLAGE_BLOCKS && solid(x, y, z);
  const angle = [0, ...DETOUR_RADIANS].find((by) => !wallBetween(me, pointAhead(me, straight + by, blocks), isBuilt));
  return straight + (angle ?? 0);
}
