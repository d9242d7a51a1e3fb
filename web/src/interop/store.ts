import { messageOf } from './errors';

/**
 * A key-value store in IndexedDB: identities, and the data of modules. If IndexedDB is refused (private windows),
 * damaged or full, a value that cannot be stored stays in memory while the page lives, and the player is told.
 */
const DATABASE = 'egregore';
const TABLE = 'values';
/** If the browser has not opened the database by then, it counts as unavailable. */
const SILENT_MS = 10_000;

const memory = new Map<string, unknown>();
let database: Promise<IDBDatabase | null> | null = null;
let degraded: string | null = null;
let onDegraded: (reason: string) => void = () => {};

/** Sets the handler that gets a sentence for the player when a value cannot be stored permanently. */
export function storeOnDegraded(handler: (reason: string) => void): void {
  onDegraded = handler;
  if (degraded !== null) handler(degraded);
}

/** For {@link tabValue}: set while the tab is away from its game, at `/account` or at a sign-in provider. */
export const SIGN_IN_REDIRECT = 'egregore.detour';

/** For {@link tabValue}: the URL of the page that has left for a sign-in provider. */
export const SIGN_IN = 'egregore.sign-in';

/**
 * A sign-in returns to a fixed URL. This puts the page's query back, so call it before anything reads that. If this tab
 * began no sign-in, an attacker's link has, and its code is discarded.
 */
export function restoreQuery(): void {
  if (!location.hash.startsWith('#egregore-')) return;
  const before = tabValue(SIGN_IN);
  history.replaceState(history.state, '', before ? before.split('#')[0] + location.hash : location.href.split('#')[0]);
}

/** Reads a text that survives a reload of this tab, after writing it if given; null where storage is blocked. */
export function tabValue(key: string, value?: string): string | null {
  try {
    if (value !== undefined) sessionStorage.setItem(key, value);
    return sessionStorage.getItem(key);
  } catch {
    return null;
  }
}

const NAME = 'egregore.name';

/** The name under which this tab has last played, or else this browser; empty if there is none. */
export function rememberedName(): string {
  try {
    return tabValue(NAME) ?? localStorage.getItem(NAME) ?? '';
  } catch {
    return '';
  }
}

export function rememberName(name: string): void {
  try {
    localStorage.setItem(NAME, tabValue(NAME, name) ?? name);
  } catch {
    // The browser blocks storage.
  }
}

/** Reads any structured-cloneable value, such as a key pair that cannot be exported. */
export async function readValue(key: string): Promise<unknown> {
  if (memory.has(key)) return memory.get(key);
  return (await run('readonly', (table) => table.get(key)))?.value;
}

export async function writeValue(key: string, value: unknown, method: 'put' | 'add' = 'put'): Promise<boolean> {
  const isStored = await run('readwrite', (table) => table[method](value, key));
  if (isStored) memory.delete(key);
  else memory.set(key, value);
  return isStored !== null;
}

async function run<T>(
  mode: IDBTransactionMode,
  request: (table: IDBObjectStore) => IDBRequest<T>,
  isRetry = false,
): Promise<{ value: T } | null> {
  const opening = storeOpen();
  const opened = await opening;
  if (!opened) return null;
  try {
    return await new Promise((resolve, reject) => {
      const transaction = opened.transaction(TABLE, mode);
      const running = request(transaction.objectStore(TABLE));
      transaction.oncomplete = () => resolve({ value: running.result });
      transaction.onabort = transaction.onerror = () => reject(transaction.error ?? running.error);
    });
  } catch (error) {
    // iOS closes connections in the background, and does not always say so.
    if (!isRetry) {
      opened.close();
      if (database === opening) database = null;
      return run(mode, request, true);
    }
    const isFull = (error as Error).name === 'QuotaExceededError';
    warn(
      isFull
        ? 'This device has no room left. New data will be lost when you close the page; existing data is safe.'
        : `Some of this page's stored data cannot be read or written (${messageOf(error)}). You can keep playing.`,
    );
    return null;
  }
}

/** Opens the database, unless it is open. Null if the browser refuses. */
export function storeOpen(): Promise<IDBDatabase | null> {
  return (database ??= open());
}

function open(): Promise<IDBDatabase | null> {
  return new Promise((resolve) => {
    const refuse = (error: unknown) => {
      clearTimeout(timer);
      warn(`Browser storage is unavailable (${messageOf(error)}). You can play, but a reload makes you a new player.`);
      resolve(null);
    };
    const timer = setTimeout(refuse, SILENT_MS, 'it does not answer');
    try {
      const request = indexedDB.open(DATABASE, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(TABLE);
      request.onerror = () => refuse(request.error);
      request.onsuccess = () => {
        clearTimeout(timer);
        resolve(request.result);
      };
    } catch (error) {
      refuse(error);
    }
  });
}

function warn(reason: string): void {
  if (reason === degraded) return;
  degraded = reason;
  onDegraded(reason);
}
