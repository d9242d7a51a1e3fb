import { Builder, ByteBuffer } from 'flatbuffers';
import { camelCase, type Field, type FieldType } from './description';
import { fixedValue, shown, type FixedValue } from './values';

/** A row, or the arguments of a reducer, as JavaScript has them: values by camelCase name. */
export type Row = Record<string, unknown>;

/** Reads and writes FlatBuffers tables of one kind by their description: rows, and what reducers take. */
export class RowFormat {
  /** The fields' names, in the order of their declaration. */
  readonly names: readonly string[];
  private readonly fields: readonly (Codec & { name: string; id: number; default: unknown })[];
  private readonly slots: number;

  constructor(fields: readonly Field[]) {
    this.fields = fields.map((field) => {
      const codec = codecOf(field.type);
      return { ...codec, name: camelCase(field.name), id: field.id, default: defaultOf(field, codec.empty) };
    });
    this.names = this.fields.map(({ name }) => name);
    this.slots = Math.max(0, ...fields.map(({ id }) => id + 1));
  }

  /** `bytes` are the server's, or of this page's own .NET part, which has verified them. */
  read(bytes: Uint8Array): Row {
    const buffer = new ByteBuffer(bytes);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const table = buffer.readInt32(0);
    const row: Row = {};
    for (const field of this.fields) {
      const offset = buffer.__offset(table, 4 + 2 * field.id);
      row[field.name] = offset === 0 ? field.default : field.read(buffer, view, table + offset);
    }
    return row;
  }

  /**
   * Writes the values in the order of {@link names}. Throws a sentence where one does not fit its field. With
   * `hasDefaults`, a field without a value gets its default.
   */
  write(values: readonly unknown[], hasDefaults = false): Uint8Array {
    const builder = new Builder(256);
    // Texts and lists lie outside of the table, and come first.
    const isLeftOut = this.fields.map(
      (field, i) =>
        (field.default === null && (values[i] ?? null) === null) || (hasDefaults && values[i] === undefined),
    );
    const prepared = this.fields.map((field, i) => !isLeftOut[i] && field.prepare(builder, values[i], field.name));
    builder.startObject(this.slots);
    this.fields.forEach((field, i) => {
      if (isLeftOut[i]) return;
      field.add(builder, prepared[i], field.name);
      builder.slot(field.id);
    });
    builder.finish(builder.endObject());
    return builder.asUint8Array();
  }
}

interface Codec {
  empty: unknown;
  read(buffer: ByteBuffer, view: DataView, at: number): unknown;
  prepare(builder: Builder, value: unknown, what: string): unknown;
  add(builder: Builder, prepared: unknown, what: string): void;
}

function codecOf(type: FieldType): Codec {
  if (type === 'string') {
    return {
      empty: '',
      read: (buffer, _, at) => readText(buffer, at),
      prepare: createText,
      add: (builder, offset) => builder.addOffset(offset as number),
    };
  }
  if (typeof type === 'object' && 'vector' in type) return type.vector === 'ubyte' ? bytes : listOf(type.vector);
  const value = fixedValue(type);
  return {
    empty: value.empty,
    read: (_, view, at) => value.read(view, at),
    prepare: (_, given) => given,
    add: (builder, given, what) => addFixed(builder, value, given, what),
  };
}

const bytes: Codec = {
  empty: new Uint8Array(),
  read(buffer, _, at) {
    const start = buffer.__vector(at);
    return buffer.bytes().slice(start, start + buffer.__vector_len(at));
  },
  prepare(builder, given, what) {
    if (!(given instanceof Uint8Array)) throw new TypeError(`${what} is a Uint8Array, not ${shown(given)}.`);
    return builder.createByteVector(given);
  },
  add: (builder, offset) => builder.addOffset(offset as number),
};

function listOf(type: Parameters<typeof fixedValue>[0] | 'string'): Codec {
  const value = type === 'string' ? null : fixedValue(type);
  const size = value?.size ?? 4;
  return {
    empty: [],
    read(buffer, view, at) {
      const start = buffer.__vector(at);
      return Array.from({ length: buffer.__vector_len(at) }, (_, i) =>
        value ? value.read(view, start + i * size) : readText(buffer, start + i * size),
      );
    },
    prepare(builder, given, what) {
      if (!Array.isArray(given)) throw new TypeError(`${what} is a list, not ${shown(given)}.`);
      const offsets = value ? [] : Array.from(given, (text, i) => createText(builder, text, `${what}[${i}]`));
      builder.startVector(size, given.length, value?.align ?? 4);
      // A buffer is written from its end.
      for (let i = given.length - 1; i >= 0; i--) {
        if (value) addFixed(builder, value, given[i], `${what}[${i}]`);
        else builder.addOffset(offsets[i]!);
      }
      return builder.endVector();
    },
    add: (builder, offset) => builder.addOffset(offset as number),
  };
}

/** The default decoder drops a byte order mark at the start of a string. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

function readText(buffer: ByteBuffer, at: number): string {
  const start = buffer.__vector(at);
  return decoder.decode(buffer.bytes().subarray(start, start + buffer.__vector_len(at)));
}

function createText(builder: Builder, value: unknown, what: string): number {
  if (typeof value !== 'string') throw new TypeError(`${what} is a text, not ${shown(value)}.`);
  if (/\p{Cs}/u.test(value)) throw new TypeError(`${what} contains half of a surrogate pair, which UTF-8 cannot hold.`);
  return builder.createString(value);
}

function addFixed(builder: Builder, value: FixedValue, given: unknown, what: string): void {
  const bytes = new DataView(new ArrayBuffer(value.size));
  value.write(bytes, 0, given, what);
  builder.prep(value.align, value.size);
  for (let i = value.size - 1; i >= 0; i--) builder.writeInt8(bytes.getInt8(i));
}

function defaultOf({ type, default: given }: Field, empty: unknown): unknown {
  if (given === undefined) return empty;
  if (given === 'null') return null;
  if (type === 'string') return JSON.parse(given);
  if (typeof type === 'object' && 'enum' in type) return given;
  if (typeof empty === 'boolean') return given === 'true';
  if (typeof empty === 'bigint') return BigInt(given);
  const number = Number(given.replace(/inf(inity)?/, 'Infinity'));
  return type === 'float' ? Math.fround(number) : number;
}
