import { call } from './table';

/**
 * A map that all players' pages share, for transient state such as cursors and votes. The last write wins. Any player
 * may write any key, so validate what you read. It needs no server, and ends when the last player leaves.
 */
export class SharedMap {
  readonly #values = new Map<string, unknown>();
  readonly #listeners = new Set<(key: string, value: unknown) => void>();
  readonly #write: (key: string, value: string | null) => boolean;

  constructor(write: (key: string, value: string | null) => boolean) {
    this.#write = write;
  }

  get size(): number {
    return this.#values.size;
  }

  /** Returns undefined if the key has no value. */
  get(key: string): unknown {
    return this.#values.get(key);
  }

  [Symbol.iterator](): IterableIterator<[string, unknown]> {
    return this.#values.entries();
  }

  /** Sets a JSON value of at most 4 KiB. Returns false if it is too long, or too much is written at once. */
  set(key: string, value: unknown): boolean {
    const text = JSON.stringify(value);
    return text !== undefined && this.#write(key, text);
  }

  delete(key: string): boolean {
    return this.#write(key, null);
  }

  /** Calls back with each existing value, then with each change. A deleted value is undefined. */
  onChange(listener: (key: string, value: unknown) => void): () => void {
    this.#listeners.add(listener);
    for (const [key, value] of [...this.#values]) call(() => listener(key, value));
    return () => this.#listeners.delete(listener);
  }

  /** Applies another page's write. Invalid JSON counts as a deletion. */
  take(key: string, text: string | null): () => void {
    const value = text === null ? undefined : parsed(text);
    if (value === undefined) this.#values.delete(key);
    else this.#values.set(key, value);
    return () => {
      for (const listener of this.#listeners) call(() => listener(key, value));
    };
  }
}

/** Parses JSON from another page. Returns undefined if it is invalid. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
