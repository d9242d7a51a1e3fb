import { BodyFlag, BodyKind, type Body } from './body';

/** The longest time for which a predicted body is extrapolated. */
export const EXTRAPOLATION_MS_MAX = 800;
/** In blocks per second. Slower bodies are not extrapolated. */
const EXTRAPOLATION_SPEED_MIN = 0.5;
/** Exceeds the world's limit of 1,024, because a removal can be reported one frame late. */
export const BODIES_MAX = 2048;
/** Matches the physics rules, in blocks per second squared. */
const GRAVITY = 20;
/** The time in which a prediction error decays to about a third. */
const FADE_MS = 260;
/** The time that a sleeping body needs to reach its final pose. */
const SETTLE_MS = 600;

/** Whether a point is inside a solid block, according to the renderer's copy of the blocks. */
export type Solid = (x: number, y: number, z: number) => boolean;

/** Where one body is drawn: at its row's pose, or at an extrapolated pose if this player has just thrown it. */
export class BodyTrack {
  readonly body: Body;
  /** Where it is drawn, as of the last {@link play}. */
  x: number;
  y: number;
  z: number;
  qx: number;
  qy: number;
  qz: number;
  qw: number;
  /** Whether the body stays where it is drawn until the next state arrives. */
  still = false;
  private receivedMs: number;
  private extrapolateFromMs: number;
  private updatedMs: number;
  // The drawn position minus the true position. It decays over time.
  private dx = 0;
  private dy = 0;
  private dz = 0;

  constructor(body: Body, nowMs: number) {
    this.body = { ...body };
    this.receivedMs = nowMs;
    // A body that was placed, not thrown, stays still until the server moves it.
    this.extrapolateFromMs =
      body.flags & BodyFlag.Ahead && Math.hypot(body.vx, body.vy, body.vz) > EXTRAPOLATION_SPEED_MIN ? nowMs : NaN;
    this.updatedMs = nowMs;
    ({ x: this.x, y: this.y, z: this.z, qx: this.qx, qy: this.qy, qz: this.qz, qw: this.qw } = body);
  }

  /** Applies a new state that arrived at `nowMs`. */
  receive(body: Body, nowMs: number): void {
    Object.assign(this.body, body);
    this.still = false;
    this.receivedMs = nowMs;
    if (Number.isNaN(this.extrapolateFromMs) || body.movedAtMs === 0) return;
    // The server's states have arrived, so the extrapolation error now fades out.
    this.extrapolateFromMs = NaN;
    const { x, y, z } = this;
    this.blendRotation(0);
    this.dx = x - this.x;
    this.dy = y - this.y;
    this.dz = z - this.z;
  }

  /** Advances the drawn pose to `nowMs`. */
  play(nowMs: number, solid: Solid): void {
    const deltaMs = Math.max(0, nowMs - this.updatedMs);
    this.updatedMs = nowMs;
    if (!Number.isNaN(this.extrapolateFromMs)) {
      this.fly(nowMs, deltaMs, solid);
      return;
    }
    const fade = Math.exp(-deltaMs / FADE_MS);
    this.dx *= fade;
    this.dy *= fade;
    this.dz *= fade;
    const offset = Math.abs(this.dx) + Math.abs(this.dy) + Math.abs(this.dz);
    // The predicted rotation is corrected as smoothly as the position.
    this.blendRotation(offset > 0.01 ? 1 - fade : 1);
    this.x += this.dx;
    this.y += this.dy;
    this.z += this.dz;
    const asleep = (this.body.flags & BodyFlag.Awake) === 0;
    this.still = asleep && offset < 0.002 && nowMs - this.receivedMs > SETTLE_MS;
  }

  /** Extrapolates a free fall from the first state, and stops at walls. */
  private fly(nowMs: number, deltaMs: number, solid: Solid): void {
    const from = this.body;
    const t = Math.min(nowMs - this.extrapolateFromMs, EXTRAPOLATION_MS_MAX) / 1000;
    const x = from.x + from.vx * t;
    const y = from.y + (from.vy - (GRAVITY * t) / 2) * t;
    const z = from.z + from.vz * t;
    if (solid(x, y, z) || solid(x, y - this.body.hy * 0.9, z)) return;
    this.x = x;
    this.y = y;
    this.z = z;
    if (nowMs - this.extrapolateFromMs >= EXTRAPOLATION_MS_MAX) return;
    const { wx, wy, wz } = this.body;
    const half = deltaMs / 2000;
    const { qx, qy, qz, qw } = this;
    this.setRotation(
      qx + (wx * qw + wy * qz - wz * qy) * half,
      qy + (wy * qw + wz * qx - wx * qz) * half,
      qz + (wz * qw + wx * qy - wy * qx) * half,
      qw - (wx * qx + wy * qy + wz * qz) * half,
    );
  }

  /** Adopts the row's position, and blends towards its rotation by `fraction`, 0 to 1. */
  private blendRotation(fraction: number): void {
    ({ x: this.x, y: this.y, z: this.z } = this.body.pose.at);
    const { x: qx, y: qy, z: qz, w: qw } = this.body.pose.rotation;
    if (fraction === 1) {
      this.setRotation(qx, qy, qz, qw);
      return;
    }
    const side = this.qx * qx + this.qy * qy + this.qz * qz + this.qw * qw < 0 ? -fraction : fraction;
    this.setRotation(
      this.qx * (1 - fraction) + qx * side,
      this.qy * (1 - fraction) + qy * side,
      this.qz * (1 - fraction) + qz * side,
      this.qw * (1 - fraction) + qw * side,
    );
  }

  private setRotation(qx: number, qy: number, qz: number, qw: number): void {
    const length = Math.hypot(qx, qy, qz, qw);
    if (!(length > 1e-6)) return;
    this.qx = qx / length;
    this.qy = qy / length;
    this.qz = qz / length;
    this.qw = qw / length;
  }
}

/** All bodies known to the renderer, by handle. */
export class BodyTracks {
  readonly tracks = new Map<number, BodyTrack>();

  /**
   * Applies the changed bodies. Returns the centre of a new blast, which is the mean position of the rubble created in
   * this frame, or null.
   */
  receive(bodies: readonly Body[], nowMs: number): { x: number; y: number; z: number; count: number } | null {
    const blast = { x: 0, y: 0, z: 0, count: 0 };
    for (const body of bodies) {
      const known = this.tracks.get(body.handle);
      if (body.flags & BodyFlag.Gone) this.tracks.delete(body.handle);
      else if (known) known.receive(body, nowMs);
      else if (this.tracks.size < BODIES_MAX) {
        this.tracks.set(body.handle, new BodyTrack(body, nowMs));
        if (body.kind !== BodyKind.Rubble || body.movedAtMs !== 0 || (body.flags & BodyFlag.Awake) === 0) continue;
        blast.x += body.x;
        blast.y += body.y;
        blast.z += body.z;
        blast.count++;
      }
    }
    if (blast.count === 0) return null;
    blast.x /= blast.count;
    blast.y /= blast.count;
    blast.z /= blast.count;
    return blast;
  }
}
