/** The user's settings on `/lend`. */
export interface LendSettings {
  cores: number;
  /** The share of each core's time, 0.1 to 1. */
  share: number;
  pauseOnBattery: boolean;
  pauseHidden: boolean;
  pauseInUse: boolean;
}

const KEY = 'egregore.lend';

function defaults(coresMax: number): LendSettings {
  return {
    cores: Math.max(1, Math.floor(coresMax / 2)),
    share: 0.75,
    pauseOnBattery: true,
    pauseHidden: false,
    pauseInUse: false,
  };
}

/** The stored settings, with defaults for missing or invalid ones. */
export function loadSettings(coresMax: number): LendSettings {
  const settings = defaults(coresMax);
  try {
    const stored = JSON.parse(localStorage.getItem(KEY) ?? '{}') as Partial<LendSettings>;
    for (const name of ['pauseOnBattery', 'pauseHidden', 'pauseInUse'] as const)
      if (typeof stored[name] === 'boolean') settings[name] = stored[name];
    if (typeof stored.cores === 'number' && Number.isInteger(stored.cores))
      settings.cores = Math.min(coresMax, Math.max(1, stored.cores));
    if (typeof stored.share === 'number' && stored.share >= 0.1 && stored.share <= 1) settings.share = stored.share;
  } catch {
    // Storage is unavailable or damaged.
  }
  return settings;
}

export function saveSettings(settings: LendSettings): void {
  try {
    localStorage.setItem(KEY, JSON.stringify(settings));
  } catch {
    // Without storage, the settings last for this visit.
  }
}
