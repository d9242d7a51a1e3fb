// The successor's copy of the host's files: first all of them, and then each commit.
import { concat } from '@web/src/interop/bytes';
import { Changes, FrameType } from './friends_generated';
import type { Peers } from './peers';
import type { Commit, Files } from './types';

const PIECE_BYTES = 16 * 1024;
/** The pieces that may be on their way. The successor's own game shares the link with them. */
const WINDOW_PIECES = 16;
const COPY_BYTES_MAX = 64 * 1024 * 1024;
const PIECES_MAX = COPY_BYTES_MAX / PIECE_BYTES;
/** What a file costs beyond its key and its bytes, so that empty files are bounded too. */
const FILE_BYTES = 256;

// Every call waits for the successor. A piece is overdue once it would have been acknowledged over this slow line.
const ROUND_TRIP_MS = 500;
const BYTES_PER_MS = 128;
/** The time with an overdue piece adds up, and a successor is replaced at this sum. */
const LATE_MS_MAX = 2_500;
/** Each millisecond without an overdue piece takes this much off the sum. */
const RECOVERY = 0.05;

/** The host's end. */
export class CopySender {
  readonly peer: string;
  /** The epoch that begins when the successor has caught up. */
  readonly epoch: number;
  /** The last commit that the successor has; null until it has caught up. */
  stored: number | null = null;
  readonly #peers: Peers;
  /** The unacknowledged pieces. A commit's last one has its number. */
  readonly #pieces: { bytes: Uint8Array; commit: number | null; dueMs: number }[] = [];
  #inFlight = 0;
  #lateMs = 0;
  #updatedMs: number;

  constructor(peers: Peers, peer: string, epoch: number) {
    [this.#peers, this.peer, this.epoch] = [peers, peer, epoch];
    this.#updatedMs = peers.nowMs;
    peers.send(peer, FrameType.Appoint, epoch);
  }

  /** Whether it has kept the room waiting lately. */
  get isBehind(): boolean {
    return this.#lateMs > 0;
  }

  get isStalled(): boolean {
    return this.#lateMs > LATE_MS_MAX || this.#pieces.length > PIECES_MAX;
  }

  /** Accounts for the time since the last call. */
  update(): void {
    const { nowMs } = this.#peers;
    const isOverdue = nowMs > (this.#pieces[0]?.dueMs ?? Infinity);
    this.#lateMs = Math.max(0, this.#lateMs + (nowMs - this.#updatedMs) * (isOverdue ? 1 : -RECOVERY));
    this.#updatedMs = nowMs;
  }

  add({ number, timeMs, writes }: Commit): void {
    const all = Changes.write({
      timeMs,
      writes: writes.map(([key, bytes]) => (bytes ? { key, bytes } : { key, isDeleted: true })),
    });
    let dueMs = Math.max(this.#peers.nowMs + ROUND_TRIP_MS, this.#pieces.at(-1)?.dueMs ?? 0);
    for (let at = 0; at < all.length; at += PIECE_BYTES) {
      const end = at + PIECE_BYTES;
      const bytes = all.subarray(at, end);
      dueMs += bytes.length / BYTES_PER_MS;
      this.#pieces.push({ bytes, commit: end < all.length ? null : number, dueMs });
    }
    this.#fillWindow();
  }

  onAck(): void {
    if (this.#inFlight === 0) return;
    this.#inFlight--;
    this.stored = this.#pieces.shift()!.commit ?? this.stored;
    this.#fillWindow();
  }

  #fillWindow(): void {
    for (const { bytes, commit } of this.#pieces.slice(this.#inFlight, WINDOW_PIECES)) {
      this.#inFlight++;
      this.#peers.send(this.peer, commit === null ? FrameType.Piece : FrameType.LastPiece, this.epoch, bytes);
    }
  }
}

/** The successor's end. */
export class Copy {
  readonly files: Files = new Map();
  readonly epochs: number[];
  /** How far the room's clock is ahead of this device's. */
  clockOffsetMs = 0;
  state: 'loading' | 'complete' | 'broken' = 'loading';
  readonly #pieces: Uint8Array[] = [];
  #bytes = 0;

  constructor(epochs: number[]) {
    this.epochs = epochs;
  }

  /** Returns false for good once the host has sent something malformed, or too much. */
  add(piece: Uint8Array, isLast: boolean, nowMs: number): boolean {
    if (this.state === 'broken') return false;
    try {
      if (piece.length > PIECE_BYTES || this.#pieces.push(piece.slice()) > PIECES_MAX)
        throw new RangeError('A commit is too large.');
      if (isLast) this.#apply(Changes.read(concat(this.#pieces.splice(0))), nowMs);
      return true;
    } catch (error) {
      console.warn('This device cannot keep a copy of the room, so it will not take over from the host.', error);
      this.files.clear();
      this.state = 'broken';
      return false;
    }
  }

  #apply({ timeMs, writes }: Changes, nowMs: number): void {
    if (!Number.isFinite(timeMs)) throw new RangeError('A commit has no time.');
    for (const { key, bytes, isDeleted } of writes) {
      this.#bytes -= this.#sizeOf(key);
      if (isDeleted) this.files.delete(key);
      else this.files.set(key, bytes);
      this.#bytes += this.#sizeOf(key);
    }
    if (this.#bytes > COPY_BYTES_MAX) throw new RangeError(`The room has more than ${COPY_BYTES_MAX} bytes.`);
    [this.clockOffsetMs, this.state] = [timeMs - nowMs, 'complete'];
  }

  #sizeOf(key: string): number {
    const bytes = this.files.get(key);
    return bytes ? FILE_BYTES + key.length + bytes.length : 0;
  }
}
