const FIRST_MS = 10_000;
const FACTOR = 3;
/** The longest wait. A guest starts afresh when its last wait has been over for this long. */
const WAIT_MS_MAX = 600_000;

/** The guests who have kept the room waiting as its successor. Each time, they are passed over for longer. */
export class Backoff {
  readonly #waits = new Map<string, { lengthMs: number; untilMs: number }>();

  add(guest: string, nowMs: number): void {
    for (const [id, { untilMs }] of this.#waits) if (nowMs > untilMs + WAIT_MS_MAX) this.#waits.delete(id);
    const last = this.#waits.get(guest);
    const lengthMs = last ? Math.min(FACTOR * last.lengthMs, WAIT_MS_MAX) : FIRST_MS;
    this.#waits.set(guest, { lengthMs, untilMs: nowMs + lengthMs });
  }

  holds(guest: string, nowMs: number): boolean {
    return nowMs < (this.#waits.get(guest)?.untilMs ?? 0);
  }
}
