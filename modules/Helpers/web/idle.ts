import type { DeviceNavigator } from './conditions';
import { FrameGuard } from './frames';
import type { LendSettings } from './settings';

/** The part of the Idle Detection API that is used here. */
interface IdleDetector {
  userState: 'active' | 'idle' | null;
  screenState: 'locked' | 'unlocked' | null;
  start(options: { threshold: number; signal: AbortSignal }): Promise<void>;
}

interface IdleDetectorClass {
  new (): IdleDetector;
  requestPermission(): Promise<'granted' | 'denied'>;
}

/** How long after the last input on this page the computer counts as in use. */
const IN_USE_MS = 10_000;
/** The shortest threshold that the Idle Detection API allows. */
const IDLE_THRESHOLD_MS = 60_000;

/** Watches the battery, the page's visibility and the user's activity, and decides when `/lend` pauses. */
export class IdleDetection {
  readonly frames = new FrameGuard();
  /** Null if the browser does not report it. */
  battery: { charging: boolean } | null = null;
  /** Reports on the whole computer, if the user has allowed that. Otherwise only this page's input counts. */
  detector: IdleDetector | null = null;
  private lastInputMs = -Infinity;
  private watch = new AbortController();

  constructor() {
    for (const type of ['pointermove', 'pointerdown', 'keydown', 'wheel', 'touchstart'])
      addEventListener(type, () => (this.lastInputMs = performance.now()), { passive: true, capture: true });
    addEventListener('visibilitychange', () => this.frames.skip(), { capture: true });
    (navigator as DeviceNavigator).getBattery?.().then(
      (battery) => (this.battery = battery),
      () => {},
    );
  }

  /** Starts or stops watching frames and activity. Call it from a click: only then can the browser ask the user. */
  async watchUse(isOn: boolean): Promise<void> {
    this.watch.abort();
    this.detector = null;
    if (!isOn) return;
    const { signal } = (this.watch = new AbortController());
    const onFrame = (nowMs: number) => {
      this.frames.frame(nowMs);
      if (!signal.aborted) requestAnimationFrame(onFrame);
    };
    this.frames.skip();
    requestAnimationFrame(onFrame);
    const api = (globalThis as { IdleDetector?: IdleDetectorClass }).IdleDetector;
    try {
      if (!api || (await api.requestPermission()) !== 'granted' || signal.aborted) return;
      const detector = new api();
      await detector.start({ threshold: IDLE_THRESHOLD_MS, signal });
      this.detector = detector;
    } catch {
      // The API is not allowed in this frame.
    }
  }

  /** Why the helper should pause, as text for the user; empty if it should run. */
  pauseReason({ pauseOnBattery, pauseHidden, pauseInUse }: LendSettings, nowMs: number): string {
    const { detector, frames } = this;
    const isInUse = detector
      ? detector.userState === 'active' && detector.screenState !== 'locked'
      : nowMs - this.lastInputMs < IN_USE_MS;
    if (pauseOnBattery && this.battery?.charging === false) return 'The computer is on battery power.';
    if (pauseHidden && document.hidden) return 'This page is hidden.';
    if (pauseInUse && isInUse) return 'You are using the computer.';
    if (pauseInUse && !document.hidden && frames.hasBaseline && !frames.allowsWork)
      return 'The computer is busy: this page is dropping frames.';
    return '';
  }
}
