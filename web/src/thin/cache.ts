import type { CoreHost } from '../client/core';
import { camelCase, type GameDescription, type TableDescription } from '../client/description';
import { RowFormat, type Row } from '../client/rows';
import { comparable, keyOf } from '../client/table';
import { AT_ONCE, DELAYED, EARLY, type Timing } from '../client/timing';
import { concat } from '../interop/bytes';
import { RefusalCode } from '../wire/egregore_generated';
import { EXPANSION_MAX, HAS_LAYOUT, PART_BITS, Reader, readRecord, Section, type Held } from './delta';

/** Matches `ClientCacheOptions` in C#. */
const ROWS_MAX = 1_100_000;
const DELTA_MIB_MAX = 512;
/** A row that has lived only between two deltas is drawn for this long. */
const BRIEF_MS = 50;

/** The server's rows. It applies each delta as a whole, and reports the net changes. */
export class RowCache {
  /** By the server's numbers of the tables. */
  readonly sections = new Map<number, Section>();
  /** The last transaction in the cache; 0 while its rows are stale. */
  transaction = 0n;
  /** Whether the rows are of an earlier connection. They stay until the new ones have arrived. */
  #isStale = true;
  readonly #tables: CachedTable[];
  readonly #host: CoreHost;
  readonly #onMotion: ((table: number, atMs: number) => void) | undefined;
  #parts: Uint8Array[] = [];
  #partBytes = 0;
  #creditBytes = 0;

  /** `onMotion` is called for each table whose smoothed fields a delta moves, with the delta's server time. */
  constructor(game: GameDescription, host: CoreHost, onMotion?: (table: number, atMs: number) => void) {
    [this.#host, this.#onMotion] = [host, onMotion];
    this.#tables = game.tables.map((table, i) => new CachedTable(table, (...change) => host.row(i, ...change)));
  }

  /** Whether no rows are known to be on their way. */
  get isComplete(): boolean {
    return !this.#isStale && this.#parts.length === 0;
  }

  onWelcome(): void {
    [this.#parts, this.#partBytes, this.#isStale, this.transaction] = [[], 0, true, 0n];
  }

  /** Collects a part of a long message. Returns the message once it is complete. */
  onPart(payload: Uint8Array): [kind: number, payload: Uint8Array<ArrayBuffer>] | undefined {
    this.#parts.push(payload.slice(1));
    if ((this.#partBytes += payload.length) > DELTA_MIB_MAX << 20) return this.#giveUp();
    if (payload[0] === 0) return undefined;
    this.#partBytes = 0;
    return [payload[0]!, concat(this.#parts.splice(0))];
  }

  /** Returns the number that the server wants acknowledged, or 0. */
  onDelta(payload: Uint8Array, readRow = readRecord): number {
    const reader = new Reader(payload);
    const [isReset, ack, transaction] = [reader.byte(), reader.varint(), reader.varint()];
    const atMs = reader.varint();
    const delayed = atMs ? { kind: DELAYED, atMs } : AT_ONCE;
    const timingOf = ({ isOwn }: Held) => (isOwn && atMs ? { kind: EARLY, atMs } : delayed);
    reader.creditBytes = (isReset ? 0 : this.#creditBytes) + EXPANSION_MAX * payload.length;
    if (isReset) {
      this.sections.clear();
      for (const table of this.#tables) table.clear();
    }
    while (reader.at < payload.length) {
      const head = reader.varint();
      if (head & HAS_LAYOUT) this.sections.set(head >> PART_BITS, new Section(reader));
      const section = this.sections.get(head >> PART_BITS)!;
      // A newer server may have tables that this page lacks.
      const table = this.#tables.find(({ name }) => name === section.name);
      const { clockMs } = section;
      const changed = section.read(reader, head, readRow, {
        removed: (row) => table?.remove(row.key, timingOf(row)),
        ended: (last, held) => atMs && table?.end(last.view!, held?.view, atMs),
      });
      // Without quantized fields, a table's clock stays at 0.
      const mayHaveMoved = section.clockMs > clockMs || section.clockMs === 0;
      if (atMs && mayHaveMoved && table?.isSmooth) this.#onMotion?.(head >> PART_BITS, atMs);
      for (const row of changed) {
        const { view } = row;
        if (!section.build(row)) continue;
        // Most rows are updated in place, and need no bookkeeping.
        if (view) table?.report(view, true, timingOf(row));
        else table?.put(row, timingOf(row));
      }
    }
    this.#creditBytes = reader.creditBytes;
    [this.transaction, this.#isStale] = [BigInt(transaction), false];
    for (const table of this.#tables) table.reportChanges();
    if (this.#tables.reduce((sum, { rows }) => sum + rows.size, 0) > ROWS_MAX) this.#giveUp();
    return ack;
  }

  #giveUp(): undefined {
    const text = `The world has more rows than this client can hold (${ROWS_MAX} rows, or ${DELTA_MIB_MAX} MiB).`;
    this.#host.giveUp(RefusalCode.TooLarge, text);
  }
}

class CachedTable {
  readonly name: string;
  readonly isSmooth: boolean;
  readonly report: (view: DataView, exists: boolean, timing: Timing) => void;
  /** Each row's FlatBuffer, by its key. */
  readonly rows = new Map<unknown, DataView>();
  /** The rows that the current delta has added, replaced or removed, with their previous buffers. */
  #changes: { key: unknown; before: DataView | undefined; timing: Timing }[] = [];
  readonly #keyName: string;
  readonly #keyFormat: RowFormat;

  constructor(table: TableDescription, report: (row: Row, exists: boolean, timing: Timing) => void) {
    [this.name, this.isSmooth, this.#keyName] = [table.name, table.smooth.length > 0, camelCase(table.key)];
    const format = new RowFormat(table.fields);
    this.report = (view, exists, timing) => report(format.readView(view), exists, timing);
    this.#keyFormat = new RowFormat(table.fields.filter(({ name }) => table.key.split(',').includes(name)));
  }

  clear(): void {
    for (const key of this.rows.keys()) this.remove(key, AT_ONCE);
  }

  put(row: Held, timing: Timing): void {
    const key = (row.key ??= comparable(keyOf(this.#keyFormat.readView(row.view!), this.#keyName)));
    this.#changes.push({ key, before: this.rows.get(key), timing });
    this.rows.set(key, row.view!);
  }

  remove(key: unknown, timing: Timing): void {
    this.#changes.push({ key, before: this.rows.get(key), timing });
    this.rows.delete(key);
  }

  /** Reports the last version of a deleted row. If the page never had the row, it comes and goes. */
  end(last: DataView, held: DataView | undefined, atMs: number): void {
    if (held && isSame(held, last)) return;
    this.report(last, true, { kind: DELAYED, atMs: held ? atMs : atMs - BRIEF_MS });
    if (!held) this.report(last, false, { kind: DELAYED, atMs });
  }

  /** Reports the net changes in ascending order of keys, as in C#. */
  reportChanges(): void {
    // The sort is stable, so a key's first change has the row from before the delta.
    const changes = this.#changes.sort(({ key: a }, { key: b }) => (a === b ? 0 : a! < b! ? -1 : 1));
    this.#changes = [];
    changes.forEach(({ key, before, timing }, i) => {
      const now = this.rows.get(key);
      if (changes[i - 1]?.key === key || (now === before ? !now : now && before && isSame(now, before))) return;
      this.report((now ?? before)!, now !== undefined, timing);
    });
  }
}

function isSame(left: DataView, right: DataView): boolean {
  for (let i = 0; i < left.byteLength && i < right.byteLength; i++)
    if (left.getUint8(i) !== right.getUint8(i)) return false;
  return left.byteLength === right.byteLength;
}
