import type { Field } from '../client/description';
import { RowFormat, type Row } from '../client/rows';
import { clamped } from '../client/values';

/** A table's values with any field left out, also in its nested tables. */
export type Given<T> = T extends Uint8Array
  ? Uint8Array
  : T extends object
    ? { [Name in keyof T]?: Given<T[Name]> }
    : T;

/** A table of a module's schema, as generate.mjs describes it. */
export interface Table<T> {
  readonly table: readonly Field[];
  /** Throws a `RangeError` if the bytes are malformed. */
  read(bytes: Uint8Array): T;
  /** Fields that are left out get their defaults. A number is rounded and clamped to its field's type. */
  write(values: Given<T>): Uint8Array<ArrayBuffer>;
}

/** `fields` runs on first use, because tables can refer to later ones and to themselves. */
export function table<T>(fields: () => readonly Field[]): Table<T> {
  let format: RowFormat | undefined;
  const formatOf = () => (format ??= new RowFormat(fields()));
  const fitted = (value: unknown, { type }: Field) =>
    typeof value === 'number' && typeof type === 'string' && type !== 'string' ? clamped(type, value) : value;
  return {
    get table() {
      return fields();
    },
    read: (bytes) => formatOf().read(bytes) as T,
    write(values) {
      const fieldValues = fields().map((field) => fitted((values as Row)[field.name], field));
      return formatOf().write(fieldValues, true).slice();
    },
  };
}
