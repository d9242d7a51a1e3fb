/** A page below this frame rate has no time to spare. */
const FPS_MIN = 28;
/** Helping may cost this share of the frames, which is within the noise of one second. */
const LOSS_MAX = 0.05;
const WINDOW_MS = 1_000;
const BACKOFF_MS_MIN = 5_000;
const BACKOFF_MS_MAX = 160_000;
/** After this many seconds of helping without a loss, the next pause is a short one again. */
const GOOD_WINDOWS = 60;

/**
 * Stops a helper from costing a page frames. It compares the frame rate of each second in which the helper worked with
 * the rate while it did not, and pauses it after a loss. The pauses double if losses recur.
 */
export class FrameGuard {
  private frames = 0;
  private windowAtMs: number | null = null;
  private hasWorked = false;
  /** Null until the first second without work has ended. */
  private idleFps: number | null = null;
  private isSlow = false;
  private pausedUntilMs = 0;
  private backoffMs = BACKOFF_MS_MIN;
  private goodWindows = 0;

  /** Counts a frame. */
  frame(nowMs: number): void {
    this.frames++;
    if (this.windowAtMs !== null && nowMs - this.windowAtMs < WINDOW_MS) return;
    if (this.windowAtMs !== null) this.evaluateWindow((this.frames * 1_000) / (nowMs - this.windowAtMs), nowMs);
    [this.frames, this.windowAtMs, this.hasWorked] = [0, nowMs, false];
  }

  /** The helper has computed in this second. */
  worked(): void {
    this.hasWorked = true;
  }

  /** Discards this second: a hidden page draws nothing. */
  skip(): void {
    this.windowAtMs = null;
  }

  /** False until it has seen one second of frames. */
  get hasBaseline(): boolean {
    return this.idleFps !== null;
  }

  allows(nowMs: number): boolean {
    return this.hasBaseline && !this.isSlow && nowMs >= this.pausedUntilMs;
  }

  private evaluateWindow(fps: number, nowMs: number): void {
    const { idleFps } = this;
    this.isSlow = fps < FPS_MIN;
    if (!this.hasWorked || idleFps === null) {
      this.idleFps = idleFps === null ? fps : (idleFps + fps) / 2;
    } else if (fps >= idleFps * (1 - LOSS_MAX)) {
      if (++this.goodWindows >= GOOD_WINDOWS) this.backoffMs = BACKOFF_MS_MIN;
    } else if (nowMs >= this.pausedUntilMs) {
      this.pausedUntilMs = nowMs + this.backoffMs;
      this.backoffMs = Math.min(BACKOFF_MS_MAX, 2 * this.backoffMs);
      this.goodWindows = 0;
    }
  }
}
