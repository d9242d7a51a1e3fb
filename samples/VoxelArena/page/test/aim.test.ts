import { Quaternion, Vector3 } from 'three';
import { describe, expect, it } from 'vitest';
import { AIM_BLOCKS, aimedBlock, aimedBody, besideFace, distanceToBox, type Placed, type Ray } from '../src/aim';

const ray = (from: [number, number, number], to: [number, number, number]): Ray => {
  const d = new Vector3(...to).sub(new Vector3(...from)).normalize();
  return { x: from[0], y: from[1], z: from[2], dx: d.x, dy: d.y, dz: d.z };
};
const placed = (x: number, y: number, z: number, q = new Quaternion()): Placed => ({
  x,
  y,
  z,
  qx: q.x,
  qy: q.y,
  qz: q.z,
  qw: q.w,
});
const axisAngle = (x: number, y: number, z: number, degrees: number) =>
  new Quaternion().setFromAxisAngle(new Vector3(x, y, z).normalize(), (degrees * Math.PI) / 180);
const body = (x: number, y: number, z: number, half = 0.45) => ({
  ...placed(x, y, z),
  body: { hx: half, hy: half, hz: half },
});

describe('distanceToBox', () => {
  it('hits an axis-aligned box on its near face', () => {
    expect(distanceToBox(ray([0, 0, 0], [0, 0, -1]), placed(0, 0, -5), 1, 1, 0.5)).toBeCloseTo(4.5, 12);
    expect(distanceToBox(ray([0.99, 0, 0], [0.99, 0, -1]), placed(0, 0, -5), 1, 1, 0.5)).toBeCloseTo(4.5, 12);
    expect(distanceToBox(ray([1.01, 0, 0], [1.01, 0, -1]), placed(0, 0, -5), 1, 1, 0.5)).toBe(Infinity);
  });

  it('misses a box behind the ray, and returns 0 from inside', () => {
    expect(distanceToBox(ray([0, 0, 0], [0, 0, 1]), placed(0, 0, -5), 1, 1, 1)).toBe(Infinity);
    expect(distanceToBox(ray([0.2, 0.1, -5], [1, 2, 3]), placed(0, 0, -5), 1, 1, 1)).toBe(0);
  });

  it('accounts for the rotation of the box', () => {
    // A cube on its edge is wider by the square root of two, so the ray hits it earlier.
    const edge = axisAngle(0, 1, 0, 45);
    expect(distanceToBox(ray([0, 0, 0], [0, 0, -1]), placed(0, 0, -5, edge), 1, 1, 1)).toBeCloseTo(5 - Math.SQRT2, 12);
    expect(distanceToBox(ray([1.3, 0, 0], [1.3, 0, -1]), placed(0, 0, -5, edge), 1, 1, 1)).toBeCloseTo(
      5 - (Math.SQRT2 - 1.3),
      12,
    );
    // A long plank lies along the diagonal that rises to the right. The inverse quaternion would give the other
    // diagonal.
    const plank = axisAngle(0, 0, 1, 45);
    expect(distanceToBox(ray([1, 1, 0], [1, 1, -1]), placed(0, 0, -5, plank), 2, 0.1, 0.1)).toBeCloseTo(4.9, 12);
    expect(distanceToBox(ray([1, -1, 0], [1, -1, -1]), placed(0, 0, -5, plank), 2, 0.1, 0.1)).toBe(Infinity);
  });

  it('agrees with points sampled along the ray, for any rotation of box and ray', () => {
    let state = 1;
    const random = () => ((state = (state * 48271) % 0x7fffffff) / 0x7fffffff) * 2 - 1;
    let hit = 0;
    for (let i = 0; i < 300; i++) {
      const rotation = new Quaternion(random(), random(), random(), random()).normalize();
      const box = placed(random(), random(), random(), rotation);
      const half: [number, number, number] = [
        0.2 + Math.abs(random()),
        0.2 + Math.abs(random()),
        0.2 + Math.abs(random()),
      ];
      const from: [number, number, number] = [4 * random(), 4 * random(), 4 * random()];
      const line = ray(from, [random(), random(), random()]);
      const depth = (distance: number) => {
        const p = new Vector3(
          line.x + line.dx * distance - box.x,
          line.y + line.dy * distance - box.y,
          line.z + line.dz * distance - box.z,
        ).applyQuaternion(rotation.clone().invert());
        return Math.min(half[0] - Math.abs(p.x), half[1] - Math.abs(p.y), half[2] - Math.abs(p.z));
      };
      const distance = distanceToBox(line, box, ...half);
      const before = distance === Infinity ? 12 : distance;
      let deepest = -Infinity;
      for (let at = 0; at < before - 1e-6; at += 0.02) deepest = Math.max(deepest, depth(at));
      expect(deepest).toBeLessThan(1e-6);
      if (distance === Infinity) continue;
      hit++;
      expect(depth(distance)).toBeGreaterThan(-1e-9);
    }
    expect(hit).toBeGreaterThan(100);
  });
});

describe('aimedBody', () => {
  const forward = ray([0, 0, 0], [0, 0, -1]);

  it('is the nearest one within reach', () => {
    const bodies = [body(0, 0, -5), body(0.2, 0.1, -3), body(1, 0, -1), body(0, 0, 2)];
    expect(aimedBody(forward, bodies, AIM_BLOCKS)).toBe(bodies[1]);
    expect(aimedBody(forward, bodies, 2.5)).toBeNull();
    expect(aimedBody(forward, [body(0, 0, -6.5)], AIM_BLOCKS)).toBeNull();
    expect(aimedBody(forward, [], AIM_BLOCKS)).toBeNull();
  });

  it('is ignored behind the targeted block, and found in front of it', () => {
    const wall = aimedBlock(forward, (_x, _y, z) => z === -4, AIM_BLOCKS)!.way;
    expect(wall).toBeCloseTo(3, 12);
    expect(aimedBody(forward, [body(0, 0, -4.2)], wall)).toBeNull();
    const before = body(0, 0, -2.5);
    expect(aimedBody(forward, [body(0, 0, -4.2), before], wall)).toBe(before);
  });
});

describe('aimedBlock', () => {
  const ground = (_x: number, y: number) => y < 20;

  it('is the first solid one, with the face that was hit', () => {
    const down = aimedBlock(ray([0.5, 21.62, 0.5], [0.5, 20, -1.5]), ground, AIM_BLOCKS)!;
    expect(down).toMatchObject({ y: 19, face: 2 });
    expect(besideFace(down)).toEqual([down.x, 20, down.z]);
    const wall = (x: number) => x === -3;
    const west = aimedBlock(ray([0.5, 5.5, 0.5], [-9, 5.5, 0.5]), wall, AIM_BLOCKS)!;
    expect(west).toEqual({ x: -3, y: 5, z: 0, face: 0, way: 2.5 });
    expect(besideFace(west)).toEqual([-2, 5, 0]);
    expect(aimedBlock(ray([0.5, 5.5, 0.5], [-9, 5.5, 0.5]), wall, 2.4)).toBeNull();
    expect(aimedBlock(ray([0.5, 21.62, 0.5], [0.5, 40, 0.5]), ground, 64)).toBeNull();
  });

  it('agrees with points sampled along the ray', () => {
    let state = 7;
    const random = () => (state = (state * 48271) % 0x7fffffff) / 0x7fffffff;
    const solid = (x: number, y: number, z: number) => (x * 7 + y * 13 + z * 29) % 11 === 0;
    for (let i = 0; i < 300; i++) {
      const line = ray([9 * random(), 9 * random(), 9 * random()], [9 * random(), 9 * random(), 9 * random()]);
      const at = (distance: number) =>
        [line.x + line.dx * distance, line.y + line.dy * distance, line.z + line.dz * distance].map(Math.floor) as [
          number,
          number,
          number,
        ];
      const hit = aimedBlock(line, solid, 8);
      let missed = false;
      for (let distance = 0; distance < (hit?.way ?? 8) - 1e-6; distance += 0.01) missed ||= solid(...at(distance));
      expect(missed).toBe(false);
      if (hit) expect(at(hit.way + 1e-7)).toEqual([hit.x, hit.y, hit.z]);
    }
  });
});
