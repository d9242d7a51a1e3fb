import type { Throttle } from './background';

/** A machine of the dashboard's demonstration. Its speed is a share of one real core's. */
export interface Machine {
  name: string;
  speed: number;
}

/** Together they use about one real core, so that they do not slow each other down. */
export const MACHINES: readonly Machine[] = [
  { name: 'High-end PC', speed: 0.5 },
  { name: 'Mid-range PC', speed: 0.3 },
  { name: 'Laptop', speed: 0.2 },
  { name: 'Old PC', speed: 0.1 },
];

/** Tasks and other load together stay below this share of a machine's time. */
export const LOAD_MAX = 0.9;
const SHARE_MIN = 0.1;
const WINDOW_MS = 2_000;

/** A helper gets the time that its machine's other load leaves, and pauses if that is next to nothing. */
export function throttleOf({ speed }: Machine, otherLoad: number): Throttle {
  const left = Math.round(100 * (LOAD_MAX - otherLoad)) / 100;
  return { share: Math.max(SHARE_MIN, left), speed, isPaused: left < SHARE_MIN };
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
