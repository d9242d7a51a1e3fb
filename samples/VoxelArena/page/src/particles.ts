import { BufferAttribute, BufferGeometry, Color, Points, PointsMaterial } from 'three';
import type { Point } from './facing';

/** `height` is above the given point, in blocks; `speed` and `rise` are in blocks per second. */
interface Burst {
  colour: number;
  count: number;
  height: number;
  speed: number;
  rise: number;
  gravity: number;
  seconds: number;
}

const BURSTS = {
  hit: { colour: 0xfff0c0, count: 8, height: 1.1, speed: 3, rise: 2, gravity: 12, seconds: 0.35 },
  slain: { colour: 0x8fd45e, count: 28, height: 0.9, speed: 2.6, rise: 3, gravity: 9, seconds: 0.9 },
  leaves: { colour: 0x4f9a34, count: 16, height: 0.8, speed: 2.5, rise: 3, gravity: 5, seconds: 1.1 },
  sparks: { colour: 0xffb347, count: 12, height: 0.8, speed: 2.2, rise: 3, gravity: 10, seconds: 0.6 },
  dust: { colour: 0x8f8574, count: 10, height: 0, speed: 1.8, rise: 1.5, gravity: 10, seconds: 0.5 },
  gold: { colour: 0xffd166, count: 36, height: 1.8, speed: 2.2, rise: 2, gravity: 6, seconds: 1.3 },
  firefly: { colour: 0xe4ff7a, count: 1, height: 1, speed: 0.35, rise: 0.1, gravity: 0, seconds: 4 },
} satisfies Record<string, Burst>;

export type BurstName = keyof typeof BURSTS;

/** When all are in use, a new particle replaces the oldest. */
const PARTICLES_MAX = 192;
const FADE_S = 0.3;
const COLOUR = new Color();

/** Small squares that fly, fall and fade. They need one draw call, or none if no particle is alive. */
export class Particles {
  readonly points: Points;
  private readonly positions = new BufferAttribute(new Float32Array(3 * PARTICLES_MAX), 3);
  private readonly colours = new BufferAttribute(new Float32Array(4 * PARTICLES_MAX), 4);
  private readonly all = Array.from({ length: PARTICLES_MAX }, () => ({ x: 0, y: 0, z: 0, gravity: 0, seconds: 0 }));
  private next = 0;

  constructor() {
    this.points = new Points(
      new BufferGeometry().setAttribute('position', this.positions).setAttribute('color', this.colours),
      new PointsMaterial({ size: 0.11, vertexColors: true, transparent: true, depthWrite: false, alphaTest: 0.01 }),
    );
    this.points.frustumCulled = this.points.visible = false;
  }

  emit(name: BurstName, at: Point): void {
    const { colour, count, height, speed, rise, gravity, seconds } = BURSTS[name];
    const { r, g, b } = COLOUR.set(colour);
    const spread = () => (2 * Math.random() - 1) * speed;
    for (let i = 0; i < count; i++, this.next = (this.next + 1) % PARTICLES_MAX) {
      this.all[this.next] = { x: spread(), y: rise + spread() / 2, z: spread(), gravity, seconds };
      this.positions.setXYZ(this.next, at.x, at.y + height, at.z);
      this.colours.setXYZW(this.next, r, g, b, 1);
    }
    this.points.visible = true;
  }

  draw(deltaS: number): void {
    const { positions, colours, points } = this;
    if (!points.visible) return;
    points.visible = false;
    for (let i = 0; i < PARTICLES_MAX; i++) {
      const flight = this.all[i]!;
      if (flight.seconds <= 0) continue;
      points.visible = true;
      flight.seconds -= deltaS;
      flight.y -= flight.gravity * deltaS;
      positions.setX(i, positions.getX(i) + flight.x * deltaS);
      positions.setY(i, positions.getY(i) + flight.y * deltaS);
      positions.setZ(i, positions.getZ(i) + flight.z * deltaS);
      colours.setW(i, Math.max(0, Math.min(1, flight.seconds / FADE_S)));
    }
    positions.needsUpdate = colours.needsUpdate = true;
  }
}
