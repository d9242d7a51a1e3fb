import type { Identity } from '../client/core';
import { UNLINKED, type Point, type PlayerSample } from '../client/players';
import { viewOf } from '../interop/bytes';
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
/** A body's bytes start with x, y and z, and their velocities. */
const POSITION_BYTES = 12;
const HEAD_BYTES = 18;
/** The server reports on a moving player more often than this. */
const EXTRAPOLATED_MS = 1_200;
/** When a late position shows that a player was drawn wrongly, the error shrinks by a factor of e in this time. */
const SMOOTHING_MS = 100;
const KEYS_MAX = 16;
const ORIGIN: Point = { x: 0, y: 0, z: 0 };

/** A position at a time of the server, from which a player goes on in a straight line. */
interface Key extends Point {
  atMs: number;
  /** In units per second. */
  velocity: Point;
  isTeleport: boolean;
}

/** A player's newest state from the server. */
export interface Body extends Point {
  tick: number;
  /** Missing until the first snapshot. It ends with its `AvatarMarks`. */
  state?: Uint8Array;
  /** The bytes to which snapshot deltas apply: the position, the velocity and the state. */
  bytes?: Uint8Array;
  teleports?: number;
  /** Oldest first. The first is at or before the time that is drawn. */
  keys?: Key[];
  /** The last frame's position and time. */
  drawn?: { at: Point; timeMs: number };
}

/** The server's positions of all visible players, and their dead reckoning. */
export class VisiblePlayers {
  own: Body | undefined;
  /** By handle. Those of an earlier connection have negative keys. */
  others = new Map<number, Body & Read<typeof Neighbour>>();
  readonly #identity: Identity;
  readonly #tickMs: number;
  /** How far behind the newest snapshot players are drawn. */
  readonly delayMs: number;
  readonly #stateBytes: number;
  #welcomeMs = 0;

  constructor(identity: Identity) {
    const { tickRateHz, motion } = identity.game;
    this.#identity = identity;
    this.#tickMs = 1000 / tickRateHz;
    this.delayMs = 2 * Math.max(this.#tickMs, SERVER_TICK_MS) + JITTER_MS;
    this.#stateBytes = (motion.packing?.bytes ?? motion.stateBytes + motion.inputBytes) + 1;
  }

  /** Handles belong to one connection. The players stay for a moment, so that they do not flicker at a border. */
  onWelcome(serverMs: number): void {
    this.#welcomeMs = serverMs;
    this.others = new Map(Array.from(this.others.values(), (other, i) => [~i, other]));
  }

  onOwnState(payload: Uint8Array): void {
    const [own, { motion }] = [OwnState.read(payload), this.#identity.game];
    if (own.state.length < motion.stateBytes + motion.inputBytes) return;
    this.own = { ...this.own, ...own, tick: Number(own.tick) };
    this.#move(this.own, { x: own.velocityX, y: own.velocityY, z: own.velocityZ });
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
      if (this.#identity.game.still) other.state = new Uint8Array(this.#stateBytes);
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
      const bytes = other?.bytes ?? new Uint8Array(HEAD_BYTES + this.#stateBytes);
      const mask = payload.subarray(at, (at += (bytes.length + 7) >> 3));
      for (let i = 0; i < bytes.length; i++) if ((mask[i >> 3]! >> (i & 7)) & 1) bytes[i] = payload[at++]!;
      if (!other) continue;
      Object.assign(other, { bytes, state: this.#unpack(bytes.subarray(HEAD_BYTES)), tick });
      const [view, velocity] = [viewOf(bytes), { ...ORIGIN }];
      axes.forEach((axis, i) => {
        other[axis] = view.getInt32(4 * i, true) / 256;
        velocity[axis] = view.getInt16(POSITION_BYTES + 2 * i, true) / 256;
      });
      this.#move(other, velocity);
    }
  }

  /** The players at a time of the server. */
  show(timeMs: number, oneWayMs: number, camera: Point | undefined): PlayerSample[] {
    const { own } = this;
    if (!own) return [];
    const draw = (body: Body) => this.#draw(body, timeMs - oneWayMs - this.delayMs);
    const { self, name } = this.#identity;
    const all: PlayerSample[] = [{ ...UNLINKED, ...draw(own), ...camera, id: self, name, state: viewOf(own.state!) }];
    for (const [handle, other] of this.others) {
      const { peer, name, state } = other;
      if (handle < 0 && timeMs - this.#welcomeMs > LISTED_MS) this.others.delete(handle);
      else if (state) all.push({ ...UNLINKED, ...draw(other), id: peer, name, way: 'server', state: viewOf(state) });
    }
    return all;
  }

  #unpack(packed: Uint8Array): Uint8Array {
    const sources = this.#identity.game.motion.packing?.sources;
    if (!sources) return packed;
    const state = new Uint8Array(sources.length / 8 + 1).fill(packed.at(-1)!, -1);
    sources.forEach((source, i) => (state[i >> 3]! |= ((packed[source >> 3]! >> (source & 7)) & 1) << (i & 7)));
    return state;
  }

  #move(body: Body, velocity: Point): void {
    const teleports = body.state!.at(-1)! & AvatarMarks.Teleports;
    const key = {
      ...pointOf(body),
      velocity,
      atMs: body.tick * this.#tickMs,
      isTeleport: teleports !== body.teleports,
    };
    // A hidden page draws nothing, and so drops no keys.
    body.keys = [...(body.keys ?? []).filter(({ atMs }) => atMs < key.atMs).slice(-KEYS_MAX), key];
    body.teleports = teleports;
  }

  #draw(body: Body, timeMs: number): Point {
    const { keys, drawn } = body;
    if (!keys) return pointOf(body);
    let error = ORIGIN;
    if (drawn && !keys.some(({ isTeleport }, i) => isTeleport && i > 0)) {
      const miss = mix(drawn.at, this.#positionAt(keys, drawn.timeMs), -1);
      const left = Math.exp(-Math.max(0, timeMs - drawn.timeMs) / SMOOTHING_MS);
      if (Math.hypot(miss.x, miss.y, miss.z) * left > 0.001) error = mix(ORIGIN, miss, left);
    }
    const at = mix(this.#positionAt(keys, timeMs), error, 1);
    while (keys[1] && keys[1].atMs <= timeMs) keys.shift();
    body.drawn = { at, timeMs };
    return at;
  }

  #positionAt(keys: Key[], timeMs: number): Point {
    const index = Math.max(
      0,
      keys.findLastIndex(({ atMs }) => atMs <= timeMs),
    );
    const [key, next] = [keys[index]!, keys[index + 1]];
    const lineAt = (ms: number) => mix(key, key.velocity, Math.max(0, Math.min(ms - key.atMs, EXTRAPOLATED_MS)) / 1000);
    // The line has held until the snapshot before the next key.
    const fromMs = next ? Math.max(key.atMs, next.atMs - Math.max(this.#tickMs, SERVER_TICK_MS)) : Infinity;
    if (timeMs <= fromMs || next!.isTeleport) return lineAt(timeMs);
    return mix(lineAt(fromMs), mix(next!, lineAt(fromMs), -1), (timeMs - fromMs) / (next!.atMs - fromMs));
  }
}

/** `base + other * factor`. */
const mix = (base: Point, other: Point, factor: number): Point => ({
  x: base.x + other.x * factor,
  y: base.y + other.y * factor,
  z: base.z + other.z * factor,
});

const pointOf = ({ x, y, z }: Point): Point => ({ x, y, z });
