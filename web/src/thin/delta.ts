// Decodes the deltas that docs/reference/server-protocol.md describes, as DeltaReader.cs does.
import { storageOf } from '../client/values';
import { concat, fromUtf8, viewOf } from '../interop/bytes';

/** What a section has before its rows. The table's number is above these bits. */
export const HAS_LAYOUT = 1;
export const HAS_CLOCK = 2;
export const HAS_CELLS = 4;
export const HAS_TIMELINE = 8;
/** The numbers of one window of cells. */
export const WINDOW_EDGES = 4;
export const PART_BITS = 4;
/** Before a last version: the client never got the row. A higher number is a handle, plus 2. */
const BRIEF_ROW = 1;
export const MORE_MASKS = 0x80;
export const HAS_STEP = 0x10;

/** As in DeltaReader.cs. */
const TAIL_BYTES_MAX = 2 << 20;
/** `RowLayout.ExpansionMax`: the bytes of rows that one byte of a delta can create. */
export const EXPANSION_MAX = 256;
const NO_TAIL = new Uint8Array();

/** By a lane's type: how it is stored, and its range. Type 0 is not stored, and 9 is a rotation. */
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
  /** Whether the player's own call has written or deleted it in this delta. */
  isOwn: boolean;
  /** For the cache. */
  key?: unknown;
}

/** What a section reports besides the rows to build. */
export interface SectionListener {
  removed(row: Held): void;
  /** How a deleted row was last committed. `held` is missing if no earlier delta had it. */
  ended(last: Held, held: Held | undefined): void;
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
  read(reader: Reader, parts: number, readRow: typeof readRecord, listener: SectionListener): Held[] {
    const changed: Held[] = [];
    const mark = (row: Held, lanes: number) => {
      if (row.staleLanes === 0) changed.push(row);
      row.staleLanes = lanes;
      row.isOwn = false;
    };
    if (parts & HAS_CLOCK) this.#advance(reader.varint(), mark);
    if (parts & HAS_CELLS) this.cells = readCells(reader);
    const own = parts & HAS_TIMELINE ? this.#readTimeline(reader, readRow, listener) : undefined;
    for (let left = reader.varint(), handle = 0; left > 0; left--) {
      const row = this.rows.get((handle += reader.signed()))!;
      row.isOwn = !!own?.has(2 * handle + 1);
      listener.removed(row);
      this.rows.delete(handle);
      this.#moving.delete(row);
      row.staleLanes = 0;
    }
    const smooth = this.#smoothCount;
    for (let left = reader.varint(), handle = 0; left > 0; left--) {
      let row = this.rows.get((handle += reader.signed()));
      if (!row) this.rows.set(handle, (row = this.#newRow(reader)));
      readRow(reader, row);
      if (row.values.some((value, i) => value && i >= smooth && i < 2 * smooth)) this.#moving.add(row);
      else this.#moving.delete(row);
      mark(row, row.values.length);
      row.isOwn = !!own?.has(2 * handle);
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
      // The form of a rotation, whose parts are the four lanes before it; see SmallestThree.cs.
      for (let k = 0; !type && step < 1 && k < 4; k++) {
        const before = row.view.getInt32(offset + 4 * k, true);
        if (values[i]) row.view.setFloat32(offset + 4 * k, partOf(values, i, k, step), true);
        else row.view.setInt32(offset + 4 * k, values[i - 4 + k]!, true);
        isChanged ||= before !== row.view.getInt32(offset + 4 * k, true);
      }
      if (!type) continue;
      const before: unknown = isChanged || type.get.call(row.view, offset, true);
      // Dead reckoning and rounding can leave a field's range.
      type.set.call(row.view, offset, Math.max(type.min, Math.min(type.max, values[i]! * step)), true);
      isChanged ||= !Object.is(before, type.get.call(row.view, offset, true));
    }
    row.staleLanes = 0;
    return isChanged;
  }

  #newRow(reader: Reader): Held {
    reader.grow(this.#template.length + 4 * this.#lanes.length);
    const values = this.#lanes.map(() => 0);
    return { values, tail: NO_TAIL, staleLanes: 0, view: undefined, isOwn: false, key: undefined };
  }

  /** Reports the last versions of deleted rows, and returns the marks of the player's own rows. */
  #readTimeline(reader: Reader, readRow: typeof readRecord, listener: SectionListener): Set<number> {
    const own = new Set<number>();
    for (let left = reader.varint(); left > 0; left--) own.add(reader.varint());
    // Each copy is decoded, so a few bytes must not stand for a large row again and again.
    const ended = new Set<number>();
    for (let name; (name = reader.varint());) {
      const held = this.rows.get(name - BRIEF_ROW - 1);
      if (name !== BRIEF_ROW && (!held || ended.has(name))) throw new RangeError('A delta is too large.');
      ended.add(name);
      const last = held ? { ...held, values: [...held.values], view: undefined } : this.#newRow(reader);
      readRow(reader, last);
      last.staleLanes = last.values.length;
      this.build(last);
      if (!own.has(2 * (name - BRIEF_ROW) - 1)) listener.ended(last, held);
    }
    return own;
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

/** Part `k` of a rounded rotation, whose form is in lane `i`. */
function partOf(values: number[], i: number, k: number, step: number): number {
  if (k !== (values[i]! & 3)) return values[i - 4 + k]! * step;
  let rest = 1;
  for (let k = 0; k < 4; k++) rest -= (values[i - 4 + k]! * step) ** 2;
  return Math.sqrt(Math.max(0, rest)) * (values[i]! >> 2);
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

/** The edges of all windows, one window for each seat. A count beyond the end of the delta makes the reader throw. */
function readCells(reader: Reader): number[] {
  const edges: number[] = [];
  for (let left = WINDOW_EDGES * reader.varint(); left > 0; left--) edges.push(reader.signed());
  return edges;
}
