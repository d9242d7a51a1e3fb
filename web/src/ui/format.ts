/** The maximum number of values shown for one report. */
export const VALUES_MAX = 200;

/** Flattens any JSON into labelled values: `{ shop: { itemsSold: 3 } }` gives `['Shop › items sold', '3']`. */
export function labelledValues(report: unknown): [label: string, value: string][] {
  const values: [string, string][] = [];
  const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
  const add = (path: string[], value: unknown): void => {
    if (values.length === VALUES_MAX) return;
    if (!isObject(value) || (Array.isArray(value) && !value.some(isObject)))
      values.push([formatLabel(path.join(' › ') || 'value'), formatValue(value)]);
    else if (Array.isArray(value)) value.forEach((entry, i) => add([...path, String(i + 1)], entry));
    else for (const [key, entry] of Object.entries(value)) add([...path, key], entry);
  };
  add([], report);
  return values;
}

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatValue).join('; ') || '–';
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return typeof value === 'number' ? value.toLocaleString('en') : String(value ?? '–');
}

/** Turns `itemsSold` or `guest-book` into words. */
export function formatLabel(name: string): string {
  const words = name.replace(/(?<=[a-z\d])[A-Z]/g, (first) => ` ${first.toLowerCase()}`).replace(/[-_]/g, ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let value = bytes;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

export function formatCount(count: number): string {
  return count >= 10_000_000 ? `${(count / 1e6).toFixed(1)} M` : Math.round(count).toLocaleString('en');
}

export function formatDuration(seconds: number): string {
  const s = Math.floor(seconds);
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min`;
  if (s >= 2 * 86_400) return `${Math.floor(s / 86_400)} days`;
  return `${Math.floor(s / 3600)} h ${Math.floor((s % 3600) / 60)} min`;
}

export function formatMs(ms: number | null): string {
  return ms === null ? '–' : `${ms === 0 || ms >= 10 ? Math.round(ms) : ms >= 1 ? ms.toFixed(1) : ms.toFixed(2)} ms`;
}

/** A share of 0 to 1, as a percentage. */
export function formatShare(share: number): string {
  const percent = share * 100;
  return `${percent === 0 || percent >= 99.95 ? Math.round(percent) : percent.toFixed(1)} %`;
}

/** Formats credits with a precision that suits their size: millionths for a task, whole credits for an hour. */
export function formatCredits(credits: number): string {
  const size = Math.abs(credits);
  return size === 0 ? '0' : size >= 100 ? formatCount(credits) : credits.toPrecision(3).replace(/\.?0+$/, '');
}

/** A peer's display name, or else the start of its id. */
export function formatPeer(peer: string, name: string): string {
  return name || peer.slice(0, 8);
}
