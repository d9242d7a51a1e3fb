import { camelCase, type FixedField, type FixedType, type Scalar } from './description';

/** Reads and writes little-endian values of one fixed-size type. */
export interface FixedValue {
  readonly size: number;
  readonly align: number;
  /** The value of a field that was not written. */
  readonly empty: unknown;
  read(view: DataView, at: number): unknown;
  /** Throws a `TypeError` if the value does not fit; `fieldName` names the field in the message. */
  write(view: DataView, at: number, value: unknown, fieldName: string): void;
}

/** Each scalar's name in a `DataView`. */
const SCALARS: Record<Scalar, string> = {
  bool: 'Uint8',
  byte: 'Int8',
  ubyte: 'Uint8',
  short: 'Int16',
  ushort: 'Uint16',
  int: 'Int32',
  uint: 'Uint32',
  long: 'BigInt64',
  ulong: 'BigUint64',
  float: 'Float32',
  double: 'Float64',
};

/** How a scalar is stored, and its bounds. Those of a 64-bit integer are bigints, and those of a float are infinite. */
export function storageOf(type: Scalar) {
  const name = SCALARS[type];
  const size = Number(name.replace(/\D+/, '')) / 8;
  const count = 256n ** BigInt(size);
  const min = name.includes('Uint') ? 0n : -count / 2n;
  const bound = (value: bigint) =>
    name.includes('Float') ? Number(value) * Infinity : size < 8 ? Number(value) : value;
  return {
    get: DataView.prototype[`get${name}` as 'getInt32'],
    set: DataView.prototype[`set${name}` as 'setInt32'],
    size,
    min: bound(min) as number,
    max: bound(min + count - 1n) as number,
  };
}

const PEER = /^[0-9a-f]{32}$/i;

export function fixedValue(type: FixedType): FixedValue {
  if (type === 'peer') return peer;
  if (type === 'length') return length;
  if (typeof type === 'string') return scalar(type);
  return 'enum' in type ? enumeration(type.enum, type.base) : struct(type.struct, type.size);
}

/** Returns the nearest value that the type can hold; 0 if the value is not a number. */
export function clamped(type: FixedType, value: unknown): unknown {
  if (typeof type !== 'string' || type === 'peer' || type === 'length' || type === 'bool') return value;
  const { min, max } = storageOf(type);
  const number = Math.round(Number(value)) || 0;
  if (max === Infinity) return Number(value) || 0;
  if (number < min) return min;
  return number > max ? max : typeof min === 'bigint' ? BigInt(number) : number;
}

function scalar(type: Scalar): FixedValue {
  const { get, set, size, min, max } = storageOf(type);
  const isLong = typeof min === 'bigint';

  const written = (value: unknown, fieldName: string): number | bigint => {
    if (type === 'bool') {
      if (typeof value === 'boolean') return value ? 1 : 0;
      throw mismatch(fieldName, 'true or false', value);
    }
    if (max === Infinity) {
      if (typeof value !== 'number') throw mismatch(fieldName, 'a number', value);
      if (type === 'float' && Number.isFinite(value) && !Number.isFinite(Math.fround(value)))
        throw new TypeError(`${fieldName} is a 32-bit float, which cannot hold ${value}.`);
      return value;
    }
    if (isLong && Number.isInteger(value) && !Number.isSafeInteger(value))
      throw new TypeError(`${fieldName} needs a bigint beyond 53 bits: the number ${shown(value)} may be rounded.`);
    const isWhole = typeof value === 'bigint' || Number.isInteger(value);
    if (isWhole && (value as number) >= min && (value as number) <= max)
      return isLong ? BigInt(value as number) : Number(value);
    throw mismatch(fieldName, `a whole number from ${min} to ${max}`, value);
  };

  return {
    size,
    align: size,
    empty: type === 'bool' ? false : isLong ? 0n : 0,
    read: type === 'bool' ? (view, at) => view.getUint8(at) !== 0 : (view, at) => get.call(view, at, true),
    write: (view, at, value, fieldName) => set.call(view, at, written(value, fieldName) as number, true),
  };
}

function enumeration(values: Record<string, number | string>, base: Scalar): FixedValue {
  const number = scalar(base);
  // Reversed, so that a value with several names keeps its first one, as in the schema.
  const names = new Map(
    Object.entries(values)
      .map(([name, value]) => [String(value), name] as const)
      .reverse(),
  );
  // A value that this version of the game does not declare stays a number.
  const named = (value: unknown) => names.get(String(value)) ?? value;
  return {
    ...number,
    empty: named(number.empty),
    read: (view, at) => named(number.read(view, at)),
    write(view, at, value, fieldName) {
      if (typeof value === 'string' && !Object.hasOwn(values, value))
        throw mismatch(fieldName, `one of ${Object.keys(values).join(', ')}`, value);
      number.write(view, at, typeof value === 'string' ? BigInt(values[value]!) : value, fieldName);
    },
  };
}

export type Read<Source> = (source: Source, at: number) => unknown;

/** Combines the readers of an object's members. */
export function objectReader<Source>(names: readonly string[], readers: readonly Read<Source>[]): Read<Source> {
  const [x, y, z] = readers;
  // Most moving rows have a position, and a literal is several times as fast.
  if (`${names}` === 'x,y,z') return (source, at) => ({ x: x!(source, at), y: y!(source, at), z: z!(source, at) });
  return (source, at) => {
    const object: Record<string, unknown> = {};
    for (let i = 0; i < names.length; i++) object[names[i]!] = readers[i]!(source, at);
    return object;
  };
}

function struct(fields: readonly FixedField[], size: number): FixedValue {
  const parts = fields.map(({ name, type, offset }) => ({ name: camelCase(name), offset, value: fixedValue(type) }));
  const names = parts.map(({ name }) => name);
  return {
    size,
    align: Math.max(1, ...parts.map(({ value }) => value.align)),
    empty: Object.fromEntries(parts.map(({ name, value }) => [name, value.empty])),
    read: objectReader(
      names,
      parts.map(
        ({ offset, value }) =>
          (view, at) =>
            value.read(view, at + offset),
      ),
    ),
    write(view, at, value, fieldName) {
      const members = objectOf(value, names, fieldName);
      for (const part of parts)
        part.value.write(view, at + part.offset, members[part.name], `${fieldName}.${part.name}`);
    },
  };
}

/** A coordinate of a `Position`: an integer in 1/256 unit on the wire, and a number of units here. */
const length: FixedValue = {
  size: 4,
  align: 4,
  empty: 0,
  read: (view, at) => view.getInt32(at, true) / 256,
  write(view, at, value, fieldName) {
    const raw = typeof value === 'number' ? Math.round(value * 256) : NaN;
    if (raw !== (raw | 0)) throw mismatch(fieldName, 'a number within 8,388,608 of 0', value);
    view.setInt32(at, raw, true);
  },
};

/** A player's id: two 64-bit numbers on the wire, and 32 hexadecimal digits here. The id zero is null. */
export const peer: FixedValue = {
  size: 16,
  align: 8,
  empty: null,
  read(view, at) {
    const [high, low] = [view.getBigUint64(at, true), view.getBigUint64(at + 8, true)];
    return high === 0n && low === 0n ? null : hex(high) + hex(low);
  },
  write(view, at, value, fieldName) {
    if (value === null) return;
    if (typeof value !== 'string' || !PEER.test(value)) throw mismatch(fieldName, "a player's id", value);
    view.setBigUint64(at, BigInt(`0x${value.slice(0, 16)}`), true);
    view.setBigUint64(at + 8, BigInt(`0x${value.slice(16)}`), true);
  },
};

function hex(value: bigint): string {
  return value.toString(16).padStart(16, '0');
}

/** Throws unless the value is an object. `names` are the members that it should have. */
export function objectOf(value: unknown, names: readonly string[], fieldName: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) throw mismatch(fieldName, `{ ${names.join(', ')} }`, value);
  return value as Record<string, unknown>;
}

export const mismatch = (fieldName: string, expected: string, value: unknown) =>
  new TypeError(`${fieldName} must be ${expected}, not ${shown(value)}.`);

/** Formats a value for an error message. */
export function shown(value: unknown): string {
  if (value === undefined) return 'missing';
  return typeof value === 'string' ? `"${value.slice(0, 40)}"` : String(value);
}
