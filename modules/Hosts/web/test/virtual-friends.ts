// Devices with the production `FriendsRoom`, on a virtual clock and network.
import { FriendsRoom, type RoomSetup } from '../room';
import type { Files, Server } from '../types';

export const START_MS = 1_800_000_000_000;
const TICK_MS = 100;
const LOSS = 0.02;
const RETRANSMIT_MS = 300;
/** After an outage, retransmissions have backed off this far. */
const BACKOFF_MS_MAX = 4_000;
const LINK_TIMEOUT_MS = 15_000;

export type StartServer = (device: Device, setup: Parameters<RoomSetup['startServer']>[0]) => Server;

export class Network {
  nowMs = START_MS;
  readonly devices: Device[] = [];
  readonly startServer: StartServer;
  /** Whether nothing gets from one device to another. */
  isCut = (_from: Device, _to: Device) => false;
  /** The latest comes first. */
  readonly #events: { atMs: number; run(): void }[] = [];
  #seed: number;

  constructor(seed: number, startServer: StartServer) {
    [this.#seed, this.startServer] = [seed, startServer];
  }

  /** Mulberry32. */
  readonly random = (): number => {
    let bits = (this.#seed = (this.#seed + 0x6d2b79f5) | 0);
    bits = Math.imul(bits ^ (bits >>> 15), bits | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  };

  between(min: number, max: number): number {
    return min + Math.floor(this.random() * (max - min + 1));
  }

  after(delayMs: number, run: () => void): void {
    const atMs = this.nowMs + delayMs;
    this.#events.splice(this.#events.findLastIndex((event) => event.atMs > atMs) + 1, 0, { atMs, run });
  }

  async run(durationMs: number): Promise<void> {
    const endMs = this.nowMs + durationMs;
    while (this.#events.length > 0 && this.#events.at(-1)!.atMs <= endMs) {
      const event = this.#events.pop()!;
      this.nowMs = event.atMs;
      await event.run();
    }
    this.nowMs = endMs;
  }

  /** Resolves to the time that it took. */
  async runUntil(isDone: () => boolean, limitMs = 30_000): Promise<number> {
    const startMs = this.nowMs;
    while (!isDone()) {
      if (this.nowMs - startMs > limitMs)
        throw new Error(`Never ${isDone}: ${JSON.stringify(this.devices.map(({ id, state }) => ({ id, ...state })))}`);
      await this.run(20);
    }
    return this.nowMs - startMs;
  }

  /** The first device creates the room. */
  add(returning?: Device): Device {
    const id = returning?.id ?? this.between(1, 0xffffffff).toString(16).padStart(32, '0');
    const device = new Device(this, id, !returning && this.devices.length === 0, new Map(returning?.disk));
    for (const other of this.devices) {
      this.after(this.between(100, 600), () => {
        device.link(other);
        other.link(device);
      });
    }
    this.devices.push(device);
    return device;
  }

  /** Cuts these devices off from all others. Without any, it heals the network. */
  split(...side: Device[]): void {
    this.isCut = (from, to) => side.includes(from) !== side.includes(to);
  }
}

export class Device {
  readonly id: string;
  readonly room: FriendsRoom;
  readonly disk: Files;
  readonly network: Network;
  readonly failures: Error[] = [];
  /** Makes it hostile: it sends the result instead of the frame. */
  tamper = (frame: Uint8Array): Uint8Array | null => frame;
  readonly #clockOffsetMs: number;
  /** With the reliable messages that have not arrived yet. */
  readonly #links = new Map<string, { to: Device; queue: { frame: Uint8Array; atMs: number }[] }>();
  #frozen: (() => void)[] | null = null;
  #isDead = false;

  constructor(network: Network, id: string, isNew: boolean, disk: Files) {
    [this.network, this.id, this.disk] = [network, id, disk];
    this.#clockOffsetMs = network.between(-3_600_000, 3_600_000);
    this.room = new FriendsRoom({
      self: id,
      isNew,
      files: new Map(disk),
      meeting: { send: (peer, frame, isDatagram) => this.#send(peer, this.tamper(frame), isDatagram) },
      now: () => network.nowMs + this.#clockOffsetMs,
      random: () => network.between(0, 0xffffffff),
      startServer: (setup) => network.startServer(this, setup),
      store: ({ number, writes }, done) =>
        this.after(5, () => {
          if (number === 0) disk.clear();
          for (const [key, bytes] of writes) {
            if (bytes) disk.set(key, bytes);
            else disk.delete(key);
          }
          done();
        }),
      onChange() {},
      onFailed: (error) => this.failures.push(error),
    });
    this.every(TICK_MS, () => this.room.tick());
  }

  get state() {
    return this.room.state;
  }

  /** Whether none of its messages still waits because of an outage. */
  get isCaughtUp(): boolean {
    return [...this.#links.values()].every(({ queue }) => !queue[0] || queue[0].atMs >= this.network.nowMs);
  }

  after(delayMs: number, run: () => void): void {
    this.network.after(delayMs, () => this.#run(run));
  }

  every(periodMs: number, run: () => void): void {
    this.after(periodMs, () => {
      run();
      this.every(periodMs, run);
    });
  }

  freeze(durationMs: number): void {
    const frozen = (this.#frozen = []);
    this.network.after(durationMs, () => {
      this.#frozen = null;
      for (const run of frozen) this.#run(run);
    });
  }

  /** Some of its last messages still arrive. */
  kill(): void {
    for (const { queue } of this.#links.values()) queue.length = this.network.between(0, queue.length);
    this.#end();
  }

  leave(): void {
    this.room.leave();
    this.#end();
  }

  link(to: Device): void {
    this.#run(() => {
      if (this.#links.delete(to.id)) this.room.unlinked(to.id);
      this.#links.set(to.id, { to, queue: [] });
      this.room.linked(to.id);
    });
  }

  #end(): void {
    this.#isDead = true;
    this.network.devices.splice(this.network.devices.indexOf(this), 1);
    for (const { to } of this.#links.values())
      to.after(LINK_TIMEOUT_MS, () => to.#isLinked(this) && to.#links.delete(this.id) && to.room.unlinked(this.id));
  }

  #isLinked(to: Device): boolean {
    return this.#links.get(to.id)?.to === to;
  }

  #run(run: () => void): void {
    if (this.#frozen) this.#frozen.push(run);
    else if (!this.#isDead) run();
  }

  #send(peer: string, frame: Uint8Array | null, isDatagram: boolean): void {
    const [link, { network }] = [this.#links.get(peer), this];
    if (!link || !frame || this.#isDead) return;
    const { to, queue } = link;
    const [delayMs, isLost] = [network.between(10, 60), network.random() < LOSS];
    const deliver = (bytes: Uint8Array) =>
      to.#run(() => to.#isLinked(this) && to.room.message(this.id, bytes, isDatagram));
    const drain = (): void => {
      if (network.isCut(this, to)) return network.after(network.between(RETRANSMIT_MS, BACKOFF_MS_MAX), drain);
      while (queue[0] && queue[0].atMs <= network.nowMs) deliver(queue.shift()!.frame);
      if (queue[0]) network.after(queue[0].atMs - network.nowMs, drain);
    };
    if (isDatagram) network.after(delayMs, () => isLost || network.isCut(this, to) || deliver(frame));
    else if (queue.push({ frame, atMs: network.nowMs + delayMs + (isLost ? RETRANSMIT_MS : 0) }) === 1)
      network.after(delayMs, drain);
  }
}

/** Whether all of them follow one of them, with a successor unless it is the only one. */
export function isSettled(devices: Device[]): boolean {
  const { host, successor } = devices[0]!.state;
  return (
    devices.filter(({ id }) => id === host || id === successor).length === Math.min(2, devices.length) &&
    devices.every(({ state }) => state.phase === 'live' && state.host === host && state.successor === successor)
  );
}

/** The host, its successor, and the other guests. */
export function roles(devices: Device[]): [Device, Device, Device, Device, ...Device[]] {
  const rank = ({ id, state }: Device) => (id === state.host ? 0 : id === state.successor ? 1 : 2);
  return devices.toSorted((a, b) => rank(a) - rank(b)) as ReturnType<typeof roles>;
}
