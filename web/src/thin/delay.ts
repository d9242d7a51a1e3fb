import { clamp } from './clock';

// InterpolationDelay.cs explains these.
const DELAY_MS_MAX = 150;
const MARGIN_MS = 20;
const SINK_RATE = 0.01;
const PERIOD_MS_MAX = 1_000;
const REGULAR_UPDATES_MIN = 3;
const PERIOD_ERROR_MS_MAX = 50;
const SLOW_MARGIN_MS = 100;

/** Finds the shortest delay at which smoothed fields seldom run out of updates, as InterpolationDelay.cs does. */
export class InterpolationDelay {
  /** The delay to aim for. */
  wantedMs: number;
  readonly #isFixed: boolean;
  /** For each table: its last update, the time since the one before, and how many such gaps were alike. */
  readonly #updates = new Map<number, { atMs: number; gapMs: number; regular: number }>();
  #newestMs = 0;

  /** `fixedMs` is 0 if the delay adapts. */
  constructor(fixedMs: number) {
    this.wantedMs = fixedMs || DELAY_MS_MAX;
    this.#isFixed = fixedMs > 0;
  }

  /** Takes an update into account that has taken `lateMs` longer than half a round trip. */
  add(table: number, atMs: number, lateMs: number): void {
    const last = this.#updates.get(table) ?? { atMs: 0, gapMs: 0, regular: 0 };
    const gapMs = atMs - last.atMs;
    if (this.#isFixed || gapMs === 0) return;
    const isRegular = gapMs > 0 && gapMs <= PERIOD_MS_MAX && Math.abs(gapMs - last.gapMs) <= PERIOD_ERROR_MS_MAX;
    const regular = isRegular ? last.regular + 1 : 0;
    this.#updates.set(table, { atMs, gapMs, regular });
    const isSlow = regular >= REGULAR_UPDATES_MIN && gapMs + MARGIN_MS > DELAY_MS_MAX;
    const mostMs = isSlow ? gapMs + SLOW_MARGIN_MS : DELAY_MS_MAX;
    // After a longer gap, the table has rested.
    if (gapMs < 0 || gapMs > mostMs) return;
    const sunkMs = this.wantedMs - SINK_RATE * clamp(atMs - this.#newestMs, 0, gapMs);
    this.wantedMs = Math.max(sunkMs, clamp(gapMs + lateMs + MARGIN_MS, MARGIN_MS, mostMs));
    this.#newestMs = atMs;
  }
}
