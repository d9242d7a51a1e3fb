import type { Row } from './rows';
import { objectReader, type Read } from './values';

/** How much longer than the delay a row's versions are kept, in case the clock lags. */
const SLACK_MS = 1000;
/** The time over which a rollback's correction is smoothed. */
const GLIDE_MS = 100;

/** A *version* is a server time, followed by all numbers in a row's smoothed fields. */
interface Track {
  /** The row that the page has. Its smoothed fields hold the drawn values. */
  row: Row;
  /** The row of the last frame. */
  drawn: Row;
  /** The server's versions, oldest first. As objects, they would keep the garbage collector busy. */
  versions: number[];
  /** The error of the drawn values at the last correction, as a version. */
  error: number[] | undefined;
}

/** Interpolates the `[Smooth]` fields of one table, as SmoothRows.cs does for native clients. */
export class Smoother {
  /** Each entry is a field's name, optionally followed by the name of a member of that struct. */
  readonly #fields: readonly (readonly [string, string?])[];
  readonly #tracks = new Map<unknown, Track>();
  /** These read the fields from a version. The first row that changes shows their shapes. */
  #readers: Read<number[]>[] | undefined;
  /** Where in a version the structs with a `w` begin. */
  readonly #quaternions: number[] = [];
  /** Scratch space for one version. */
  readonly #values = [0];
  #drawnMs = 0;

  constructor(fields: readonly string[]) {
    this.#fields = fields.map((field) => field.split('.') as [string, string?]);
  }

  /**
   * `atMs` is the server time of the new values; with 0, they apply at once. If it is negated, a rollback has corrected
   * the values of that time.
   */
  change(key: unknown, before: Row | undefined, row: Row | undefined, atMs: number, delayMs: number): void {
    if (!before || !row) return void this.#tracks.delete(key);
    this.#readers ??= this.valuesOf(row).map((value) => this.#readerOf(value));
    let track = this.#tracks.get(key);
    const versions = track?.versions ?? this.#flatten(before, Math.abs(atMs) - delayMs, []);
    const values = this.#flatten(row, Math.abs(atMs), this.#values);
    const size = values.length;
    const last = versions.length - size;
    const lastMs = versions[last]!;
    if (track) track.row = row;
    let same = 1;
    while (same < size && Object.is(values[same], versions[last + same])) same++;
    if (same === size) return;
    if (atMs === 0) return void this.#tracks.delete(key);
    if (!track) this.#tracks.set(key, (track = { row, drawn: before, versions, error: undefined }));
    if (atMs < 0) {
      const correction = this.#subtract(versions, last, values, 0, [-atMs]);
      for (let i = 1; i < size; i++) {
        for (let at = i; at < last; at += size) versions[at]! -= correction[i]!;
        versions[last + i] = values[i]!;
      }
      track.error = addError(correction, track.error, -atMs);
      return;
    }
    // A row that has rested starts to move one delay before its new value.
    if (atMs < lastMs || lastMs < atMs - delayMs) versions.push(atMs - delayMs, ...versions.slice(last + 1));
    // The row is predicted from now on, and no longer drawn in the past.
    if (atMs < lastMs) {
      versions.splice(0, last + size);
      track.error = this.#subtract(this.#flatten(track.drawn, 0, []), 0, versions, 0, [atMs]);
    }
    if (atMs === lastMs && last > 0) versions.length = last;
    // Versions that no frame needs any more make room.
    const oldestMs = Math.max(this.#drawnMs, atMs - delayMs - SLACK_MS);
    let first = 0;
    while (first + size < versions.length && versions[first + size]! < oldestMs) first += size;
    let end = 0;
    while (first < versions.length) versions[end++] = versions[first++]!;
    for (let i = 0; i < size; i++) versions[end++] = values[i]!;
    if (end < versions.length) versions.length = end;
  }

  /** Writes the values at a server time into the rows. */
  draw(timeMs: number): void {
    this.#drawnMs = timeMs;
    const values = this.#values;
    const size = values.length;
    this.#tracks.forEach((track, key) => {
      const { row, versions, error } = track;
      track.drawn = row;
      let to = versions.length - size;
      while (to > 0 && versions[to - size]! > timeMs) to -= size;
      const from = to > 0 && versions[to]! > timeMs ? to - size : to;
      const fraction = from < to ? (timeMs - versions[from]!) / (versions[to]! - versions[from]!) : 0;
      this.#subtract(versions, to, versions, from, values);
      for (let i = 1; i < size; i++) values[i] = versions[from + i]! + values[i]! * fraction;
      addError(values, error, timeMs);
      for (let i = 0; i < this.#fields.length; i++) {
        const field = this.#fields[i]!;
        (field[1] ? (row[field[0]] as Row) : row)[field[1] ?? field[0]] = this.#readers![i]!(values, 0);
      }
      if (Math.max(versions[to]!, error?.[0] ?? 0) < timeMs - SLACK_MS) this.#tracks.delete(key);
    });
  }

  /** The newest values of a row that is being interpolated, in the order of {@link valuesOf}. */
  newest(key: unknown): unknown[] | undefined {
    const versions = this.#tracks.get(key)?.versions;
    return versions && this.#readers!.map((read) => read(versions, versions.length - this.#values.length));
  }

  /** A row's smoothed fields. */
  valuesOf(row: Row): unknown[] {
    return this.#fields.map((field) => (field[1] ? (row[field[0]] as Row)[field[1]] : row[field[0]]));
  }

  /** Gives a value's numbers their places in a version. */
  #readerOf(value: unknown): Read<number[]> {
    const offset = this.#values.length;
    if (typeof value === 'number') {
      this.#values.push(0);
      return (versions, at) => versions[at + offset];
    }
    const names = Object.keys(value as Row);
    if (`${[...names].sort()}` === 'w,x,y,z') this.#quaternions.push(offset);
    return objectReader(
      names,
      names.map((name) => this.#readerOf((value as Row)[name])),
    );
  }

  #flatten(row: Row, atMs: number, version: number[]): number[] {
    version[0] = atMs;
    let at = 1;
    for (const value of this.valuesOf(row)) at = flatten(value, version, at);
    return version;
  }

  /** Writes the difference of two versions, except for their times, into a third. */
  #subtract(to: number[], toAt: number, from: number[], fromAt: number, difference: number[]): number[] {
    for (let i = 1; i < this.#values.length; i++) {
      // No value lies between a number and NaN or infinity, so such a change counts as 0, and is drawn as a jump.
      const value = to[toAt + i]! - from[fromAt + i]!;
      difference[i] = Number.isFinite(value) ? value : 0;
    }
    // A difference of rotations takes the shorter arc. Only a quaternion has a `w` and the length 1.
    for (const start of this.#quaternions) {
      const at = toAt + start;
      if (dot(to, at, from, fromAt + start) < 0 && Math.abs(dot(to, at, to, at) - 1) < 0.05)
        for (let i = 0; i < 4; i++) difference[start + i]! -= 2 * to[at + i]!;
    }
    return difference;
  }
}

/** Writes a number, or those of a struct. Returns the next position. */
function flatten(value: unknown, version: number[], at: number): number {
  if (typeof value === 'number') version[at++] = value;
  else for (const name in value as Row) at = flatten((value as Row)[name], version, at);
  return at;
}

function dot(left: number[], leftAt: number, right: number[], rightAt: number): number {
  let sum = 0;
  for (let i = 0; i < 4; i++) sum += left[leftAt + i]! * right[rightAt + i]!;
  return sum;
}

/** Adds to a version what remains of an error at a time. */
function addError(version: number[], error: number[] | undefined, timeMs: number): number[] {
  if (!error) return version;
  const fraction = Math.max(0, Math.min(1, 1 - (timeMs - error[0]!) / GLIDE_MS));
  for (let i = 1; i < version.length; i++) version[i]! += error[i]! * fraction;
  return version;
}
