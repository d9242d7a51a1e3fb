import type { Given } from '@web/src/wire/table';
import { FieldForm, FieldValue, ValueKind } from './content_generated';

/** A `FieldValue` of content.fbs as plain data. Texts, enum members and grids are strings. */
export type Value = null | number | boolean | string | Uint8Array | Value[] | Fields;
export type Fields = { [name: string]: Value };

/** `FieldForm` in content.fbs. */
export interface Form extends Omit<FieldForm, 'fields' | 'initial'> {
  fields: Form[];
  initial: Value;
}

export function all<T>(length: number, at: (index: number) => T): T[] {
  return Array.from({ length }, (_, i) => at(i));
}

export function readForm(bytes: Uint8Array): Form {
  return formOf(FieldForm.read(bytes));
}

export function readFields(bytes: Uint8Array): Fields {
  return valueOf(FieldValue.read(bytes)) as Fields;
}

export function writeFields(form: Form, fields: Fields): Uint8Array {
  return FieldValue.write(encode(form, fields));
}

/** Fills in defaults where a value is missing or has another type, as in a new draft or one from an older game. */
export function withDefaults(form: Form, value: Value = form.initial): Value {
  if (value === null && form.isOptional) return null;
  const or = (fallback: Value) => (value?.constructor === fallback!.constructor ? value : fallback);
  switch (form.kind) {
    case ValueKind.Number:
      return or(Math.min(Math.max(0, form.min), form.max));
    case ValueKind.Flag:
      return or(false);
    case ValueKind.Choice:
      return or(form.options[0] ?? '');
    case ValueKind.Grid:
      return or(all(form.height, () => form.options[0]![0]!.repeat(form.width)).join('\n'));
    case ValueKind.Bytes:
      return or(new Uint8Array());
    case ValueKind.List:
      return (or(all(form.min, () => null)) as Value[]).map((item) => withDefaults(form.fields[0]!, item));
    case ValueKind.Record:
      return Object.fromEntries(
        form.fields.map((field) => [field.name, withDefaults(field, (or({}) as Fields)[field.name])]),
      );
    default:
      return or(form.editor === 'yarn' ? 'title: Start\n---\nGuide: Hello.\n===\n' : '');
  }
}

/** Renumbers the indices into a list after an insertion or a removal. `move` returns null for a removed element. */
export function reindex(form: Form, value: Value, list: string, move: (index: number) => number | null): Value {
  // A required index passes to the next element, so a quest skips a removed step.
  if (typeof value === 'number' && form.editor === list) return move(value) ?? (form.isOptional ? null : value);
  if (Array.isArray(value)) return value.map((item) => reindex(form.fields[0]!, item, list, move));
  if (value === null || form.kind !== ValueKind.Record) return value;
  return Object.fromEntries(
    form.fields.map((field) => [field.name, reindex(field, (value as Fields)[field.name]!, list, move)]),
  );
}

/** The fields of a record and of the records within it. */
export function leaves(form: Form, value: Value): [Form, Value][] {
  if (value === null) return [];
  return form.kind === ValueKind.Record
    ? form.fields.flatMap((field) => leaves(field, (value as Fields)[field.name] ?? null))
    : [[form, value]];
}

function formOf(form: FieldForm): Form {
  return { ...form, fields: form.fields.map(formOf), initial: valueOf(form.initial) };
}

function valueOf(value: FieldValue | null): Value {
  switch (value?.kind) {
    case undefined:
    case ValueKind.None:
      return null;
    case ValueKind.Number:
      return value.number;
    case ValueKind.Flag:
      return value.number !== 0;
    case ValueKind.Bytes:
      return value.data;
    case ValueKind.List:
      return value.items.map(valueOf);
    case ValueKind.Record:
      return Object.fromEntries(value.items.map((item) => [item.name, valueOf(item)]));
    default:
      return value!.text;
  }
}

function encode(form: Form, value: Value): Given<FieldValue> {
  const { name, kind, fields } = form;
  if (value === null) return { name };
  if (typeof value === 'string') return { name, kind, text: value };
  if (typeof value !== 'object') return { name, kind, number: Number(value) };
  if (value instanceof Uint8Array) return { name, kind, data: value };
  if (Array.isArray(value)) return { name, kind, items: value.map((item) => encode(fields[0]!, item)) };
  return { name, kind, items: fields.map((field) => encode(field, value[field.name] ?? null)) };
}
