// Decodes the deltas that docs/reference/server-protocol.md describes, as DeltaReader.cs does.
import { storageOf } from '../client/values';
import { concat, fromUtf8, viewOf } from '../interop/bytes';

/** What a section has before its rows. The table's number is above these bits. */
export const [HAS_LAYOUT, HAS_CLOCK, HAS_CELLS] = [1, 2, 4];
export const MORE_MASKS = 0x80;
export const HAS_STEP = 0x10;

/** As in DeltaReader.cs. */
const TAIL_BYTES_MAX = 2 << 20;
/** `RowLayout.ExpansionMax`: the bytes of rows that one byte of a delta can create. */
export const EXPANSION_MAX = 256;
const NO_TAIL = new Uint8Array();

/** By a lane's type: how it is stored, and its range. Type 0 is a velocity, which is not stored. */
const TYPES = [
  undefined,
  ...(['byte', 'ubyte', 'short', 'ushort', 'int', 'uint', 'float', 'double'] as const).map(storageOf),
];

/** Each method throws a `RangeError` at the end of the bytes. */
export class Reader {
  at = 0;
  /** By how much the rows may still grow. */
  creditBytes = 0;
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  byte(): number {
    if (this.at >= this.bytes.length) throw new RangeError('A delta is truncated.');
    return this.bytes[this.at++]!;
  }

  varint(): number {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  }

  signed(): number {
    const bits = this.varint();
    return (bits >>> 1) ^ -(bits & 1);
  }

  /** Call it before rows grow by that much. */
  grow(bytes: number): void {
    if (bytes > 0 && (this.creditBytes -= bytes) < 0) throw new RangeError('A delta is too large.');
  }

  raw(length: number): Uint8Array {
    if (this.at + length > this.bytes.length) throw new RangeError('A delta is truncated.');
    return this.bytes.subarray(this.at, (this.at += length));
  }
}

/** A row as the server knows this client to hold it. */
export interface Held {
  values: number[];
  tail: Uint8Array;
  /** Its FlatBuffer, which {@link Section.build} updates in place; missing while the tail is new. */
  view?: DataView | undefined;
  /** This many of its first lanes may have changed since that was built. */
  staleLanes: number;
  /** For the cache. */
  key?: unknown;
}

/** What the connection has brought of one table. */
export class Section {
  readonly name: string;
  /** The name and the layout, as they have arrived. */
  readonly layout: Uint8Array;
  /** By handle. */
  readonly rows = new Map<number, Held>();
  clockMs = 0;
  cells: number[] | undefined;
  readonly #template: Uint8Array;
  readonly #lanes: { type: (typeof TYPES)[number]; offset: number; step: number }[];
  readonly #smoothCount: number;
  readonly #moving = new Set<Held>();

  /** Reads the layout. */
  constructor(reader: Reader) {
    const start = reader.at;
    this.name = fromUtf8(reader.raw(reader.byte() | (reader.byte() << 8)));
    this.#template = reader.raw(reader.varint()).slice();
    this.#lanes = Array.from({ length: reader.varint() }, () => {
      const [type, offset] = [reader.byte(), reader.varint()];
      const step = type & HAS_STEP ? viewOf(reader.raw(8)).getFloat64(0, true) : 1;
      return { type: TYPES[type & ~HAS_STEP], offset, step };
    });
    this.#smoothCount = reader.varint();
    this.layout = reader.bytes.slice(start, reader.at);
  }

  /** Applies the rest of a section. It reports the removed rows, and returns those to build. */
  read(reader: Reader, parts: number, readRow: typeof readRecord, onRemoved: (row: Held) => void): Held[] {
    const changed: Held[] = [];
    const mark = (row: Held, lanes: number) => {
      if (row.staleLanes === 0) changed.push(row);
      row.staleLanes = lanes;
    };
    if (parts & HAS_CLOCK) this.#advance(reader.varint(), mark);
    if (parts & HAS_CELLS) this.cells = Array.from({ length: 4 }, () => reader.signed());
    for (let left = reader.varint(), handle = 0; left > 0; left--) {
      const row = this.rows.get((handle += reader.signed()))!;
      onRemoved(row);
      this.rows.delete(handle);
      this.#moving.delete(row);
      row.staleLanes = 0;
    }
    const smooth = this.#smoothCount;
    for (let left = reader.varint(), handle = 0; left > 0; left--) {
      let row = this.rows.get((handle += reader.signed()));
      if (!row) {
        reader.grow(this.#template.length + 4 * this.#lanes.length);
        row = { values: this.#lanes.map(() => 0), tail: NO_TAIL, staleLanes: 0, view: undefined, key: undefined };
        this.rows.set(handle, row);
      }
      readRow(reader, row);
      if (row.values.some((value, i) => value && i >= smooth && i < 2 * smooth)) this.#moving.add(row);
      else this.#moving.delete(row);
      mark(row, row.values.length);
    }
    return changed;
  }

  /** Brings a row's FlatBuffer up to date. Returns whether that has changed it. */
  build(row: Held): boolean {
    const { values, tail } = row;
    let isChanged = !row.view;
    row.view ??= viewOf(concat([this.#template, tail]));
    for (let i = 0; i < row.staleLanes; i++) {
      const { type, offset, step } = this.#lanes[i]!;
      if (!type) continue;
      const before: unknown = isChanged || type.get.call(row.view, offset, true);
      // Dead reckoning and rounding can leave a field's range.
      type.set.call(row.view, offset, Math.max(type.min, Math.min(type.max, values[i]! * step)), true);
      isChanged ||= !Object.is(before, type.get.call(row.view, offset, true));
    }
    row.staleLanes = 0;
    return isChanged;
  }

  #advance(clockMs: number, onMoved: (row: Held, lanes: number) => void): void {
    const fromMs = this.clockMs % 1000;
    const toMs = fromMs + clockMs - this.clockMs;
    for (const row of this.#moving) {
      const { values } = row;
      for (let i = 0; i < this.#smoothCount; i++) {
        const velocity = values[this.#smoothCount + i]!;
        values[i] = (values[i]! + Math.trunc((velocity * toMs) / 1000) - Math.trunc((velocity * fromMs) / 1000)) | 0;
      }
      onMoved(row, this.#smoothCount);
    }
    this.clockMs = clockMs;
  }
}

export function readRecord(reader: Reader, row: Held): void {
  const { values } = row;
  for (let first = 0, mask = MORE_MASKS; mask & MORE_MASKS; first += 7) {
    mask = reader.byte();
    for (let bits = mask & ~MORE_MASKS, i = first; bits; bits >>= 1, i++) {
      if (!(bits & 1)) continue;
      if (i < values.length) values[i] = (values[i]! + reader.signed()) | 0;
      else [row.tail, row.view] = [readTail(reader, row.tail), undefined];
    }
  }
}

function readTail(reader: Reader, before: Uint8Array): Uint8Array {
  const length = Math.min(reader.varint(), TAIL_BYTES_MAX);
  reader.grow(length - before.length);
  const tail = new Uint8Array(length);
  tail.set(before.subarray(0, tail.length));
  for (let at = 0, gap; (gap = reader.varint());) {
    const run = reader.raw(reader.varint());
    tail.set(run, (at += gap - 1));
    at += run.length;
  }
  return tail;
}
