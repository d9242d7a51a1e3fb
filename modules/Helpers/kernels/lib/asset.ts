// Reads and writes assets in a kernel (docs/guides/content-kernels.md). They are FlatBuffers: a table's
// fields are numbered in the order of modules/Content/Egregore.Content/content.fbs.
import { answer, room } from './abi';
export { alloc } from './abi';

/** The kinds of assets. */
export const CHARACTER: u8 = 1,
  ITEM: u8 = 2,
  QUEST: u8 = 3,
  MAP: u8 = 4,
  DIALOG: u8 = 5;

/** The result of a generator that does not support the kind, or of a validator that finds no problem. */
export const NOTHING: i64 = 0;

let begin: usize = 0;

/** The root table of the input: a `GeneratorInput`, or an `Asset`. */
export function root(input: i32): usize {
  return follow(usize(input));
}

/** Follows a field's offset to a string or another table. */
export function follow(field: usize): usize {
  return field + usize(load<u32>(field));
}

/** The address of a table's field, or 0 if the field is absent (zero or empty). */
export function field(table: usize, index: i32): usize {
  const list = table - usize(load<i32>(table));
  const entry = 4 + 2 * index;
  const offset = entry < i32(load<u16>(list)) ? load<u16>(list + entry) : 0;
  return offset == 0 ? 0 : table + offset;
}

/** Reads a numeric field of a table. */
export function get<T>(table: usize, index: i32): T {
  const at = field(table, index);
  return at == 0 ? <T>0 : load<T>(at);
}

/** The number of characters in a string field, or 0 if it is absent. */
export function letters(table: usize, index: i32): i32 {
  const at = field(table, index);
  if (at == 0) return 0;
  const text = follow(at);
  let count = 0;
  // UTF-8 continuation bytes begin with the bits 10.
  for (let i: u32 = 0; i < load<u32>(text); i++) if ((load<u8>(text + i, 4) & 0xc0) != 0x80) count++;
  return count;
}

/** Starts the output asset, and returns its data table. */
export function make(kind: u8, fields: i32): usize {
  begin = room(4);
  const asset = addTable(5);
  store<u32>(begin, u32(asset - begin));
  const data = addTable(fields);
  set<u8>(asset, 0, kind);
  set<u32>(asset, 1, u32(data - asset - 12));
  return data;
}

/** Sets a field that is a number, an enum or a struct of up to 8 bytes. */
export function set<T>(table: usize, index: i32, value: T): void {
  store<u16>(table - usize(load<i32>(table)) + 4 + 2 * index, u16(4 + 8 * index));
  store<T>(table + 4 + 8 * index, value);
}

/** Sets a string field to the concatenation of the parts. */
export function setText(table: usize, index: i32, a: string, b: string = '', c: string = '', d: string = ''): void {
  const text = room(5 + 3 * (a.length + b.length + c.length + d.length));
  set<u32>(table, index, u32(text - table - 4 - 8 * index));
  let end = write(text + 4, a);
  end = write(end, b);
  end = write(end, c);
  end = write(end, d);
  store<u32>(text, u32(end - text - 4));
}

/** Finishes the asset that {@link make} started, and returns the kernel's result. */
export function made(): i64 {
  return answer(begin, i32(room(0) - begin));
}

/** Returns a validator's rejection: one sentence that describes the problem. */
export function wrong(sentence: string): i64 {
  const text = room(3 * sentence.length);
  return answer(text, i32(write(text, sentence) - text));
}

/** Each field has 8 bytes, more than most need: the host repacks the assets that it stores. */
function addTable(fields: i32): usize {
  const listBytes = 4 + 2 * fields;
  const list = room(((listBytes + 7) & ~7) + 8 + 8 * fields);
  const table = list + ((listBytes + 7) & ~7) + 4;
  store<u16>(list, u16(listBytes));
  store<u16>(list, u16(4 + 8 * fields), 2);
  store<i32>(table, i32(table - list));
  return table;
}

/** Writes UTF-8. Characters beyond U+FFFF are not supported. */
function write(at: usize, text: string): usize {
  for (let i = 0; i < text.length; i++) {
    const letter = text.charCodeAt(i);
    if (letter < 0x80) store<u8>(at++, u8(letter));
    else {
      if (letter < 0x800) store<u8>(at++, u8(0xc0 | (letter >> 6)));
      else {
        store<u8>(at++, u8(0xe0 | (letter >> 12)));
        store<u8>(at++, u8(0x80 | ((letter >> 6) & 63)));
      }
      store<u8>(at++, u8(0x80 | (letter & 63)));
    }
  }
  return at;
}
