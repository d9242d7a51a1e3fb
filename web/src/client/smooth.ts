import type { Row } from './rows';

/** How much longer than the delay a row's versions are kept, in case the clock lags. */
const SLACK_MS = 1000;

interface Track {
  /** The row that the page has. Its smoothed fields hold the drawn values. */
  row: Row;
  /** The server's values of these fields, oldest first. */
  versions: { atMs: number; values: unknown[] }[];
}

/** Interpolates the `[Smooth]` fields of one table, as SmoothRows.cs does for native clients. */
export class Smoother {
  /** Each is a field's name, or a struct's and one of its parts', as for the pose of a rigid body. */
  readonly #fields: readonly (readonly [string, string?])[];
  readonly #tracks = new Map<unknown, Track>();

  constructor(fields: readonly string[]) {
    this.#fields = fields.map((field) => field.split('.') as [string, string?]);
  }

  /** `atMs` is the server time of the new values; with 0, they apply at once. */
  change(key: unknown, before: Row | undefined, row: Row | undefined, atMs: number, delayMs: number): void {
    const track = this.#tracks.get(key);
    this.#tracks.delete(key);
    if (!before || !row) return;
    const versions = track?.versions ?? [{ atMs: atMs - delayMs, values: this.#valuesOf(before) }];
    const [last, values] = [versions.at(-1)!, this.#valuesOf(row)];
    if (isSame(last.values, values)) {
      if (!track) return;
    } else {
      if (atMs === 0) return;
      // A row that has rested starts to move one delay before its new value.
      if (last.atMs < atMs - delayMs) versions.push({ atMs: atMs - delayMs, values: last.values });
      versions.push({ atMs: Math.max(atMs, last.atMs), values });
      while (versions[1]!.atMs < atMs - delayMs - SLACK_MS) versions.shift();
    }
    this.#tracks.set(key, { row, versions });
  }

  /** Writes the values at a server time into the rows. */
  draw(timeMs: number): void {
    for (const [key, { row, versions }] of this.#tracks) {
      const next = versions.findIndex(({ atMs }) => atMs > timeMs);
      const to = versions.at(next)!;
      const from = next > 0 ? versions[next - 1]! : to;
      const fraction = (timeMs - from.atMs) / (to.atMs - from.atMs);
      this.#fields.forEach(([field, part], i) => {
        const holder = part ? (row[field] as Row) : row;
        holder[part ?? field] = from === to ? to.values[i] : blend(from.values[i], to.values[i], fraction);
      });
      if (to.atMs < timeMs - SLACK_MS) this.#tracks.delete(key);
    }
  }

  #valuesOf(row: Row): unknown[] {
    return this.#fields.map(([field, part]) => (part ? (row[field] as Row)[part] : row[field]));
  }
}

function blend(from: unknown, to: unknown, fraction: number): unknown {
  if (typeof from === 'number') return from + ((to as number) - from) * fraction;
  const mixed: Row = {};
  for (const name in from as Row) mixed[name] = blend((from as Row)[name], (to as Row)[name], fraction);
  return mixed;
}

function isSame(left: unknown, right: unknown): boolean {
  if (typeof left === 'number') return left === right;
  return Object.entries(left as Row).every(([name, value]) => isSame(value, (right as Row)[name]));
}
