import type { Helping, HelpingPause, Module } from '@web/npm/api';
import type { Activity, Throttle } from './background.messages';
import type { Conditions } from './conditions';
import { formatKernel } from './format';
import { FrameGuard } from './frames';
import { hostKernel, type HostedKernel } from './hosted';

/** The key of the player's answer in `localStorage`. */
export const ANSWER_KEY = 'egregore.help';
export const SHARE_MIN = 0.1;
const SHARE_DEFAULT = 0.25;
/** The status stays `computing` for this long after a task, so that it does not flicker. */
const COMPUTING_MS = 2_500;

const PAUSE_TEXT: Record<HelpingPause, string> = {
  battery: 'Paused on battery power',
  metered: 'Paused on a metered connection',
  hidden: 'Paused while the game is hidden',
  'other-tab': 'Another tab is helping',
  frames: 'Paused to keep the game smooth',
  server: 'Paused',
};

export interface RunningHelper {
  set(throttle: Throttle): void;
  host(kernel: HostedKernel): void;
  stop(): void;
}

/** What {@link PlayerHelper} needs of the browser. */
export interface HelperEnvironment {
  conditions: Conditions;
  isHidden(): boolean;
  /** Requests or releases the lock that one tab of a browser holds. Returns whether this tab has it now. */
  holdLock(isWanted: boolean): boolean;
  storage: Pick<Storage, 'getItem' | 'setItem'>;
  start(onActivity: (activity: Activity) => void): RunningHelper;
  now(): number;
}

/** A player's consent, and the helper that runs while the consent and the device allow it. */
export class PlayerHelper implements Omit<Helping, 'showControl'> {
  readonly frames = new FrameGuard();
  status: Helping['status'] = 'unasked';
  pause: HelpingPause | null = null;
  share = SHARE_DEFAULT;
  tasks = 0;
  work: Record<string, number> = {};
  credits = 0;
  text = '';
  private readonly environment: HelperEnvironment;
  private readonly listeners = new Set<() => void>();
  /** When each kernel's count last rose. */
  private readonly kernelsAtMs = new Map<string, number>();
  private hasAgreed: boolean | null = null;
  private helper: RunningHelper | null = null;
  private activity: Activity | null = null;
  private workedAtMs = -Infinity;
  private moduleToLoad: Module | null = null;
  private hosted: HostedKernel | null = null;
  private published = '';

  constructor(environment: HelperEnvironment) {
    this.environment = environment;
    this.loadAnswer();
  }

  get mayWork(): boolean {
    return this.hasAgreed === true && (this.pause === null || this.pause === 'server');
  }

  get isAgreed(): boolean {
    return this.hasAgreed === true;
  }

  get reportsPower(): boolean {
    return this.environment.conditions.reportsPower;
  }

  agree(share = this.share): void {
    if (!isShare(share)) throw new RangeError(`The share is ${share}; it must be a number from ${SHARE_MIN} to 1.`);
    this.share = share;
    this.answer(true);
  }

  decline(): void {
    this.answer(false);
  }

  host(module: Module): void {
    this.moduleToLoad = module;
    this.update();
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Reads the stored answer, which another tab may have changed. */
  loadAnswer(): void {
    try {
      const { agreed, share } = JSON.parse(this.environment.storage.getItem(ANSWER_KEY) ?? '{}') as Record<
        string,
        unknown
      >;
      if (isShare(share)) this.share = share;
      // Without a battery status, only the player knows whether the computer is plugged in, so each visit asks.
      if (agreed === false || (agreed === true && this.reportsPower)) this.hasAgreed = agreed;
    } catch {
      // Storage is blocked or damaged, so the player is asked again.
    }
    this.update();
  }

  /** Call it a few times a second while {@link isAgreed}. */
  update(): void {
    const pause = this.devicePause();
    // A short pause keeps the connection and the compiled kernels. The others must not use the network at all.
    if (this.isAgreed && (pause === null || (pause === 'frames' && this.helper))) {
      this.helper ??= this.environment.start((activity) => this.onActivity(activity));
      this.helper.set({ share: this.share, fuelPerMs: Infinity, isPaused: pause !== null });
      this.offerHosted(this.helper);
    } else {
      this.helper?.stop();
      this.helper = this.activity = null;
    }
    this.pause = pause ?? (this.activity?.problem ? 'server' : null);
    [this.status, this.text] = this.describe();
    const state = [this.status, this.text, this.share, this.tasks, this.credits, Object.values(this.work)].join();
    if (state === this.published) return;
    this.published = state;
    for (const listener of [...this.listeners]) {
      try {
        listener();
      } catch (error) {
        console.error(error);
      }
    }
  }

  /** The module is downloaded only for a player who helps. */
  private offerHosted(helper: RunningHelper): void {
    if (this.hosted) helper.host(this.hosted);
    this.moduleToLoad
      ?.load()
      .then((module) => (this.hosted = hostKernel(module, () => this.share)))
      .catch((error) => console.error('help.host needs a kind of NPC with Hosts = NpcHosts.Anyone:', error));
    this.moduleToLoad = null;
  }

  private devicePause(): HelpingPause | null {
    const { environment } = this;
    const { isOnBattery, isMetered } = environment.conditions;
    const pause = isOnBattery ? 'battery' : isMetered ? 'metered' : environment.isHidden() ? 'hidden' : null;
    const hasLock = environment.holdLock(this.isAgreed && pause === null);
    if (!this.isAgreed) return null;
    return pause ?? (!hasLock ? 'other-tab' : this.frames.allowsWork ? null : 'frames');
  }

  private describe(): [Helping['status'], string] {
    if (this.hasAgreed === null) return ['unasked', 'Help run this world?'];
    if (!this.hasAgreed) return ['declined', 'Not helping'];
    if (this.pause === 'server') return ['paused', `${PAUSE_TEXT.server}: ${this.activity!.problem}`];
    if (this.pause === 'frames' && !this.frames.hasBaseline) return ['paused', 'Starting…'];
    if (this.pause) return ['paused', PAUSE_TEXT[this.pause]];
    if (this.activity?.state !== 'online') return ['connecting', 'Connecting…'];
    const sinceMs = this.environment.now() - COMPUTING_MS;
    if (this.workedAtMs <= sinceMs) return ['ready', 'Ready to help'];
    const kinds = [...this.kernelsAtMs].filter(([, atMs]) => atMs > sinceMs).map(([kernel]) => formatKernel(kernel));
    return ['computing', kinds.length > 0 ? `Computing ${kinds.join(', ')}` : 'Helping'];
  }

  private answer(agreed: boolean): void {
    this.hasAgreed = agreed;
    try {
      this.environment.storage.setItem(ANSWER_KEY, JSON.stringify({ agreed, share: this.share }));
    } catch {
      // Storage is blocked, so the answer lasts for this visit.
    }
    this.update();
  }

  private onActivity(activity: Activity): void {
    this.tasks += Math.max(0, activity.tasks - (this.activity?.tasks ?? 0));
    this.credits += Math.max(0, activity.credits - (this.activity?.credits ?? 0));
    this.work = { ...this.work };
    for (const [kernel, tasks] of Object.entries(activity.work)) {
      const added = tasks - (this.activity?.work[kernel] ?? 0);
      if (added <= 0) continue;
      this.work[kernel] = (this.work[kernel] ?? 0) + added;
      this.kernelsAtMs.set(kernel, this.environment.now());
    }
    this.activity = activity;
    if (activity.hasWorked) {
      this.workedAtMs = this.environment.now();
      this.frames.worked();
    }
    this.update();
  }
}

function isShare(share: unknown): share is number {
  return typeof share === 'number' && share >= SHARE_MIN && share <= 1;
}
