import type { Game } from '/egregore.js';
import { kindOf } from './blocks';

export const BodyFlag = {
  /** The body was removed; the other fields are 0. */
  Gone: 1,
  Awake: 2,
  /** The body is predicted, and not yet confirmed by the server. */
  Ahead: 4,
} as const;
export const BodyKind = { Crate: 0, Rubble: 1 } as const;

/** A rigid body, as the renderer uses it. */
export interface Body {
  /** Constant for the body's lifetime. A predicted body keeps its handle when the server confirms it. */
  handle: number;
  kind: number;
  /** The kind of block that it is made of. */
  block: number;
  flags: number;
  /** The server's time when physics last moved it, in milliseconds; 0: not yet. */
  movedAtMs: number;
  /** The row's own pose, which the engine interpolates in every frame. */
  pose: Pick<Game.RigidBody, 'at' | 'rotation'>;
  /** The centre when the row arrived, in blocks. */
  x: number;
  y: number;
  z: number;
  /** A unit quaternion. */
  qx: number;
  qy: number;
  qz: number;
  qw: number;
  /** The velocity, in blocks per second. */
  vx: number;
  vy: number;
  vz: number;
  /** The angular velocity, in radians per second. */
  wx: number;
  wy: number;
  wz: number;
  /** Half extents, blocks. */
  hx: number;
  hy: number;
  hz: number;
}

export function emptyBody(): Body {
  const transform = { x: 0, y: 0, z: 0, qx: 0, qy: 0, qz: 0, qw: 0 };
  const motion = { vx: 0, vy: 0, vz: 0, wx: 0, wy: 0, wz: 0, hx: 0, hy: 0, hz: 0 };
  const pose = { at: { x: 0, y: 0, z: 0 }, rotation: { x: 0, y: 0, z: 0, w: 1 } };
  return { handle: 0, kind: 0, block: 0, flags: 0, movedAtMs: 0, pose, ...transform, ...motion };
}

/** Predicted ids are greater than all of the server's ids. */
const isAhead = (id: bigint) => id >> 63n !== 0n;

/**
 * Converts body rows for the renderer. A predicted body keeps its handle when the server's row replaces it, so that it
 * does not jump on screen.
 */
export class BodyRows {
  private readonly self: string;
  private readonly handles = new Map<bigint, number>();
  private readonly rows = new Map<bigint, Game.Body | undefined>();
  // Changes since the last `take`: this player's predictions that were rolled back, and its bodies that the server
  // sent.
  private rolledBack: Game.Body[] = [];
  private confirmed: Game.Body[] = [];
  private lastHandle = 0;

  constructor(self: string) {
    this.self = self;
  }

  /** Handles a change of a row. */
  readonly changed = (now: Game.Body | undefined, before: Game.Body | undefined): void => {
    const body = (now ?? before)!;
    if (!now && isAhead(body.id)) this.rolledBack.push(body);
    else if (!before && !isAhead(body.id) && body.by === this.self) this.confirmed.push(body);
    this.rows.set(body.id, now);
  };

  /** Returns the bodies that were added, changed or removed since the last call. */
  take(): Body[] {
    this.handOver();
    const bodies: Body[] = [];
    for (const [id, row] of this.rows) {
      const known = this.handles.get(id);
      if (row) {
        const handle = known ?? ++this.lastHandle;
        this.handles.set(id, handle);
        bodies.push(read(row, handle));
      } else if (known !== undefined) {
        this.handles.delete(id);
        bodies.push({ ...emptyBody(), handle: known, flags: BodyFlag.Gone });
      }
    }
    this.rows.clear();
    return bodies;
  }

  // Matches predicted bodies to the server's: by position if physics has not moved the body yet, or else the first of
  // the same type. Both lists are in order of creation.
  private handOver(): void {
    for (const shown of this.rolledBack) {
      const handle = this.handles.get(shown.id);
      if (handle === undefined) continue;
      const isSame = ({ kind, rigid: { at } }: Game.Body) =>
        kind === shown.kind && at.x === shown.rigid.at.x && at.y === shown.rigid.at.y && at.z === shown.rigid.at.z;
      let index = this.confirmed.findIndex(isSame);
      if (index < 0)
        index = this.confirmed.findIndex(({ kind, block }) => kind === shown.kind && block === shown.block);
      if (index < 0) continue;
      this.handles.delete(shown.id);
      this.handles.set(this.confirmed[index]!.id, handle);
      this.confirmed.splice(index, 1);
    }
    this.rolledBack = [];
    this.confirmed = [];
  }
}

function read(row: Game.Body, handle: number): Body {
  const { at, rotation, velocity, spin, size, isAsleep, movedAtMs } = row.rigid;
  return {
    handle,
    kind: BodyKind[row.kind],
    block: kindOf(row.block),
    flags: (isAsleep ? 0 : BodyFlag.Awake) | (isAhead(row.id) ? BodyFlag.Ahead : 0),
    movedAtMs: Number(movedAtMs),
    pose: row.rigid,
    x: at.x,
    y: at.y,
    z: at.z,
    qx: rotation.x,
    qy: rotation.y,
    qz: rotation.z,
    qw: rotation.w,
    vx: velocity.x,
    vy: velocity.y,
    vz: velocity.z,
    wx: spin.x,
    wy: spin.y,
    wz: spin.z,
    hx: size.x / 2,
    hy: size.y / 2,
    hz: size.z / 2,
  };
}
