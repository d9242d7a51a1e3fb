import { Builder, ByteBuffer, type Offset } from 'flatbuffers';
import { FieldForm, FieldValue, ValueKind } from './content_generated';

/** A `FieldValue` of content.fbs as plain data. Texts, enum members and grids are strings. */
export type Value = null | number | boolean | string | Uint8Array | Value[] | Fields;
export type Fields = { [name: string]: Value };

/** `FieldForm` in content.fbs. */
export interface Form {
  name: string;
  kind: ValueKind;
  min: number;
  max: number;
  isWhole: boolean;
  isOptional: boolean;
  options: string[];
  editor: string;
  fields: Form[];
  initial: Value;
  width: number;
  height: number;
}

export function all<T>(length: number, at: (index: number) => T): T[] {
  return Array.from({ length }, (_, i) => at(i));
}

export function readForm(bytes: Uint8Array): Form {
  return formOf(FieldForm.getRootAsFieldForm(new ByteBuffer(bytes)));
}

export function readFields(bytes: Uint8Array): Fields {
  return valueOf(FieldValue.getRootAsFieldValue(new ByteBuffer(bytes))) as Fields;
}

export function writeFields(form: Form, fields: Fields): Uint8Array {
  const to = new Builder(1024);
  to.finish(write(to, form, fields));
  return to.asUint8Array();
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
  return {
    name: form.name() ?? '',
    kind: form.kind(),
    min: form.min(),
    max: form.max(),
    isWhole: form.isWhole(),
    isOptional: form.isOptional(),
    options: all(form.optionsLength(), (i) => form.options(i)),
    editor: form.editor() ?? '',
    fields: all(form.fieldsLength(), (i) => formOf(form.fields(i)!)),
    initial: valueOf(form.initial()),
    width: form.width(),
    height: form.height(),
  };
}

function valueOf(value: FieldValue | null): Value {
  if (!value) return null;
  const items = all(value.itemsLength(), (i) => value.items(i)!);
  switch (value.kind()) {
    case ValueKind.None:
      return null;
    case ValueKind.Number:
      return value.number();
    case ValueKind.Flag:
      return value.number() !== 0;
    case ValueKind.Bytes:
      return value.dataArray()?.slice() ?? new Uint8Array();
    case ValueKind.List:
      return items.map(valueOf);
    case ValueKind.Record:
      return Object.fromEntries(items.map((item) => [item.name(), valueOf(item)]));
    default:
      return value.text() ?? '';
  }
}

function write(to: Builder, form: Form, value: Value): Offset {
  const items = Array.isArray(value)
    ? value.map((item) => write(to, form.fields[0]!, item))
    : value === null
      ? []
      : form.fields.map((field) => write(to, field, (value as Fields)[field.name]!));
  return FieldValue.createFieldValue(
    to,
    to.createString(form.name),
    value === null ? ValueKind.None : form.kind,
    typeof value === 'number' ? value : Number(value === true),
    typeof value === 'string' ? to.createString(value) : 0,
    value instanceof Uint8Array ? to.createByteVector(value) : 0,
    items.length ? FieldValue.createItemsVector(to, items) : 0,
  );
}
