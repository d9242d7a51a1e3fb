// A bundle of its own, which only a game with `SharedStateModule` loads.
import type { Given } from '../wire/table';
import type { Module } from './module';
import { SharedMessage } from './shared_generated';
import { call } from './table';

const MODULE = 'shared-state';
/** The keys that can be written before .NET runs. They fit into one burst of the module's rate limit. */
const EARLY_KEYS_MAX = 16;

interface SharingWorld {
  hasRuntime: boolean;
  module(name: string): Module;
}

/** The page's side of `SharedStateModule`: broadcasts and the shared map. */
export class SharedState {
  readonly map = new SharedMap((key, value) =>
    this.#request({ entry: { key, value: value ?? '', isRemoved: value === null } }),
  );
  readonly #module: Module;
  readonly #world: SharingWorld;
  /** The newest write of each key, until .NET runs. */
  readonly #early = new Map<unknown, Given<SharedMessage>>();

  constructor(world: SharingWorld, onBroadcast: (id: string, value: unknown) => void) {
    this.#world = world;
    this.#module = world.module(MODULE);
    this.#module.onEvent((bytes) => {
      const { entry, broadcast, sender } = SharedMessage.read(bytes);
      if (entry) return this.map.apply(entry.key, entry.isRemoved ? null : entry.value);
      const value = parsed(broadcast);
      if (value !== undefined) onBroadcast(sender, value);
    });
  }

  broadcast(value: unknown): boolean {
    const broadcast = JSON.stringify(value);
    return broadcast !== undefined && this.#request({ broadcast });
  }

  #request(message: Given<SharedMessage>): boolean {
    if (this.#world.hasRuntime) return this.#module.request(SharedMessage.write(message))[0] === 1;
    const key = message.entry?.key;
    if (!this.#early.has(key)) {
      if (!message.entry || this.#early.size >= EARLY_KEYS_MAX) return false;
      this.#module.load().then(() => this.#request(this.#early.get(key)!), console.warn);
    }
    this.#early.set(key, message);
    return true;
  }
}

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

  /** Applies any page's write. Invalid JSON counts as a deletion. */
  apply(key: string, text: string | null): void {
    const value = text === null ? undefined : parsed(text);
    if (value === undefined) this.#values.delete(key);
    else this.#values.set(key, value);
    for (const listener of this.#listeners) call(() => listener(key, value));
  }
}

/** Parses JSON from another page. Returns undefined if it is invalid. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
