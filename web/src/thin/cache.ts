import type { CoreHost } from '../client/core';
import { camelCase, type GameDescription, type TableDescription } from '../client/description';
import { RowFormat } from '../client/rows';
import { comparable } from '../client/table';
import { fromUtf8, toHex, viewOf } from '../edge/bytes';
import { RefusalCode } from '../wire/egregore_generated';
import { Delta, type Read } from '../wire/messages';

/** Matches `ClientCacheOptions` in C#. */
const ROWS_MAX = 1_100_000;
const BATCH_MIB_MAX = 512;

/** The server's rows. It applies each batch of deltas as one, and reports the net changes. */
export class RowCache {
  readonly tables: CachedTable[];
  /** The last transaction in the cache; 0 while its rows are stale. */
  transaction = 0n;
  /** The ids of the subscriptions whose rows have not arrived. An id is its table's index plus 1. */
  readonly awaited = new Set<number>();
  /** Whether the rows are of an earlier session. They stay until all new ones have arrived. */
  #isStale = false;
  readonly #host: CoreHost;
  #batch: Read<typeof Delta>[] = [];
  #batchBytes = 0;

  constructor(game: GameDescription, host: CoreHost) {
    this.#host = host;
    this.tables = game.tables.map((table) => new CachedTable(table));
    this.onWelcome(false);
  }

  /** Whether no rows are known to be on their way. */
  get isComplete(): boolean {
    return this.awaited.size + this.#batch.length === 0;
  }

  onWelcome(isResumed: boolean): void {
    [this.#batch, this.#batchBytes] = [[], 0];
    this.#isStale ||= !isResumed;
    if (!this.#isStale) return;
    this.transaction = 0n;
    this.tables.forEach((_, i) => this.awaited.add(i + 1));
  }

  onDelta(payload: Uint8Array): void {
    const delta = Delta.read(payload);
    this.#batch.push(delta);
    this.#batchBytes += payload.length;
    if (!delta.more) this.awaited.delete(delta.initial);
    if (!delta.more && !(this.#isStale && this.awaited.size > 0)) this.#apply(delta);
    if (
      this.#batchBytes > BATCH_MIB_MAX << 20 ||
      this.tables.reduce((sum, { rows }) => sum + rows.size, 0) > ROWS_MAX
    ) {
      const text = `The world has more rows than this client can hold (${ROWS_MAX} rows, or ${BATCH_MIB_MAX} MiB).`;
      this.#host.giveUp(RefusalCode.TooLarge, text);
    }
  }

  #apply({ transaction, smoothTime }: Read<typeof Delta>): void {
    if (this.#isStale) for (const table of this.tables) table.clear();
    while (this.#batch.length > 0) {
      const deltas = this.#batch.splice(0, this.#batch.findIndex(({ more }) => !more) + 1);
      const parts = deltas.flatMap(({ tables }) => tables);
      for (const table of this.tables) table.apply(parts);
    }
    if (transaction > this.transaction) this.transaction = transaction;
    [this.#isStale, this.#batchBytes] = [false, 0];
    this.tables.forEach((table, i) => {
      for (const [row, exists] of table.takeChanges()) this.#host.row(i, row, exists, Number(smoothTime));
    });
  }
}

class CachedTable {
  /** Each row's FlatBuffer, by its key. */
  readonly rows = new Map<unknown, Uint8Array>();
  /** The previous values of the rows that the current batch has changed. */
  readonly #before = new Map<unknown, Uint8Array | undefined>();
  readonly #table: TableDescription;
  readonly #format: RowFormat;
  readonly #keyFormat: RowFormat;

  constructor(table: TableDescription) {
    this.#table = table;
    this.#format = new RowFormat(table.fields);
    this.#keyFormat = new RowFormat(table.fields.filter(({ name }) => name === table.key));
  }

  clear(): void {
    for (const key of this.rows.keys()) this.#set(key);
  }

  /** Applies this table's parts of one batch: a reset, then deletes, then upserts. */
  apply(batch: Read<typeof Delta>['tables']): void {
    const { name, key, keyType } = this.#table;
    const [parts, keyName] = [batch.filter((part) => part.name === name), camelCase(key)];
    if (parts.some(({ reset }) => reset)) this.clear();
    for (const { bytes } of parts.flatMap(({ deletes }) => deletes)) this.#set(comparable(readKey(keyType, bytes)));
    for (const { bytes } of parts.flatMap(({ upserts }) => upserts))
      this.#set(comparable(this.#keyFormat.read(bytes)[keyName]), bytes);
  }

  /** In ascending order of keys, as in C#. */
  *takeChanges() {
    for (const [key, before] of [...this.#before].sort(([a], [b]) => (a! < b! ? -1 : 1))) {
      const now = this.rows.get(key);
      if (now?.length !== before?.length || now?.some((byte, i) => byte !== before![i]))
        yield [this.#format.read((now ?? before)!), now !== undefined] as const;
    }
    this.#before.clear();
  }

  #set(key: unknown, row?: Uint8Array): void {
    if (!this.#before.has(key)) this.#before.set(key, this.rows.get(key));
    if (row) this.rows.set(key, row);
    else this.rows.delete(key);
  }
}

/** Reads the key of a delete, as `KeyCodec` writes it: big-endian, with the sign bit inverted. */
function readKey(type: TableDescription['keyType'], bytes: Uint8Array): unknown {
  const int = (at: number) => viewOf(bytes).getUint32(at) - 2 ** 31;
  if (type === 'string') return fromUtf8(bytes);
  if (type === 'int') return int(0);
  if (type === 'cell') return { x: int(0), z: int(4) };
  const value = BigInt(`0x${toHex(bytes)}`);
  if (type === 'peer') return value ? toHex(bytes) : null;
  return type === 'bool' ? value > 0 : type === 'long' ? value - 2n ** 63n : value;
}
