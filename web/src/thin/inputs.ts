import type { GameDescription } from '../client/description';
import { InputLatch } from '../client/latch';

/** After a long frame, older ticks get no input: the server has run them without one. */
const CATCH_UP_SECONDS = 0.3;
/** A zone handoff, or .NET when it takes over, needs the inputs that the server has not computed. */
const HISTORY_SECONDS = 1;

/** The player's recent inputs, one for each motion tick. */
export class Inputs {
  /** The inputs up to {@link tick}, oldest first. */
  recent: Uint8Array[] = [];
  tick = 0;
  /** The server needs the inputs after this tick. */
  sentTick = 0;
  readonly #rateHz: number;
  readonly #latch: InputLatch;

  constructor({ tickRateHz, motion }: GameDescription) {
    this.#rateHz = tickRateHz;
    this.#latch = new InputLatch(motion);
  }

  tickAt(serverMs: number): number {
    return Math.floor((serverMs * this.#rateHz) / 1000);
  }

  /** Records an input for the ticks that are due. */
  advance(serverMs: number, input: Uint8Array): void {
    const [due, kept] = [this.tickAt(serverMs), HISTORY_SECONDS * this.#rateHz];
    // The page has slept, or its estimate of the server's clock was wrong.
    if (Math.abs(due - this.tick) > kept) [this.tick, this.sentTick, this.recent] = [due - 1, due - 1, []];
    this.#latch.sample(input);
    while (this.tick < due)
      this.recent.push(
        due - ++this.tick > CATCH_UP_SECONDS * this.#rateHz ? new Uint8Array(input.length) : this.#latch.next(),
      );
    this.recent.splice(0, this.recent.length - kept);
  }

  /** The payload of `Kind.Inputs` for the ticks that wait, if any: no checksum, and runs of one tick. */
  take(): Uint8Array | null {
    if (this.sentTick >= this.tick) return null;
    const waiting = this.recent.slice(this.sentTick - this.tick);
    this.sentTick = this.tick;
    return Uint8Array.of(0, 0, 0, 0, ...waiting.flatMap((input) => [1, ...input]));
  }
}
