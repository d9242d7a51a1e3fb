import type { Throttle } from './background.messages';

/** A machine of the console's demonstration. */
export interface Machine {
  name: string;
  fuelPerMs: number;
}

/**
 * The speeds are fixed, and well below a real core's, so that the demonstration is the same on any computer. A blast
 * fills a third of these machines, and fits into the other three if the first one pauses.
 */
export const MACHINES: readonly Machine[] = [
  { name: 'High-end PC', fuelPerMs: 1_000_000 },
  { name: 'Mid-range PC', fuelPerMs: 700_000 },
  { name: 'Laptop', fuelPerMs: 450_000 },
  { name: 'Old PC', fuelPerMs: 200_000 },
];

/** Tasks and other load together stay below this share of a machine's time. */
export const LOAD_MAX = 0.9;
const SHARE_MIN = 0.1;
const WINDOW_MS = 2_000;

/** A helper gets the time that its machine's other load leaves, and pauses if that is next to nothing. */
export function throttleOf({ fuelPerMs }: Machine, otherLoad: number): Throttle {
  const left = Math.round(100 * (LOAD_MAX - otherLoad)) / 100;
  return { share: Math.max(SHARE_MIN, left), isSteady: true, fuelPerMs, isPaused: left < SHARE_MIN };
}

/** The growth of a total over the last two seconds. */
export class RateMeter {
  perSecond = 0;
  private readonly points: { total: number; atMs: number }[] = [];

  add(total: number, atMs: number): void {
    const { points } = this;
    points.push({ total, atMs });
    while (points.length > 2 && atMs - points[1]!.atMs >= WINDOW_MS) points.shift();
    const oldest = points[0]!;
    this.perSecond = atMs > oldest.atMs ? (Math.max(0, total - oldest.total) * 1_000) / (atMs - oldest.atMs) : 0;
  }
}
