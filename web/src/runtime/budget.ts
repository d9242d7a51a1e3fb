import type { PredictionLevel } from '../../npm/api';
import type { TabExports } from './frame';

/** In the order of `PredictionLevel` in C#. */
const LEVELS: readonly string[] = ['full', 'own', 'none'];
const REPORT_MS = 200;

/** Measures the engine's share of the page's time for `CpuBudget` in C#, which decides how much to predict. */
export class Budget {
  level: PredictionLevel = 'full';
  /** Why this device cannot predict fully. */
  problem: string | null = null;
  readonly #tab: TabExports;
  readonly #setting: () => string | null;
  #frames = 0;
  #busyMs = 0;
  #reportedMs: number | undefined;

  /** `setting` is a level to keep. Any other value leaves the choice to the budget. */
  constructor(tab: TabExports, setting: () => string | null) {
    [this.#tab, this.#setting] = [tab, setting];
  }

  /** Call it at the end of each step, with the engine's time since the last one. */
  addFrame(busyMs: number, nowMs: number): void {
    this.#frames++;
    this.#busyMs += busyMs;
    const passedMs = nowMs - (this.#reportedMs ??= nowMs - busyMs);
    if (passedMs < REPORT_MS) return;
    this.report(passedMs);
    this.#reportedMs = nowMs;
  }

  report(passedMs = 0): void {
    const level = this.#tab.charge(this.#frames, passedMs, this.#busyMs, LEVELS.indexOf(this.#setting() ?? ''));
    this.level = LEVELS[level] as PredictionLevel;
    this.#frames = this.#busyMs = 0;
  }
}
