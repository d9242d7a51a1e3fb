import type { Solid } from './bodies';
import type { Body } from './body';

/** The reach for digging, in blocks: `Checks.ReachBlocks`. */
export const AIM_BLOCKS = 6;
/** A ray whose direction has a smaller component on an axis counts as parallel to that axis' faces. */
const PARALLEL = 1e-9;

/** A ray's origin, in blocks, and its direction as a unit vector. */
export interface Ray {
  x: number;
  y: number;
  z: number;
  dx: number;
  dy: number;
  dz: number;
}

/** A box's centre, and its rotation as a unit quaternion. */
export type Placed = Pick<Body, 'x' | 'y' | 'z' | 'qx' | 'qy' | 'qz' | 'qw'>;

/** A body as it is drawn, with its half extents. */
export interface Aimable extends Placed {
  body: Pick<Body, 'hx' | 'hy' | 'hz'>;
}

/** The distance along a ray to a box with these half extents, in blocks: 0 from inside, Infinity for a miss. */
export function distanceToBox(ray: Ray, box: Placed, hx: number, hy: number, hz: number): number {
  const { qx, qy, qz, qw } = box;
  // Transform into the box's local space, using the inverse of its rotation.
  const toLocal = (x: number, y: number, z: number): [number, number, number] => {
    const tx = 2 * (y * qz - z * qy);
    const ty = 2 * (z * qx - x * qz);
    const tz = 2 * (x * qy - y * qx);
    return [x + qw * tx + ty * qz - tz * qy, y + qw * ty + tz * qx - tx * qz, z + qw * tz + tx * qy - ty * qx];
  };
  const from = toLocal(ray.x - box.x, ray.y - box.y, ray.z - box.z);
  const direction = toLocal(ray.dx, ray.dy, ray.dz);
  const half = [hx, hy, hz];
  let enter = 0;
  let leave = Infinity;
  for (let axis = 0; axis < 3; axis++) {
    const [o, d, h] = [from[axis]!, direction[axis]!, half[axis]!];
    if (Math.abs(d) < PARALLEL) {
      if (Math.abs(o) > h) return Infinity;
      continue;
    }
    const a = (-h - o) / d;
    const b = (h - o) / d;
    enter = Math.max(enter, Math.min(a, b));
    leave = Math.min(leave, Math.max(a, b));
  }
  return enter <= leave ? enter : Infinity;
}

/** A block that a ray hits. */
export interface AimedBlock {
  x: number;
  y: number;
  z: number;
  /** The face that is hit: 0 +x, 1 -x, 2 +y, 3 -y, 4 +z, 5 -z. */
  face: number;
  /** The distance to the hit, in blocks. */
  way: number;
}

/** The position of the block adjacent to the face that was hit. */
export function besideFace({ x, y, z, face }: AimedBlock): [x: number, y: number, z: number] {
  const step = face % 2 === 0 ? 1 : -1;
  return [x + (face < 2 ? step : 0), y + (face === 2 || face === 3 ? step : 0), z + (face > 3 ? step : 0)];
}

/**
 * The first solid block that a ray hits within `within` blocks, or null. See Amanatides and Woo, "A Fast Voxel
 * Traversal Algorithm" (1987).
 */
export function aimedBlock(ray: Ray, solid: Solid, within: number): AimedBlock | null {
  const from = [ray.x, ray.y, ray.z];
  const direction = [ray.dx, ray.dy, ray.dz];
  const at = from.map(Math.floor);
  // The distance to the next block boundary on each axis, and the distance between boundaries.
  const next = direction.map((d, i) =>
    Math.abs(d) < PARALLEL ? Infinity : (d > 0 ? at[i]! + 1 - from[i]! : from[i]! - at[i]!) / Math.abs(d),
  );
  for (let distance = 0, face = 2; ;) {
    const [x, y, z] = at as [number, number, number];
    if (solid(x, y, z)) return { x, y, z, face, way: distance };
    const axis = next[0]! < next[1]! ? (next[0]! < next[2]! ? 0 : 2) : next[1]! < next[2]! ? 1 : 2;
    distance = next[axis]!;
    if (!(distance <= within)) return null;
    const forward = direction[axis]! > 0;
    at[axis]! += forward ? 1 : -1;
    next[axis]! += 1 / Math.abs(direction[axis]!);
    face = 2 * axis + (forward ? 1 : 0);
  }
}

/** The first body that a ray hits within `within` blocks, or null. */
export function aimedBody<T extends Aimable>(ray: Ray, bodies: Iterable<T>, within: number): T | null {
  let nearest = within;
  let found: T | null = null;
  for (const body of bodies) {
    const { hx, hy, hz } = body.body;
    // Most bodies are out of reach.
    const far = nearest + hx + hy + hz;
    if (Math.abs(body.x - ray.x) > far || Math.abs(body.y - ray.y) > far || Math.abs(body.z - ray.z) > far) continue;
    const distance = distanceToBox(ray, body, hx, hy, hz);
    if (distance >= nearest) continue;
    nearest = distance;
    found = body;
  }
  return found;
}
