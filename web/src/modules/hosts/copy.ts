// The successor's copy of the host's files: first all of them, and then each commit.
import { concat } from '../../edge/bytes';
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
/** Every call waits for the successor, so one that acknowledges nothing for this long is replaced. */
const ACK_MS_MAX = 3_000;

/** The host's end. */
export class CopySender {
  readonly peer: string;
  /** The epoch that begins when the successor has caught up. */
  readonly epoch: number;
  /** The last commit that the successor has; null until it has caught up. */
  stored: number | null = null;
  readonly #peers: Peers;
  /** The unacknowledged pieces. A commit's last one has its number. */
  readonly #pieces: { bytes: Uint8Array; commit: number | null }[] = [];
  #inFlight = 0;
  #waitingSinceMs = 0;

  constructor(peers: Peers, peer: string, epoch: number) {
    [this.#peers, this.peer, this.epoch] = [peers, peer, epoch];
    peers.send(peer, FrameType.Appoint, epoch);
  }

  get isStalled(): boolean {
    const isLate = this.#inFlight > 0 && this.#peers.nowMs - this.#waitingSinceMs > ACK_MS_MAX;
    return isLate || this.#pieces.length > PIECES_MAX;
  }

  add({ number, timeMs, writes }: Commit): void {
    const all = Changes.write({
      timeMs,
      writes: writes.map(([key, bytes]) => (bytes ? { key, bytes } : { key, isDeleted: true })),
    });
    for (let at = 0; at < all.length; at += PIECE_BYTES) {
      const end = at + PIECE_BYTES;
      this.#pieces.push({ bytes: all.subarray(at, end), commit: end < all.length ? null : number });
    }
    if (this.#inFlight === 0) this.#waitingSinceMs = this.#peers.nowMs;
    this.#fillWindow();
  }

  onAck(): void {
    if (this.#inFlight === 0) return;
    this.#inFlight--;
    this.stored = this.#pieces.shift()!.commit ?? this.stored;
    this.#waitingSinceMs = this.#peers.nowMs;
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
