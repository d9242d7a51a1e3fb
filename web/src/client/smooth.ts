import type { Row } from './rows';

/** How much longer than the delay a row's versions are kept, in case the clock lags. */
const SLACK_MS = 1000;
/** The time over which a rollback's correction is smoothed. */
const GLIDE_MS = 100;

interface Track {
  /** The row that the page has. Its smoothed fields hold the drawn values. */
  row: Row;
  /** The row of the last frame. */
  drawn?: Row;
  /** The server's values of these fields, oldest first. */
  versions: { atMs: number; values: unknown[] }[];
  /** The error of the drawn values at the last correction. */
  error?: { atMs: number; values: unknown[] } | undefined;
}

/** Interpolates the `[Smooth]` fields of one table, as SmoothRows.cs does for native clients. */
export class Smoother {
  /** Each entry is a field's name, optionally followed by the name of a member of that struct. */
  readonly #fields: readonly (readonly [string, string?])[];
  readonly #tracks = new Map<unknown, Track>();

  constructor(fields: readonly string[]) {
    this.#fields = fields.map((field) => field.split('.') as [string, string?]);
  }

  /**
   * `atMs` is the server time of the new values; with 0, they apply at once. If it is negated, a rollback has corrected
   * the values of that time.
   */
  change(key: unknown, before: Row | undefined, row: Row | undefined, atMs: number, delayMs: number): void {
    const track = this.#tracks.get(key);
    if (!before || !row) return void this.#tracks.delete(key);
    const versions = track?.versions ?? [{ atMs: Math.abs(atMs) - delayMs, values: this.valuesOf(before) }];
    const last = versions.at(-1)!;
    const values = this.valuesOf(row);
    let error = track?.error;
    if (isSame(last.values, values)) {
      if (!track) return;
    } else if (atMs < 0) {
      const correction = difference(last.values, values);
      for (const version of versions) version.values = add(version.values, correction, -1);
      last.values = values;
      error = {
        atMs: -atMs,
        values: error ? add(correction, error.values, remainingFraction(error, -atMs)) : correction,
      };
    } else {
      if (atMs === 0) return void this.#tracks.delete(key);
      // The row is predicted from now on, and no longer drawn in the past.
      if (atMs < last.atMs) {
        error = { atMs, values: difference(this.valuesOf(track!.drawn ?? before), last.values) };
        versions.length = 0;
      }
      // A row that has rested starts to move one delay before its new value.
      if (atMs < last.atMs || last.atMs < atMs - delayMs) versions.push({ atMs: atMs - delayMs, values: last.values });
      if (atMs === last.atMs && versions[1]) versions.pop();
      versions.push({ atMs, values });
      while (versions[1]!.atMs < atMs - delayMs - SLACK_MS) versions.shift();
    }
    if (!track) return void this.#tracks.set(key, { row, versions, error });
    track.row = row;
    track.error = error;
  }

  /** Writes the values at a server time into the rows. */
  draw(timeMs: number): void {
    // It runs for each moving row in each frame, so it allocates nothing for a number.
    this.#tracks.forEach((track, key) => {
      const { row, versions, error } = track;
      track.drawn = row;
      let newest = versions.length - 1;
      while (newest > 0 && versions[newest - 1]!.atMs > timeMs) newest--;
      const to = versions[newest]!;
      const from = newest > 0 && to.atMs > timeMs ? versions[newest - 1]! : to;
      const fraction = (timeMs - from.atMs) / (to.atMs - from.atMs);
      for (let i = 0; i < this.#fields.length; i++) {
        const field = this.#fields[i]!;
        let value =
          from === to ? to.values[i] : add(from.values[i], difference(to.values[i], from.values[i]), fraction);
        if (error) value = add(value, error.values[i], remainingFraction(error, timeMs));
        (field[1] ? (row[field[0]] as Row) : row)[field[1] ?? field[0]] = value;
      }
      if (Math.max(to.atMs, error?.atMs ?? 0) < timeMs - SLACK_MS) this.#tracks.delete(key);
    });
  }

  /** The newest values of a row that is being interpolated, in the order of {@link valuesOf}. */
  newest(key: unknown): unknown[] | undefined {
    return this.#tracks.get(key)?.versions.at(-1)!.values;
  }

  /** A row's smoothed fields. */
  valuesOf(row: Row): unknown[] {
    return this.#fields.map((field) => (field[1] ? (row[field[0]] as Row)[field[1]] : row[field[0]]));
  }
}

/** `base + other * factor`, for numbers, and for arrays and structs of them. */
function add<Value>(base: Value, other: Value, factor: number, ifNotFinite?: number): Value {
  if (typeof base === 'number') {
    const sum = base + (other as number) * factor;
    return (Number.isFinite(sum) ? sum : (ifNotFinite ?? sum)) as Value;
  }
  if (Array.isArray(base))
    return base.map((value, i) => add(value, (other as unknown[])[i], factor, ifNotFinite)) as Value;
  // A difference of rotations takes the shorter arc. Only a quaternion has a `w` and the length 1.
  if (ifNotFinite === 0 && dot(base, other) < 0 && Math.abs(dot(base, base) - 1) < 0.05) base = add(base, base, -2);
  const sum = {} as Value;
  for (const name in base) sum[name] = add(base[name], other[name], factor, ifNotFinite);
  return sum;
}

/** NaN unless both have four components. */
function dot(left: unknown, right: unknown): number {
  const a = left as DOMPoint;
  const b = right as DOMPoint;
  return a.x * b.x + a.y * b.y + a.z * b.z + a.w * b.w;
}

/** No value lies between a number and NaN or infinity, so such a change counts as 0, and is drawn as a jump. */
const difference = <Value>(to: Value, from: Value) => add(to, from, -1, 0);

const remainingFraction = (error: { atMs: number }, timeMs: number) =>
  Math.max(0, Math.min(1, 1 - (timeMs - error.atMs) / GLIDE_MS));

function isSame(left: unknown, right: unknown): boolean {
  if (typeof left === 'number') return left === right || Object.is(left, right);
  if (Array.isArray(left)) return left.every((value, i) => isSame(value, (right as unknown[])[i]));
  for (const name in left as Row) if (!isSame((left as Row)[name], (right as Row)[name])) return false;
  return true;
}
