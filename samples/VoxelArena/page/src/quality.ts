export interface QualityLevel {
  name: 'Lowest' | 'Low' | 'Medium' | 'High';
  /** The maximum number of rendered pixels per CSS pixel. */
  pixelRatioMax: number;
  /** The side length of the sun's shadow map; 0 disables shadows. */
  shadowMap: number;
  viewDistance: number;
  cloudOctaves: number;
}

export const LEVELS: readonly QualityLevel[] = [
  { name: 'Lowest', pixelRatioMax: 0.5, shadowMap: 0, viewDistance: 3, cloudOctaves: 1 },
  { name: 'Low', pixelRatioMax: 0.75, shadowMap: 0, viewDistance: 4, cloudOctaves: 2 },
  { name: 'Medium', pixelRatioMax: 1, shadowMap: 1024, viewDistance: 6, cloudOctaves: 3 },
  { name: 'High', pixelRatioMax: 2, shadowMap: 2048, viewDistance: 8, cloudOctaves: 4 },
];

/** The initial quality level. Software rendering starts with half of the pixels, and never goes above 'Low'. */
export const FIRST = { software: 0, graphics: 2 } as const;
export const SOFTWARE_MAX = 1;

const WINDOW_FRAMES = 90;
const SLOW_MS = 24;
const FAST_MS = 18;
const FAST_WINDOWS = 5;
/** After a level proved too slow it is not tried again for this long. */
const RETRY_MS = 120_000;

/** Chooses the level from the time between frames: down at the first slow window, up after several fast ones. */
export class AutoQuality {
  private readonly frames: number[] = [];
  private fastWindows = 0;
  private readonly blockedUntilMs: number[] = LEVELS.map(() => 0);
  level: number;
  private readonly levelMax: number;

  constructor(level: number, levelMax = LEVELS.length - 1) {
    this.level = Math.min(level, levelMax);
    this.levelMax = levelMax;
  }

  /** Records a frame that took `frameMs`. Returns true when {@link level} changed. */
  frame(frameMs: number, nowMs: number): boolean {
    // A pause (hidden tab, a dialog) says nothing about speed.
    if (frameMs > 1000) return false;
    this.frames.push(frameMs);
    if (this.frames.length < WINDOW_FRAMES) return false;
    const sorted = this.frames.splice(0).sort((a, b) => a - b);
    const typical = sorted[Math.floor(sorted.length * 0.75)]!;
    if (typical > SLOW_MS && this.level > 0) {
      this.blockedUntilMs[this.level] = nowMs + RETRY_MS;
      this.level--;
      this.fastWindows = 0;
      return true;
    }
    this.fastWindows = typical < FAST_MS ? this.fastWindows + 1 : 0;
    if (
      this.fastWindows >= FAST_WINDOWS &&
      this.level < this.levelMax &&
      nowMs >= this.blockedUntilMs[this.level + 1]!
    ) {
      this.level++;
      this.fastWindows = 0;
      return true;
    }
    return false;
  }
}
