import type { Identity } from '../client/core';
import { UNLINKED, type Point, type PlayerSample } from '../client/players';
import { Smoother } from '../client/smooth';
import { viewOf } from '../edge/bytes';
import { AvatarMarks } from '../wire/egregore_generated';
import { Neighbours, OwnState, type Neighbour, type Read } from '../wire/messages';

/** Players are drawn two ticks in the past, and this much for jitter, so that the next position has arrived. */
const JITTER_MS = 20;
/** By default, the server sends no more often than this, whatever the motion's rate. */
const SERVER_TICK_MS = 50;
/** After a welcome, the server lists the players in sight within this time. */
const LISTED_MS = 1_000;
/** A snapshot's header reports on inputs, which only a client that predicts needs. */
export const SNAPSHOT_HEADER_BYTES = 10;
/** A body's bytes start with x, y and z. */
const POSITION_BYTES = 12;

/** A player's newest state from the server. */
export interface Body extends Point {
  tick: number;
  /** Missing until the first snapshot. It ends with its `AvatarMarks`. */
  state?: Uint8Array;
  /** The bytes to which snapshot deltas apply: the position, and then the state. */
  bytes?: Uint8Array;
  teleports?: number;
  shown?: Point;
}

/** The server's positions of all visible players, and their interpolation. */
export class VisiblePlayers {
  own: Body | undefined;
  /** By handle. Those of an earlier connection have negative keys. */
  others = new Map<number, Body & Read<typeof Neighbour>>();
  readonly #identity: Identity;
  readonly #ownTrack = new Smoother(['x', 'y', 'z']);
  readonly #tracks = new Smoother(['x', 'y', 'z']);
  readonly #tickMs: number;
  readonly #delayMs: number;
  readonly #stateBytes: number;
  #welcomeMs = 0;

  constructor(identity: Identity) {
    const { tickRateHz, motion } = identity.game;
    this.#identity = identity;
    this.#tickMs = 1000 / tickRateHz;
    this.#delayMs = 2 * Math.max(this.#tickMs, SERVER_TICK_MS) + JITTER_MS;
    this.#stateBytes = motion.stateBytes + motion.inputBytes + 1;
  }

  /** Handles belong to one connection. The players stay for a moment, so that they do not flicker at a border. */
  onWelcome(serverMs: number): void {
    this.#welcomeMs = serverMs;
    this.others = new Map(Array.from(this.others.values(), (other, i) => [~i, other]));
  }

  onOwnState(payload: Uint8Array): void {
    const own = OwnState.read(payload);
    this.#move(this.#ownTrack, 0, (this.own = { ...this.own, ...own, tick: Number(own.tick) }));
  }

  onNeighbours(payload: Uint8Array): void {
    const { peers, left } = Neighbours.read(payload);
    const known = new Map(Array.from(this.others, (entry) => [entry[1].peer, entry]));
    for (const handle of left) this.others.delete(handle);
    for (const listed of peers) {
      const [handle, before] = known.get(listed.peer) ?? [0];
      if (this.others.get(handle) === before) this.others.delete(handle);
      // Only snapshots move a player who is known already.
      const other = { tick: 0, ...before, ...listed, ...(before && pointOf(before)) };
      if (this.#identity.game.still) [other.state, other.shown] = [new Uint8Array(this.#stateBytes), pointOf(other)];
      this.others.set(listed.handle, other);
    }
  }

  /** Applies the records that docs/reference/server-protocol.md describes. `nearTick` has the tick's high bits. */
  onSnapshot(payload: Uint8Array, shortTick: number, nearTick: number): void {
    const tick = nearTick + ((shortTick - nearTick) | 0);
    const axes = this.#identity.game.flat ? (['x', 'z', 'y'] as const) : (['x', 'y', 'z'] as const);
    for (let [at, handle] = [SNAPSHOT_HEADER_BYTES, 0]; at < payload.length;) {
      const gap = payload[at++]!;
      handle = gap ? handle + gap : payload[at++]! | (payload[at++]! << 8);
      const other = this.others.get(handle);
      const bytes = other?.bytes ?? new Uint8Array(POSITION_BYTES + this.#stateBytes);
      const mask = payload.subarray(at, (at += (bytes.length + 7) >> 3));
      for (let i = 0; i < bytes.length; i++) if ((mask[i >> 3]! >> (i & 7)) & 1) bytes[i] = payload[at++]!;
      if (!other) continue;
      Object.assign(other, { bytes, state: bytes.subarray(POSITION_BYTES), tick });
      axes.forEach((axis, i) => (other[axis] = viewOf(bytes).getInt32(4 * i, true) / 256));
      this.#move(this.#tracks, other.peer, other);
    }
  }

  /** The players at a time of the server. */
  show(timeMs: number, oneWayMs: number, camera: Point | undefined): PlayerSample[] {
    const { own } = this;
    if (!own) return [];
    this.#ownTrack.draw(timeMs - oneWayMs - this.#delayMs);
    this.#tracks.draw(timeMs - oneWayMs - this.#delayMs);
    const { self, name } = this.#identity;
    const all: PlayerSample[] = [{ ...UNLINKED, ...own.shown!, ...camera, id: self, name, state: viewOf(own.state!) }];
    for (const [handle, { peer, name, state, shown }] of this.others) {
      if (handle < 0 && timeMs - this.#welcomeMs > LISTED_MS) this.others.delete(handle);
      else if (state) all.push({ ...UNLINKED, ...shown!, id: peer, name, way: 'server', state: viewOf(state) });
    }
    return all;
  }

  #move(tracks: Smoother, key: unknown, body: Body): void {
    const teleports = body.state!.at(-1)! & AvatarMarks.Teleports;
    const atMs = teleports === (body.teleports ?? teleports) ? body.tick * this.#tickMs : 0;
    body.teleports = teleports;
    tracks.change(key, body.shown, (body.shown = pointOf(body)), atMs, this.#delayMs);
  }
}

export const pointOf = ({ x, y, z }: Point): Point => ({ x, y, z });
