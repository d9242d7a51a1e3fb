/** A page below this frame rate has no time to spare. */
const FPS_MIN = 28;
/** Helping may cost this share of the frames, which is within the noise of one second. */
const LOSS_MAX = 0.05;
const WINDOW_MS = 1_000;
/** A shorter loss is usually the game's own: a blast costs frames just when it brings tasks. */
const LOSSES_MAX = 3;
const PAUSE_WINDOWS_MIN = 5;
const PAUSE_WINDOWS_MAX = 160;
/** After this many seconds without a loss, the next pause is a short one again. */
const GOOD_WINDOWS = 60;

/**
 * Stops a helper from costing a page frames. After three seconds of work below the page's usual frame rate, it stops
 * the helper for a second, as a test. If the frames do not come back, the game itself has become slower. If they do,
 * that may be chance, so the helper works for another second. Only a second such test pauses it, and the pauses double
 * if losses recur.
 */
export class FrameGuard {
  private frames = 0;
  private windowAtMs: number | null = null;
  private hasWorked = false;
  /** Both are 0 until the first second has ended. */
  private usualFps = 0;
  private lastFps = 0;
  /** The seconds in a row with work and a loss, not counting pauses. */
  private losses = 0;
  private isTesting = false;
  private pausedWindows = 0;
  private nextPauseWindows = PAUSE_WINDOWS_MIN;
  private goodWindows = 0;

  /** Counts a frame. */
  frame(nowMs: number): void {
    this.frames++;
    if (this.windowAtMs !== null && nowMs - this.windowAtMs < WINDOW_MS) return;
    if (this.windowAtMs !== null) this.evaluateWindow((this.frames * 1_000) / (nowMs - this.windowAtMs));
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
    return this.usualFps > 0;
  }

  get allowsWork(): boolean {
    return this.lastFps >= FPS_MIN && !this.isTesting && this.pausedWindows === 0;
  }

  private evaluateWindow(fps: number): void {
    if (this.isTesting) {
      this.endTest(fps);
    } else if (!this.allowsWork) {
      this.pausedWindows = Math.max(0, this.pausedWindows - 1);
      this.usualFps = fps;
    } else if (this.hasWorked && isLoss(fps, this.usualFps)) {
      // A rate that recovers during work needs no test.
      if (!isLoss(this.lastFps, fps)) this.isTesting = ++this.losses >= LOSSES_MAX;
    } else {
      this.losses = 0;
      // Small losses during work must not add up to a lower standard.
      if (!this.hasWorked || fps > this.usualFps) this.usualFps = (this.usualFps + fps) / 2;
      if (++this.goodWindows >= GOOD_WINDOWS) this.nextPauseWindows = PAUSE_WINDOWS_MIN;
    }
    this.lastFps = fps;
  }

  private endTest(fps: number): void {
    this.isTesting = false;
    this.usualFps = fps;
    if (!isLoss(this.lastFps, fps)) {
      this.losses = 0;
    } else if (this.losses > LOSSES_MAX) {
      this.pausedWindows = this.nextPauseWindows - 1;
      this.nextPauseWindows = Math.min(PAUSE_WINDOWS_MAX, 2 * this.nextPauseWindows);
      this.goodWindows = 0;
    }
  }
}

const isLoss = (fps: number, usualFps: number) => fps < usualFps * (1 - LOSS_MAX);
