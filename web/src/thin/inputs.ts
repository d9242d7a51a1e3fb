import type { GameDescription } from '../client/description';
import { InputLatch } from '../client/latch';

/** After a long frame, older ticks repeat the last input, as they have on the server. */
const CATCH_UP_SECONDS = 0.1;
/** `ProtocolLimits.InputHeartbeatMs` in C#. */
const HEARTBEAT_MS = 200;
/** A zone handoff, or .NET when it takes over, needs the inputs that the server has not computed. */
const HISTORY_SECONDS = 1;

/** The player's recent inputs, one for each motion tick. */
export class Inputs {
  /** The inputs up to {@link tick}, oldest first. */
  recent: Uint8Array[] = [];
  tick = 0;
  readonly latch: InputLatch;
  readonly #rateHz: number;
  /** The server needs the inputs after this tick. */
  #sentTick = 0;
  #sentInput = '';

  constructor({ tickRateHz, motion }: GameDescription) {
    this.#rateHz = tickRateHz;
    this.latch = new InputLatch(motion);
  }

  tickAt(serverMs: number): number {
    return Math.floor((serverMs * this.#rateHz) / 1000);
  }

  /** A new connection needs the inputs after a tick. */
  restart(tick: number): void {
    [this.#sentTick, this.#sentInput] = [tick, ''];
  }

  /** Records an input for the ticks that are due. */
  advance(serverMs: number, input: Uint8Array): void {
    const [due, kept] = [this.tickAt(serverMs), HISTORY_SECONDS * this.#rateHz];
    // The page has slept, or its estimate of the server's clock was wrong.
    if (Math.abs(due - this.tick) > kept) [this.tick, this.#sentTick, this.recent] = [due - 1, due - 1, []];
    this.latch.sample(input);
    // It counts, because adding 1 does not change a huge tick from a hostile host.
    for (let left = due - this.tick; left > 0; left--) {
      const isOverdue = due - ++this.tick > CATCH_UP_SECONDS * this.#rateHz;
      this.recent.push((isOverdue && this.recent.at(-1)) || this.latch.next());
    }
    this.recent.splice(0, this.recent.length - kept);
  }

  /** The payload of `Kind.Inputs` if a change or a heartbeat is due: no checksum, and runs of one tick. */
  take(): Uint8Array | null {
    if (this.#sentTick >= this.tick) return null;
    const waiting = this.recent.slice(this.#sentTick - this.tick);
    const hasChanged = waiting.some((input) => `${input}` !== this.#sentInput);
    if (!hasChanged && waiting.length < this.tickAt(HEARTBEAT_MS)) return null;
    [this.#sentTick, this.#sentInput] = [this.tick, `${waiting.at(-1)}`];
    return Uint8Array.of(0, 0, 0, 0, ...waiting.flatMap((input) => [1, ...input]));
  }
}
