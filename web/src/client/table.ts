import type { Row } from './rows';

/** Gets the new and the old row. `before` is undefined for an insert, and `now` is undefined for a delete. */
export type ChangeListener = (now: Row | undefined, before: Row | undefined) => void;

const notifyNobody = () => {};

/** A live table: the server's rows as they are drawn, with the player's own predicted changes on top. */
export class Table implements Iterable<Row> {
  private readonly rows = new Map<unknown, Row>();
  private readonly keyName: string;
  private listeners: readonly ChangeListener[] = [];

  constructor(keyName: string) {
    this.keyName = keyName;
  }

  get size(): number {
    return this.rows.size;
  }

  [Symbol.iterator](): Iterator<Row> {
    return this.rows.values();
  }

  get(key: unknown): Row | undefined {
    return this.rows.get(comparable(key));
  }

  // The methods of an array that only read.
  declare find: Row[]['find'];
  declare filter: Row[]['filter'];
  declare map: Row[]['map'];
  declare flatMap: Row[]['flatMap'];
  declare forEach: Row[]['forEach'];
  declare some: Row[]['some'];
  declare every: Row[]['every'];
  declare reduce: Row[]['reduce'];

  /** Calls back with each existing row, then with each change. Returns a function that unsubscribes. */
  onChange(listener: ChangeListener): () => void {
    // A wrapper, so that the same listener can be added twice.
    const own: ChangeListener = (now, before) => listener(now, before);
    const existing = [...this];
    this.listeners = [...this.listeners, own];
    for (const row of existing) own(row, undefined);
    return () => (this.listeners = this.listeners.filter((other) => other !== own));
  }

  /** A row's key, as {@link rowOf} and {@link change} take it. */
  keyOf(row: Row): unknown {
    return comparable(keyOf(row, this.keyName));
  }

  rowOf(key: unknown): Row | undefined {
    return this.rows.get(key);
  }

  /**
   * Inserts, updates or deletes a row. Returns a function that notifies the listeners; call it once the whole batch is
   * applied.
   */
  change(row: Row, exists: boolean, key = this.keyOf(row)): () => void {
    const before = this.rows.get(key);
    if (exists) this.rows.set(key, row);
    else this.rows.delete(key);
    // A listener that is added meanwhile has seen the row already.
    const { listeners } = this;
    if (listeners.length === 0) return notifyNobody;
    return () => {
      for (const listener of listeners)
        if (this.listeners.includes(listener)) call(() => listener(exists ? row : undefined, before));
    };
  }
}

/** A row's key. A composite key is an array, and its names are separated by commas. */
export const keyOf = (row: Readonly<Row>, names: string): unknown =>
  names in row ? row[names] : names.split(',').map((name) => row[name]);

/** A key as a `Map` can compare it: a struct by its fields in any order, and `2n` as `2`. */
export function comparable(key: unknown): unknown {
  if (typeof key === 'bigint') return Number.isSafeInteger(Number(key)) ? Number(key) : key;
  if (typeof key !== 'object' || key === null) return key;
  const fields = Object.entries(key).map(([name, value]) => `${name}:${String(comparable(value))}`);
  return JSON.stringify(fields.sort());
}

/** Runs a game's callback. An exception is logged to the console, and stops nothing else. */
export function call(run: () => void): void {
  try {
    run();
  } catch (error) {
    logError(error);
  }
}

/** Node has no `reportError`. */
export function logError(error: unknown): void {
  (globalThis.reportError ?? console.error)(error);
}

for (const name of ['find', 'filter', 'map', 'flatMap', 'forEach', 'some', 'every', 'reduce'] as const) {
  (Table.prototype[name] as unknown) = function (this: Table, ...args: unknown[]) {
    return ([...this][name] as (...args: unknown[]) => never)(...args);
  };
}
