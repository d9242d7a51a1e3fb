// Measures the parts of a delta without applying it. docs/reference/server-protocol.md describes the format.
import { camelCase, type GameDescription } from '../client/description';
import { fromUtf8, viewOf } from '../interop/bytes';
import {
  HAS_CELLS,
  HAS_CLOCK,
  HAS_LAYOUT,
  HAS_STEP,
  HAS_TIMELINE,
  MORE_MASKS,
  PART_BITS,
  Reader,
  WINDOW_EDGES,
} from '../thin/delta';
import type { Share } from './share';

/** Where a template's vtable has its first field. */
const SLOTS_AT = 8;
/** In a delta's first byte. */
const [IS_RESET, HAS_TICK] = [1, 4];

/** What the records of a table contain. */
export interface Layout {
  /** As a page names the table. */
  name: string;
  /** The field of each lane, and then the fields that the tail holds. */
  fields: (string | undefined)[];
}

/** Reads a table's name and layout. */
export function readLayout(reader: Reader, game: GameDescription): Layout {
  const name = fromUtf8(reader.raw(reader.byte() | (reader.byte() << 8)));
  const template = viewOf(reader.raw(reader.varint()));
  const lanes: { offset: number; step: number }[] = [];
  for (let left = reader.varint(); left > 0; left--) {
    const [type, offset] = [reader.byte(), reader.varint()];
    lanes.push({ offset, step: type & HAS_STEP ? viewOf(reader.raw(8)).getFloat64(0, true) : 1 });
  }
  const smoothCount = reader.varint();

  const described = game.tables.find((table) => table.name === name)?.fields ?? [];
  const root = template.byteLength && template.getUint32(0, true);
  // A field that can be absent has a lane in the vtable, whose step is the field's offset.
  const placed = described
    .filter(({ id }) => SLOTS_AT + 2 * id < root)
    .map(({ name, id }) => {
      const slot = SLOTS_AT + 2 * id;
      const offset = template.getUint16(slot, true) || lanes.find((lane) => lane.offset === slot)?.step;
      return { name: camelCase(name), slot, start: offset ? root + offset : Infinity };
    })
    .sort((a, b) => b.start - a.start);
  const fields = lanes.map((_, i) => {
    // The velocities follow the smoothed lanes.
    const { offset } = lanes[i >= smoothCount && i < 2 * smoothCount ? i - smoothCount : i]!;
    return placed.find(({ slot, start }) => (offset < root ? offset === slot : offset >= start))?.name;
  });
  const inTail = described.filter(
    ({ type }) => type === 'string' || (typeof type === 'object' && ('vector' in type || 'table' in type)),
  );
  const tail = inTail.map((field) => camelCase(field.name)).join(', ') || undefined;
  return { name: camelCase(name), fields: [...fields, tail] };
}

/** Follows the deltas of a connection, from any point on. */
export class DeltaMeter {
  #layouts = new Map<number, Layout>();
  readonly #game: GameDescription;
  readonly #earlier: () => Iterable<[number, Layout]>;

  /** `earlier` supplies the layouts that arrived before this meter's first delta. */
  constructor(game: GameDescription, earlier: () => Iterable<[number, Layout]>) {
    [this.#game, this.#earlier] = [game, earlier];
  }

  /** One share for each section. Throws if the delta is malformed, or has a table of an unknown layout. */
  split(delta: Uint8Array, isDatagram: boolean): Share[] {
    const reader = new Reader(delta);
    const flags = isDatagram ? 0 : reader.byte();
    skip(reader, isDatagram ? 2 : 3);
    if (flags & HAS_TICK) reader.raw(2);
    let layouts = new Map(flags & IS_RESET ? [] : this.#layouts);
    const shares: Share[] = [];
    while (reader.at < delta.length) {
      const [start, head] = [reader.at, reader.varint()];
      if (head & HAS_LAYOUT) layouts.set(head >> PART_BITS, readLayout(reader, this.#game));
      else if (!layouts.has(head >> PART_BITS)) layouts = new Map([...this.#earlier(), ...layouts]);
      const layout = layouts.get(head >> PART_BITS);
      if (!layout) throw new RangeError('A delta has a table without a layout.');
      if (head & HAS_CLOCK) skip(reader, 1);
      if (head & HAS_CELLS) skip(reader, WINDOW_EDGES * reader.varint());
      const fields = new Map<string, number>();
      if (head & HAS_TIMELINE) {
        // The marks of the player's own rows, and the last versions of deleted ones.
        skip(reader, reader.varint());
        while (reader.varint()) measureRecord(reader, layout, fields);
      }
      const removed = isDatagram ? 0 : reader.varint();
      skip(reader, removed);
      const changed = reader.varint();
      for (let i = 0; i < changed; i++) {
        // The handle, and in a datagram the baseline.
        skip(reader, isDatagram ? 2 : 1);
        measureRecord(reader, layout, fields);
      }
      shares.push({ kind: 'table', name: layout.name, bytes: reader.at - start, count: removed + changed, fields });
    }
    // Only now, so that the end of a long message whose start was missed leaves no wrong layout.
    this.#layouts = layouts;
    return shares;
  }
}

function measureRecord(reader: Reader, { fields }: Layout, bytes: Map<string, number>): void {
  const tail = fields.length - 1;
  for (let first = 0, mask = MORE_MASKS; mask & MORE_MASKS; first += 7) {
    mask = reader.byte();
    for (let bits = mask & ~MORE_MASKS, i = first; bits; bits >>= 1, i++) {
      if (!(bits & 1)) continue;
      if (i > tail) throw new RangeError('A record has too many lanes.');
      const [start, field] = [reader.at, fields[i]];
      reader.varint();
      if (i === tail) while (reader.varint()) reader.raw(reader.varint());
      if (field) bytes.set(field, (bytes.get(field) ?? 0) + reader.at - start);
    }
  }
}

function skip(reader: Reader, varints: number): void {
  for (let i = 0; i < varints; i++) reader.varint();
}
