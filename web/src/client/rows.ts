import { fromUtf8, toUtf8, viewOf } from '../interop/bytes';
import { camelCase, type Field, type FieldType, type NestedTable } from './description';
import { fixedValue, mismatch, objectOf } from './values';

/** A row, or the arguments of a reducer: values by their camelCase names. */
export type Row = Record<string, unknown>;

/** The codecs of the nested tables within one root. */
type Nested = Map<unknown, Codec>;

/** As in FlatVerifier.cs. */
const DEPTH_MAX = 64;
/** A table has at least the offset of its vtable, and one that leads to it. */
const TABLE_BYTES = 8;

/**
 * How many more bytes the current read may visit. Offsets can share their target, so without it a few bytes could
 * decode into any number of objects.
 */
let budget = 0;
let depth = 0;

/**
 * Reads and writes FlatBuffers tables of one kind by their description: rows, arguments and messages. The flatbuffers
 * library would add a tenth to every page's download.
 */
export class RowFormat {
  /** The fields' names, in the order of their declaration. */
  readonly names: readonly string[];
  readonly #fields: readonly (Codec & { name: string; slot: number })[];
  readonly #vtableBytes: number;

  constructor(fields: readonly Field[], nested: Nested = new Map()) {
    this.#fields = fields.map((field) => {
      const codec = codecOf(field.type, nested);
      return { ...codec, name: camelCase(field.name), slot: 4 + 2 * field.id, empty: defaultOf(field, codec.empty) };
    });
    this.names = this.#fields.map(({ name }) => name);
    this.#vtableBytes = Math.max(4, ...this.#fields.map(({ slot }) => slot + 2));
  }

  /** Throws a `RangeError` for an offset out of bounds, and for values that overlap or nest too deeply. */
  read(bytes: Uint8Array): Row {
    return this.readView(viewOf(bytes));
  }

  readView(view: DataView, at = 0): Row {
    budget = 2 * view.byteLength;
    depth = 0;
    return this.readTable(view, at + view.getUint32(at, true));
  }

  /**
   * Writes the values in the order of {@link names}. Throws a `TypeError` if one does not fit its field. With
   * `hasDefaults`, a field without a value gets its default.
   */
  write(values: readonly unknown[], hasDefaults = false): Uint8Array {
    const out = new Output();
    out.link(out.add(4, 4), this.writeTable(out, values, hasDefaults));
    return out.bytes.subarray(0, out.length);
  }

  valuesOf(row: Row): unknown[] {
    return this.names.map((name) => row[name]);
  }

  readTable(view: DataView, table: number): Row {
    if ((budget -= TABLE_BYTES) < 0 || ++depth > DEPTH_MAX) throw tooLarge();
    const vtable = table - view.getInt32(table, true);
    const row: Row = {};
    for (const { name, slot, empty, read } of this.#fields) {
      const offset = slot < view.getUint16(vtable, true) && view.getUint16(vtable + slot, true);
      row[name] = offset ? read(view, table + offset) : empty;
    }
    depth--;
    return row;
  }

  /** Appends the vtable, the table, and then its texts and lists. Returns the table's position. */
  writeTable(out: Output, values: readonly unknown[], hasDefaults: boolean, path = ''): number {
    const [vtable, table] = [out.add(this.#vtableBytes, 2), out.add(4, 4)];
    const offsets = this.#fields.map(({ empty, size, align }, i) => {
      const isOmitted = (empty === null && (values[i] ?? null) === null) || (hasDefaults && values[i] === undefined);
      return isOmitted ? 0 : out.add(size, align);
    });
    out.view.setUint16(vtable, this.#vtableBytes, true);
    out.view.setUint16(vtable + 2, out.length - table, true);
    out.view.setInt32(table, table - vtable, true);
    this.#fields.forEach(({ name, slot, write }, i) => {
      if (!offsets[i]) return;
      out.view.setUint16(vtable + slot, offsets[i] - table, true);
      write(out, offsets[i], values[i], path + name);
    });
    return table;
  }
}

/** A buffer that grows at its end. */
class Output {
  bytes = new Uint8Array(256);
  view = viewOf(this.bytes);
  length = 0;

  /** Appends aligned zeros, with room for `before` more bytes in front of them. Returns their position. */
  add(size: number, align: number, before = 0): number {
    const at = Math.ceil((this.length + before) / align) * align;
    this.length = at + size;
    if (this.length > this.bytes.length) {
      const larger = new Uint8Array(2 * this.length);
      larger.set(this.bytes);
      this.view = viewOf((this.bytes = larger));
    }
    return at;
  }

  /** Appends a vector of zeros. Returns the position of its length, which the items follow. */
  addVector(count: number, size: number, align: number): number {
    const at = this.add(count * size, Math.max(4, align), 4) - 4;
    this.view.setUint32(at, count, true);
    return at;
  }

  link(from: number, to: number): void {
    this.view.setUint32(from, to - from, true);
  }
}

/** A value in a table or a vector. `fieldName` names it in errors. */
interface Codec {
  size: number;
  align: number;
  empty: unknown;
  read(view: DataView, at: number): unknown;
  write(out: Output, at: number, value: unknown, fieldName: string): void;
}

function codecOf(type: FieldType, nested: Nested): Codec {
  if (type === 'string') return indirect('', (view, at) => fromUtf8(readBytes(view, at)), appendText);
  if (typeof type === 'object' && 'vector' in type)
    return type.vector === 'ubyte' ? indirect(new Uint8Array(), readBytes, appendBytes) : listOf(type.vector, nested);
  if (typeof type === 'object' && 'table' in type) return nested.get(type.id ?? type) ?? tableOf(type, nested);
  const value = fixedValue(type);
  return { ...value, write: (out, at, input, fieldName) => value.write(out.view, at, input, fieldName) };
}

/** A value that is stored behind an offset. `append` returns its position. */
function indirect(
  empty: unknown,
  read: Codec['read'],
  append: (out: Output, value: unknown, fieldName: string) => number,
): Codec {
  return {
    size: 4,
    align: 4,
    empty,
    read: (view, at) => read(view, at + view.getUint32(at, true)),
    write: (out, at, value, fieldName) => out.link(at, append(out, value, fieldName)),
  };
}

function tableOf(type: NestedTable, nested: Nested): Codec {
  const { form, table } = type;
  const codec = indirect(
    // A game's table is required, unless its field defaults to null.
    form ? undefined : null,
    (view, at) => {
      const row = format.readTable(view, at);
      if (!form || form === 'record') return row;
      const values = Object.values(row);
      if (form !== 'union') return form === 'entry' ? values : values[0];
      const index = values.findIndex((value) => value);
      return { $type: table[index]!.name, ...(values[index] as Row) };
    },
    (out, input, fieldName) => {
      let values = form === 'entry' ? (input as unknown[]) : [input];
      if (form === 'union') {
        const names = table.map(({ name }) => name);
        const name = (input as { $type: string })?.$type;
        if (!names.includes(name)) throw mismatch(`${fieldName}.$type`, `one of ${names.join(', ')}`, name);
        values = names.map((one) => (one === name ? input : null));
      } else if (!form || form === 'record') {
        values = format.valuesOf(objectOf(input, format.names, fieldName));
      }
      return format.writeTable(out, values, !form, `${fieldName}.`);
    },
  );
  nested.set(type.id ?? type, codec);
  const format: RowFormat = new RowFormat(table, nested);
  return codec;
}

function listOf(item: FieldType, nested: Nested): Codec {
  const { size, align, read, write } = codecOf(item, nested);
  const { form } = item as NestedTable;
  const Keyed = (form === 'entry' ? Map : form === 'item' && Set) as SetConstructor | false;
  const collect = (items: unknown[]) => (Keyed ? new Keyed(items) : items);
  return indirect(
    collect([]),
    (view, at) => collect(Array.from({ length: lengthAt(view, at, size) }, (_, i) => read(view, at + 4 + i * size))),
    (out, input, fieldName) => {
      if (!(Keyed ? input instanceof Keyed : Array.isArray(input)))
        throw mismatch(fieldName, Keyed ? `a ${Keyed.name}` : 'an array', input);
      const items = [...(input as unknown[])];
      const at = out.addVector(items.length, size, align);
      items.forEach((value, i) => write(out, at + 4 + i * size, value, `${fieldName}[${i}]`));
      return at;
    },
  );
}

/** Returns a copy, so that the result does not keep the whole message alive. */
function readBytes(view: DataView, at: number): Uint8Array {
  return new Uint8Array(view.buffer, view.byteOffset + at + 4, lengthAt(view, at, 1)).slice();
}

function lengthAt(view: DataView, at: number, size: number): number {
  const length = view.getUint32(at, true);
  if (at + 4 + length > view.byteLength || (budget -= length * size) < 0) throw tooLarge();
  return length;
}

const tooLarge = () => new RangeError('A value is too large.');

function appendBytes(out: Output, input: unknown, fieldName: string): number {
  if (!(input instanceof Uint8Array)) throw mismatch(fieldName, 'a Uint8Array', input);
  const at = out.addVector(input.length, 1, 1);
  out.bytes.set(input, at + 4);
  return at;
}

function appendText(out: Output, input: unknown, fieldName: string): number {
  if (typeof input !== 'string') throw mismatch(fieldName, 'a string', input);
  if (/\p{Cs}/u.test(input))
    throw new TypeError(`${fieldName} contains half of a surrogate pair, which UTF-8 cannot hold.`);
  const at = appendBytes(out, toUtf8(input), fieldName);
  // The terminating zero.
  out.add(1, 1);
  return at;
}

function defaultOf({ type, default: input }: Field, empty: unknown): unknown {
  if (input === undefined) return empty;
  if (input === 'null') return null;
  if (type === 'string') return JSON.parse(input);
  if (typeof type === 'object' && 'enum' in type) return input;
  if (typeof empty === 'boolean') return input === 'true';
  if (typeof empty === 'bigint') return BigInt(input);
  const number = Number(input.replace(/inf(inity)?/, 'Infinity'));
  return type === 'float' ? Math.fround(number) : number;
}
