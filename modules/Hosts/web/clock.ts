import { clockNow } from '@web/src/interop/clock';

/** A clock that can stand still. It never steps back. */
export class PausableClock {
  /** The length of all pauses that have ended. */
  pausedMs = 0;
  #pausedAtMs: number | null = null;
  #lastMs = 0;

  get isPaused(): boolean {
    return this.#pausedAtMs !== null;
  }

  readonly now = (): number =>
    (this.#lastMs = Math.max(this.#lastMs, (this.#pausedAtMs ?? clockNow()) - this.pausedMs));

  setPaused(isPaused: boolean): void {
    const nowMs = clockNow();
    this.pausedMs += nowMs - (this.#pausedAtMs ?? nowMs);
    this.#pausedAtMs = isPaused ? nowMs : null;
  }
}
