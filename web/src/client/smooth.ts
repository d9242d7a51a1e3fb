import type { Row } from './rows';
import type { Table } from './table';
import { CATCHING_UP, CORRECTED, EARLY, IMMEDIATE, TELEPORTED, waits, type Timing } from './timing';
import { objectReader, type Read } from './values';

/** How much longer than the delay a row's versions are kept, in case the clock lags. */
const SLACK_MS = 1000;
/** The time over which a correction is smoothed. */
const GLIDE_MS = 100;
/** A row that changes from interpolation to prediction gains a round trip and the delay in this time. */
const CATCH_UP_MS = 800;

/** A *version* is a server time, followed by all numbers in a row's smoothed fields. */
interface Track {
  /** The server's versions, oldest first. As objects, they would keep the garbage collector busy. */
  versions: number[];
  /** The error of the drawn values at the last correction, as a version, and when it has faded. */
  error: number[] | undefined;
  errorEndMs: number;
}

/** Interpolates the `[Smooth]` fields of one table, as SmoothTracks.cs does for native clients. */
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

  /** Records an insert or an update. `before` is the newest version so far. */
  change(key: unknown, before: Row | undefined, row: Row, timing: Timing, delayMs: number): void {
    const { kind, atMs } = timing;
    this.#readers ??= this.valuesOf(row).map((value) => this.#readerOf(value));
    if (!before && !waits(timing)) this.remove(key);
    if (!before && !waits(timing) && kind !== EARLY) return;
    const values = this.#flatten(row, atMs, this.#values);
    const track = this.#tracks.get(key) ?? {
      versions: before ? this.#flatten(before, atMs - delayMs, []) : [...values],
      error: undefined,
      errorEndMs: 0,
    };
    const last = track.versions.length - values.length;
    let same = 1;
    while (same < values.length && Object.is(values[same], track.versions[last + same])) same++;
    if (before && same === values.length) return;
    if (kind === IMMEDIATE) return this.remove(key);
    this.#tracks.set(key, track);
    if (kind === CORRECTED) return this.#correct(track, atMs, GLIDE_MS);
    // Only a predicted step can be due before the server's newest version.
    const isOvertaking = kind === EARLY && atMs < track.versions[last]!;
    if (isOvertaking || kind === CATCHING_UP) return this.#catchUp(track, atMs);
    if (!before || kind === TELEPORTED) this.#holdUntil(track, atMs);
    else this.#prepareMove(track, atMs, delayMs);
    this.#append(track, Math.max(this.#drawnMs, atMs - delayMs - SLACK_MS));
  }

  /** Forgets a row that is no longer drawn. */
  remove(key: unknown): void {
    this.#tracks.delete(key);
  }

  /** Writes the values at a server time into a table's rows. */
  draw(timeMs: number, table: Table): void {
    this.#drawnMs = timeMs;
    this.#tracks.forEach((track, key) => {
      const row = table.rowOf(key);
      const values = this.#interpolate(track, timeMs, this.#values);
      for (const start of this.#quaternions) normalize(values, start, track.versions);
      for (let i = 0; row && i < this.#fields.length; i++) {
        const field = this.#fields[i]!;
        (field[1] ? (row[field[0]] as Row) : row)[field[1] ?? field[0]] = this.#readers![i]!(values, 0);
      }
      if (Math.max(track.versions.at(-values.length)!, track.errorEndMs) < timeMs - SLACK_MS) this.remove(key);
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

  #interpolate(track: Track, timeMs: number, values: number[]): number[] {
    const { versions } = track;
    const size = values.length;
    let to = versions.length - size;
    while (to > 0 && versions[to - size]! > timeMs) to -= size;
    const from = to > 0 && versions[to]! > timeMs ? to - size : to;
    const fraction = from < to ? (timeMs - versions[from]!) / (versions[to]! - versions[from]!) : 0;
    this.#subtract(versions, to, versions, from, values);
    for (let i = 1; i < size; i++) values[i] = versions[from + i]! + values[i]! * fraction;
    return addError(values, track, timeMs);
  }

  /** Shifts a mispredicted track to the new values, and keeps the difference as its error. */
  #correct(track: Track, atMs: number, glideMs: number): void {
    const [{ versions }, values] = [track, this.#values];
    const last = versions.length - values.length;
    const correction = this.#subtract(versions, last, values, 0, [atMs]);
    for (let i = 1; i < values.length; i++) {
      for (let at = i; at < last; at += values.length) versions[at]! -= correction[i]!;
      versions[last + i] = values[i]!;
    }
    track.error = addError(correction, track, atMs);
    track.errorEndMs = Math.max(track.errorEndMs, atMs + glideMs);
  }

  /** Ends an interpolated track where the prediction begins, since its later versions are never drawn. */
  #catchUp(track: Track, atMs: number): void {
    const { versions } = track;
    const reached = this.#interpolate({ ...track, error: undefined }, atMs, [...this.#values]);
    while (versions.at(-reached.length)! >= atMs) versions.length -= reached.length;
    versions.push(...reached);
    this.#correct(track, atMs, CATCH_UP_MS);
  }

  /** Repeats the newest values at a later time. So a row rests or jumps, and a deleted one keeps its place. */
  #holdUntil({ versions }: Track, atMs: number): void {
    const last = versions.length - this.#values.length;
    if (atMs > versions[last]!) versions.push(atMs, ...versions.slice(last + 1));
  }

  #prepareMove(track: Track, atMs: number, delayMs: number): void {
    const { versions } = track;
    const last = versions.length - this.#values.length;
    if (atMs <= versions[last]! && last > 0) {
      // Of several values with one time, the last counts.
      this.#values[0] = versions[last]!;
      versions.length = last;
    } else {
      // A row that has rested starts to move one delay before its new value.
      this.#holdUntil(track, atMs - delayMs);
    }
  }

  /** Adds the new values. Versions that no frame needs any more make room. */
  #append({ versions }: Track, oldestMs: number): void {
    const values = this.#values;
    const size = values.length;
    values[0] = Math.max(values[0]!, versions.at(-size)!);
    let first = 0;
    while (first + size < versions.length && versions[first + size]! < oldestMs) first += size;
    let end = 0;
    while (first < versions.length) versions[end++] = versions[first++]!;
    for (let i = 0; i < size; i++) versions[end++] = values[i]!;
    if (end < versions.length) versions.length = end;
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
      if (dot(to, at, from, fromAt + start) < 0 && isRotation(to, at))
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

const isRotation = (numbers: number[], at: number) => Math.abs(dot(numbers, at, numbers, at) - 1) < 0.05;

/** Between two rotations, a quaternion is too short, which would shrink a model. One at rest stays as it is. */
function normalize(values: number[], start: number, versions: number[]): void {
  const newest = versions.length - values.length + start;
  const ratio = Math.sqrt(dot(versions, newest, versions, newest) / dot(values, start, values, start));
  if (isRotation(versions, newest) && Number.isFinite(ratio)) for (let i = 0; i < 4; i++) values[start + i]! *= ratio;
}

/** Adds to a version what remains of an error at a time. */
function addError(version: number[], { error, errorEndMs }: Track, timeMs: number): number[] {
  if (!error) return version;
  const fraction = Math.max(0, Math.min(1, (errorEndMs - timeMs) / (errorEndMs - error[0]!)));
  for (let i = 1; i < version.length; i++) version[i]! += error[i]! * fraction;
  return version;
}
