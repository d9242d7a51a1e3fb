/** Unused time is saved for this long. */
const SAVED_MS_MAX = 10_000;
/** A spent budget saves for this long before work resumes. */
const SAVED_MS_MIN = 1_000;

/**
 * Keeps a helper's average load at a share of one core, and lets it work in bursts (a token bucket). A blast's tasks
 * come many at once and are due within a frame, so a helper that rests after each task would get few of them.
 */
export class TimeBudget {
  share = 1;
  private leftMs = Infinity;
  private isSpent = false;
  private last = { busyMs: 0, nowMs: 0 };

  /** @param busyMs The total time that the helper has computed. */
  allows(busyMs: number, nowMs: number): boolean {
    const earnedMs = this.share * (nowMs - this.last.nowMs);
    this.leftMs = Math.min(this.share * SAVED_MS_MAX, this.leftMs + earnedMs) - (busyMs - this.last.busyMs);
    this.last = { busyMs, nowMs };
    this.isSpent = this.leftMs <= (this.isSpent ? this.share * SAVED_MS_MIN : 0);
    return !this.isSpent;
  }
}
