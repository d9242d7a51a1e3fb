import type { CoreHost } from '../client/core';
import type { GameDescription } from '../client/description';
import { RowCache } from '../thin/cache';
import type { Held, Reader } from '../thin/delta';

/** Decodes and moves the rows of tables that .NET does not need; see `ClientCache.Forward`. */
export class ForwardedRows {
  /** The tables that .NET has opened since, and reports itself. */
  readonly ended = new Set<number>();
  readonly #cache: RowCache;
  #isKnown = false;

  constructor(game: GameDescription, host: CoreHost) {
    this.#cache = new RowCache(game, {
      ...host,
      row: (table, ...change) => this.#isKnown || this.ended.has(table) || host.row(table, ...change),
    });
  }

  /** `isKnown`: whether the page has these rows already, from its thin client. */
  onDelta(payload: Uint8Array, isKnown: boolean): void {
    this.#isKnown = isKnown;
    this.#cache.onDelta(payload, readWholeRecord);
  }
}

/** All lanes as 32-bit integers, and the tail after its length. */
function readWholeRecord(reader: Reader, row: Held): void {
  const { values } = row;
  for (let i = 0; i < values.length; i++)
    values[i] = reader.byte() | (reader.byte() << 8) | (reader.byte() << 16) | (reader.byte() << 24);
  const length = reader.varint();
  if (length === 0 && row.tail.length === 0) return;
  const tail = reader.raw(length);
  if (length === row.tail.length && tail.every((byte, i) => byte === row.tail[i])) return;
  row.tail = tail.slice();
  row.view = undefined;
}
