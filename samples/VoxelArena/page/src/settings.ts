import { LEVELS, type QualityLevel } from './quality';

export interface Settings {
  /** A multiplier for how far mouse movement turns the view; 1 is the default. */
  sensitivity: number;
  /** In chunks; 0 uses the quality level's distance. */
  viewDistance: number;
  quality: 'auto' | QualityLevel['name'];
  /** Whether helpers build chunks and trace the distant view; `auto`: at low quality. */
  drawingHelp: 'auto' | 'on' | 'off';
  invertY: boolean;
  name: string;
  /** From 0 to 1. */
  volume: number;
  isMuted: boolean;
}

const KEY = 'egregore.settings';
/** The maximum length of a name, counted as `maxlength` and the server do (PlayerName.LengthMax). */
export const NAME_LENGTH_MAX = 32;

export const DEFAULTS: Readonly<Settings> = {
  sensitivity: 1,
  viewDistance: 0,
  quality: 'auto',
  drawingHelp: 'auto',
  invertY: false,
  name: '',
  volume: 0.7,
  isMuted: false,
};

/** Parses the stored settings. Missing and out-of-range values get their defaults. */
export function parseSettings(text: string | null): Settings {
  let stored: Partial<Record<keyof Settings, unknown>> = {};
  try {
    stored = (JSON.parse(text ?? '{}') as typeof stored | null) ?? {};
  } catch {
    // The stored text is damaged, so use the defaults.
  }
  const number = (value: unknown, min: number, max: number, otherwise: number) =>
    typeof value === 'number' && value >= min && value <= max ? value : otherwise;
  return {
    sensitivity: number(stored.sensitivity, 0.1, 4, DEFAULTS.sensitivity),
    viewDistance: Math.round(number(stored.viewDistance, 0, 12, DEFAULTS.viewDistance)),
    quality: LEVELS.find((level) => level.name === stored.quality)?.name ?? 'auto',
    drawingHelp: parseDrawingHelp(stored.drawingHelp),
    invertY: stored.invertY === true,
    name: typeof stored.name === 'string' ? cutName(stored.name) : '',
    volume: number(stored.volume, 0, 1, DEFAULTS.volume),
    isMuted: stored.isMuted === true,
  };
}

export function parseDrawingHelp(value: unknown): Settings['drawingHelp'] {
  return value === 'on' || value === 'off' ? value : 'auto';
}

/** Truncates a name to the server's limit, without splitting a character. */
export function cutName(name: string): string {
  return name.slice(0, NAME_LENGTH_MAX).replace(/[\uD800-\uDBFF]$/, '');
}

export function loadSettings(): Settings {
  try {
    return parseSettings(localStorage.getItem(KEY));
  } catch {
    return { ...DEFAULTS };
  }
}

export function saveSettings(settings: Settings): void {
  try {
    localStorage.setItem(KEY, JSON.stringify(settings));
  } catch {
    // Storage is unavailable, so the settings last only for this visit.
  }
}

/**
 * The view distance with help, in chunks, or 0 for no help. By default, a device gets help at the two lowest levels,
 * and then has the view distance of the highest level.
 */
export function helpedDistance(level: QualityLevel, settings: Pick<Settings, 'drawingHelp' | 'viewDistance'>): number {
  const isWeak = level.name === 'Lowest' || level.name === 'Low';
  const isWanted = settings.drawingHelp === 'auto' ? isWeak : settings.drawingHelp === 'on';
  return isWanted ? settings.viewDistance || LEVELS.at(-1)!.viewDistance : 0;
}
