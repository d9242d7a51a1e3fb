import { Backoff } from './backoff';
import { CopySender } from './copy';
import { FrameType } from './friends_generated';
import { descends, EPOCHS_MAX, SILENCE_MS, type Peer, type Peers } from './peers';
import type { Commit, Files, Pipe, Server, ServerSetup } from './types';
import { countBackers, Witnesses } from './witnesses';

/** How long a host waits for guests to follow it, or to back it. */
const SETTLE_MS = SILENCE_MS + 1_000;

/** A host stores this file while it has no successor. It is not part of the room. */
export const SOLO_FILE = 'solo';

/** What a room needs from its device. */
export interface RoomDevice {
  self: string;
  /** A monotonic clock, in milliseconds since the Unix epoch. */
  now(): number;
  /** A random 32-bit number. */
  random(): number;
  startServer(setup: Omit<ServerSetup, 'room' | 'owner'>): Server;
  /** Stores a commit on this device, in order. Number 0 replaces all files, and -1 is not the server's. */
  store(commit: Commit, done: () => void): void;
}

/** A room's state, from which a device can begin to host. */
export interface Inheritance {
  files: Files;
  epochs: number[];
  clockOffsetMs: number;
}

/** The time in which another device may be going on with the room, so that the host must not begin an epoch. */
interface Contest {
  sinceMs: number;
  isWon(): boolean;
}

/**
 * One device's time as the host. It connects guests to the server, and decides when a commit is safe: when the
 * successor has it, or, in an epoch without one, when this device has stored it. Each such change begins an epoch.
 */
export class Hosting implements Inheritance {
  readonly server: Server;
  readonly files: Files;
  epochs: number[];
  clockOffsetMs: number;
  /** Whether it acknowledges calls without a successor. */
  isSolo = false;
  /** The players whom the game has admitted. Only they get a copy of the room. */
  players: string[] = [];
  /** The players when it last lost a successor, or its host. Its server goes on dropping them while it is cut off. */
  playersAtLoss: string[];
  readonly #device: RoomDevice;
  readonly #peers: Peers;
  readonly #guests = new Map<string, { number: number; pipe: Pipe }>();
  readonly #backoff = new Backoff();
  #copy: CopySender | null = null;
  #witnesses: Witnesses | null = null;
  #contest: Contest | null = null;
  /** Until then, the former host's guests are expected. */
  readonly #settledMs: number;
  #lastCommit = 0;
  #storedHere = 0;
  #acknowledged = 0;

  constructor(
    device: RoomDevice,
    peers: Peers,
    from: Inheritance,
    asGuest: { players: string[]; isElected: boolean },
    onFailed: (error: Error) => void,
  ) {
    [this.#device, this.#peers] = [device, peers];
    [this.files, this.epochs, this.clockOffsetMs] = [new Map(from.files), from.epochs, from.clockOffsetMs];
    this.files.delete(SOLO_FILE);
    this.#settledMs = peers.nowMs + SETTLE_MS;
    this.playersAtLoss = asGuest.players;
    // A voter may have changed its mind.
    if (asGuest.isElected) this.#contest = { sinceMs: peers.nowMs, isWon: () => this.#settled().length > 0 };
    else this.#beginEpoch(device.random());
    const image = this.#image();
    device.store(image, () => {});
    this.server = device.startServer({
      files: this.files,
      timeMs: image.timeMs,
      onCommit: (commit) => this.#onCommit(commit),
      onPlayers: (players) => this.#onPlayers(players),
      onFailed,
    });
  }

  /** Null while none has caught up. */
  get successor(): string | null {
    return this.#copy && this.#copy.stored !== null ? this.#copy.peer : null;
  }

  get witnesses(): string[] {
    return this.#witnesses?.current ?? [];
  }

  /** Whether it asks the guests to back it. */
  get isContested(): boolean {
    return !!this.#contest;
  }

  /** Whether too few follow it, so that another device may be hosting the room. */
  get isDeserted(): boolean {
    const { nowMs } = this.#peers;
    if (!this.#contest || nowMs < this.#settledMs) return false;
    return nowMs >= this.#contest.sinceMs + SETTLE_MS || !this.#followers().some(({ hearsHost }) => hearsHost);
  }

  /** Whether this peer's room may replace this one, once that is deserted. Two rooms never yield to each other. */
  yieldsTo({ epochs }: Peer): boolean {
    return descends(epochs, this.epochs) && epochs[0] !== this.epochs[0];
  }

  /** Gives up a successor that is gone or slow, and ends its epoch once it can no longer take over. */
  update(): void {
    if (this.#copy) this.#checkSuccessor(this.#copy);
    if (this.#contest?.isWon()) this.#beginEpoch(this.#device.random());
  }

  /** Without a successor, it appoints one, or goes on without. */
  fillVacancy(): void {
    const { nowMs } = this.#peers;
    if (this.#copy || this.#contest) return;
    const next = this.#settled().find(
      ({ id, canHost }) => canHost && this.players.includes(id) && !this.#backoff.holds(id, nowMs),
    );
    if (next) this.#appoint(next.id);
    else if (nowMs >= this.#settledMs || this.#acknowledged > 0) this.goSolo();
  }

  goSolo(): void {
    if (this.isSolo) return;
    this.#setSolo(true);
    this.#beginEpoch(this.#device.random());
    this.#acknowledge();
  }

  receive(peer: string, type: FrameType, number: number, payload: Uint8Array, isDatagram: boolean): void {
    const guest = this.#guests.get(peer);
    if (type === FrameType.Open) this.#connect(peer, number);
    else if (type === FrameType.PieceAck) this.#onAck(peer, number);
    else if (guest?.number !== number) return;
    else if (type === FrameType.ToHost) guest.pipe.send(payload, isDatagram);
    else if (type === FrameType.Close) this.disconnect(peer);
  }

  disconnect(peer: string): void {
    this.#guests.get(peer)?.pipe.close();
    this.#guests.delete(peer);
  }

  stop(): void {
    [this.isSolo, this.#copy] = [false, null];
    this.server.stop();
    for (const [peer, { number }] of this.#guests) this.#peers.send(peer, FrameType.Closed, number);
  }

  #followers(): Peer[] {
    return this.#peers.live.filter(({ host, version }) => version && host === this.#device.self);
  }

  #settled(): Peer[] {
    return this.#followers().filter(({ isSettled }) => isSettled);
  }

  #witnessesOf(successor: string): string[] {
    const followers = this.#followers().map(({ id }) => id);
    return followers.filter((id) => id !== successor && this.players.includes(id));
  }

  #checkSuccessor(copy: CopySender): void {
    copy.update();
    const follower = this.#followers().find(({ id, backs }) => id === copy.peer && backs !== id);
    if (follower?.canHost && (this.successor || follower.isSettled) && !copy.isStalled) {
      this.#witnesses?.update(this.#witnessesOf(copy.peer), follower);
      return;
    }
    const hasResigned = !!this.successor && this.#peers.findLive(copy.peer)?.canHost === false;
    // Every other end of an appointment keeps the room waiting.
    if (!hasResigned || copy.isBehind) this.#backoff.add(copy.peer, this.#peers.nowMs);
    this.#dismiss();
  }

  /** A guest takes over only in the epoch of its copy. If that has not begun, the host needs nobody's word. */
  #dismiss(): void {
    const { successor } = this;
    this.#copy = null;
    this.playersAtLoss = this.players;
    if (successor) this.#contest = { sinceMs: this.#peers.nowMs, isWon: () => this.#mayGoOnWithout(successor) };
  }

  #mayGoOnWithout(successor: string): boolean {
    const { self } = this.#device;
    const status = this.#peers.all.find(({ id }) => id === successor);
    const hasResigned = status?.canHost === false && descends(this.epochs, status.epochs);
    const isConceded = countBackers(this.#peers, [successor], self, this.epochs[0]!) > 0;
    // A vote moves only the voters, and they need a moment.
    const hasWaited = this.#peers.nowMs >= this.#contest!.sinceMs + SETTLE_MS;
    if (status?.against === self && status.host !== self) return hasWaited && this.#settled().length > 0;
    return hasResigned || isConceded || this.#witnesses!.favour(self, this.#peers);
  }

  /** The next commit must not reach a successor whom the game has removed. */
  #onPlayers(players: string[]): void {
    this.players = players;
    if (!this.#copy || players.includes(this.#copy.peer)) return;
    this.#backoff.add(this.#copy.peer, this.#peers.nowMs);
    this.#dismiss();
  }

  #setSolo(isSolo: boolean): void {
    this.isSolo = isSolo;
    const writes: Commit['writes'] = [[SOLO_FILE, isSolo ? new Uint8Array() : null]];
    this.#device.store({ number: -1, timeMs: 0, writes }, () => {});
  }

  #appoint(peer: string): void {
    this.#setSolo(false);
    this.#copy = new CopySender(this.#peers, peer, this.#device.random());
    this.#copy.add(this.#image());
  }

  #onAck(peer: string, epoch: number): void {
    if (this.#copy?.peer !== peer || this.#copy.epoch !== epoch) return;
    this.#copy.onAck();
    if (this.successor && this.epochs[0] !== epoch) {
      this.#beginEpoch(epoch);
      this.#witnesses = new Witnesses(epoch, this.#witnessesOf(peer));
    }
    this.#acknowledge();
  }

  #beginEpoch(epoch: number): void {
    this.epochs = [epoch, ...this.epochs].slice(0, EPOCHS_MAX);
    this.#witnesses = null;
    this.#contest = null;
  }

  #image(): Commit {
    return { number: this.#lastCommit, timeMs: this.#device.now() + this.clockOffsetMs, writes: [...this.files] };
  }

  #onCommit(commit: Commit): void {
    for (const [key, bytes] of commit.writes) {
      if (bytes) this.files.set(key, bytes);
      else this.files.delete(key);
    }
    [this.#lastCommit, this.clockOffsetMs] = [commit.number, commit.timeMs - this.#device.now()];
    this.#copy?.add(commit);
    this.#device.store(commit, () => {
      this.#storedHere = commit.number;
      this.#acknowledge();
    });
  }

  #acknowledge(): void {
    const safe = this.isSolo ? this.#storedHere : (this.#copy?.stored ?? 0);
    if (safe > this.#acknowledged) this.server.stored((this.#acknowledged = safe));
  }

  /** A device has one connection. Its further players are seats. */
  #connect(peer: string, number: number): void {
    this.disconnect(peer);
    const pipe = this.server.connect(peer, {
      message: (bytes, isDatagram) => this.#peers.send(peer, FrameType.ToGuest, number, bytes, isDatagram),
      closed: () => {
        this.#guests.delete(peer);
        this.#peers.send(peer, FrameType.Closed, number);
      },
    });
    this.#guests.set(peer, { number, pipe });
  }
}
