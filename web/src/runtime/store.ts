import type { ByteView } from '../interop/bytes';

/** The maximum size of one value, in bytes. */
const VALUE_BYTES_MAX = 32 * 1024 * 1024;

/** The player's part of interop/store.ts. */
export interface PlayerStore {
  read(key: string): Promise<unknown>;
  write(key: string, value: unknown): Promise<boolean>;
}

/** The functions that C# imports. It reads in two steps, because a promise cannot carry bytes. */
export function storeImports(store: () => PlayerStore) {
  const loaded = new Map<string, Uint8Array>();
  return {
    /** Resolves to the value's length; -1 if it is absent. */
    async storeLoad(key: string): Promise<number> {
      const value = await store().read(key);
      if (!(value instanceof Uint8Array)) return -1;
      loaded.set(key, value);
      return value.byteLength;
    },
    /** The bytes that `storeLoad` found, once; empty afterwards. */
    storeTake(key: string): Uint8Array {
      const value = loaded.get(key) ?? new Uint8Array();
      loaded.delete(key);
      return value;
    },
    /** Resolves to false when the value was too large or could only be kept in memory. */
    storeSave: async (key: string, bytes: ByteView) =>
      bytes.byteLength <= VALUE_BYTES_MAX && store().write(key, bytes.slice()),
  };
}
