import { Backoff } from './backoff';
import { CopySender } from './copy';
import { FrameType } from './friends_generated';
import { descends, EPOCHS_MAX, isHosting, SILENCE_MS, type Peer, type Peers } from './peers';
import type { Commit, Files, Pipe, Server, ServerSetup } from './types';

/** Guests who still follow the host this long after it has lost its successor have not gone with that one. */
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
  /** The epochs when this device could last get an answer, as the host or as a guest. */
  #answeredEpochs: number[];
  readonly #device: RoomDevice;
  readonly #peers: Peers;
  readonly #guests = new Map<string, { number: number; pipe: Pipe }>();
  readonly #backoff = new Backoff();
  #copy: CopySender | null = null;
  /** The last successor, if the game has removed it. It still has a copy, until it says otherwise. */
  #removed: string | null = null;
  /** If the successor has taken over, the guests need time to choose between the two. */
  #appointFromMs = 0;
  /** From when it may go on without a successor, if it still has guests. */
  #soloFromMs: number;
  /** Until then, the former host's guests are expected. */
  readonly #settledMs: number;
  #lastCommit = 0;
  #storedHere = 0;
  #acknowledged = 0;

  constructor(
    device: RoomDevice,
    peers: Peers,
    from: Inheritance,
    asGuest: Pick<Peer, 'epochs' | 'players'>,
    onFailed: (error: Error) => void,
  ) {
    [this.#device, this.#peers] = [device, peers];
    [this.files, this.epochs, this.clockOffsetMs] = [new Map(from.files), from.epochs, from.clockOffsetMs];
    this.files.delete(SOLO_FILE);
    this.#settledMs = this.#soloFromMs = peers.nowMs + SETTLE_MS;
    this.#beginEpoch(device.random());
    [this.#answeredEpochs, this.playersAtLoss] = [asGuest.epochs, asGuest.players];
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

  get guests(): number {
    return this.#followers().length;
  }

  /** Whether nobody follows it any more, so that another device may be hosting the room. */
  get isDeserted(): boolean {
    if (this.isSolo || this.#copy || this.#peers.nowMs < this.#settledMs) return false;
    return !this.#followers().some(({ hearsHost }) => hearsHost);
  }

  /**
   * Whether this peer's room may replace this one, once that is deserted. A takeover that has answered no call also
   * yields to a room that went on without it. Two rooms never yield to each other.
   */
  yieldsTo({ epochs, successor }: Peer): boolean {
    const hasGoneOn = !!successor && descends(epochs, this.#answeredEpochs) && !descends(this.epochs, epochs);
    return hasGoneOn || descends(epochs, this.epochs);
  }

  /** Replaces a successor that is gone or slow. */
  update(): void {
    const { nowMs } = this.#peers;
    const hasResigned = this.#checkSuccessor() || this.#peers.findLive(this.#removed)?.canHost === false;
    if (this.#copy || nowMs < this.#appointFromMs) return;
    const settled = this.#followers().filter(({ isSettled }) => isSettled);
    const next = settled.find(
      ({ id, canHost }) => canHost && this.players.includes(id) && !this.#backoff.holds(id, nowMs),
    );
    const hasWaited = nowMs >= this.#soloFromMs && !this.#peers.isCatchingUp;
    if (next) this.#appoint(next.id);
    else if (hasResigned || (settled.length > 0 && hasWaited)) this.goSolo();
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

  /** Returns whether the successor has just given up its copy, so that it will not take over. */
  #checkSuccessor(): boolean {
    const copy = this.#copy;
    if (!copy) return false;
    copy.update();
    const follower = this.#followers().find(({ id }) => id === copy.peer);
    if (follower?.canHost && (this.successor || follower.isSettled) && !copy.isStalled) return false;
    const hasResigned = !!this.successor && this.#peers.findLive(copy.peer)?.canHost === false;
    // Every other end of an appointment keeps the room waiting.
    if (!hasResigned || copy.isBehind) this.#backoff.add(copy.peer, this.#peers.nowMs);
    this.#dismiss(copy);
    return hasResigned;
  }

  #dismiss(copy: CopySender): void {
    this.#copy = null;
    this.#soloFromMs = this.#peers.nowMs + SETTLE_MS;
    this.playersAtLoss = this.players;
    const peer = this.#peers.findLive(copy.peer);
    if (peer && isHosting(peer)) this.#appointFromMs = this.#soloFromMs;
  }

  /** The next commit must not reach a successor whom the game has removed. */
  #onPlayers(players: string[]): void {
    this.players = players;
    if (!this.#copy || players.includes(this.#copy.peer)) return;
    this.#removed = this.successor;
    this.#backoff.add(this.#copy.peer, this.#peers.nowMs);
    this.#dismiss(this.#copy);
  }

  #setSolo(isSolo: boolean): void {
    this.isSolo = isSolo;
    const writes: Commit['writes'] = [[SOLO_FILE, isSolo ? new Uint8Array() : null]];
    this.#device.store({ number: -1, timeMs: 0, writes }, () => {});
  }

  #appoint(peer: string): void {
    this.#setSolo(false);
    this.#removed = null;
    this.#copy = new CopySender(this.#peers, peer, this.#device.random());
    this.#copy.add(this.#image());
  }

  #onAck(peer: string, epoch: number): void {
    if (this.#copy?.peer !== peer || this.#copy.epoch !== epoch) return;
    this.#copy.onAck();
    if (this.successor && this.epochs[0] !== epoch) this.#beginEpoch(epoch);
    this.#acknowledge();
  }

  #beginEpoch(epoch: number): void {
    this.epochs = this.#answeredEpochs = [epoch, ...this.epochs].slice(0, EPOCHS_MAX);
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
