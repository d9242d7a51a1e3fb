import { openDB, type IDBPDatabase } from 'idb';
import { sleep } from '@web/src/interop/clock';
import { messageOf } from '@web/src/interop/errors';
import { page } from './page';
import type { Commit, Files } from './types';

const TABLE = 'files';
/** How long to wait for a database, or for a tab that has the lock and does not answer. */
const SILENT_MS = 20_000;

const FULL = 'This device has no storage left. You can play on, but new progress is lost when you close the page.';
const TAKEN = 'This game is running in another tab. Leave it there, and try again.';

/** Gets a sentence for the player when storing fails, and null when it works again. */
type OnProblem = (text: string | null) => void;

/** Opens one of the game's stores for this tab alone. Rejects with `storage-unavailable` if another tab has it. */
export async function openDisk(name: string, onProblem: OnProblem = console.warn): Promise<Disk> {
  const unlock = await lock(databaseOf(name));
  if (!unlock) throw page.error('storage-unavailable', TAKEN);
  return open(name, '', onProblem, unlock);
}

/** Opens the files with a prefix, without the lock. That suits only files that do not depend on others. */
export function openFolder(name: string, prefix: string, onProblem: OnProblem): Promise<Disk> {
  return open(name, prefix, onProblem, () => {});
}

/** A server's files in IndexedDB. If that is full or blocked, the game goes on in memory, and the player is told. */
export class Disk {
  /** As they were when it was opened. */
  readonly files: Files;
  #database: IDBPDatabase | null;
  readonly #onProblem: OnProblem;
  readonly #unlock: () => void;
  /** A failed commit stays here and joins the next one, so the stored journal never has a gap. */
  readonly #unwritten = new Map<string, Uint8Array | null>();
  /** To store them again if the browser deletes the database. */
  readonly #stored: Files;
  #waiting: Commit[] = [];
  #written = Promise.resolve();
  #hasFailed = false;

  constructor(database: IDBPDatabase | null, files: Files, onProblem: OnProblem, unlock: () => void) {
    [this.#database, this.files, this.#onProblem, this.#unlock] = [database, files, onProblem, unlock];
    this.#stored = new Map(files);
  }

  /** Resolves, in order, when the commit is stored or its failure was reported. Number 0 replaces all files. */
  write(commit: Commit): Promise<void> {
    if (this.#database && this.#waiting.push(commit) === 1) this.#written = this.#written.then(() => this.#flush());
    return this.#written;
  }

  /** Finishes the writes, and lets other tabs open it. */
  async close(): Promise<void> {
    await this.#written;
    this.#database?.close();
    this.#unlock();
  }

  async #flush(): Promise<void> {
    for (const commit of this.#waiting.splice(0)) this.#merge(commit);
    try {
      await this.#transact().catch(() => this.#reopen().then(() => this.#transact()));
    } catch (error) {
      if (!this.#hasFailed) this.#onProblem(problemOf(error));
      this.#hasFailed = true;
      return;
    }
    for (const [key, bytes] of this.#unwritten) {
      if (bytes) this.#stored.set(key, bytes);
      else this.#stored.delete(key);
    }
    this.#unwritten.clear();
    if (this.#hasFailed) this.#onProblem(null);
    this.#hasFailed = false;
  }

  #transact(): Promise<void> {
    return transact(this.#database!, this.#unwritten);
  }

  /** iOS closes connections in the background, and so does any browser that clears a site's data. */
  async #reopen(): Promise<void> {
    this.#database!.close();
    this.#database = await connect(this.#database!.name);
    // The database may be a new one, to which another Disk has written already.
    const present = new Set(await this.#database.getAllKeys(TABLE));
    for (const [key, bytes] of this.#stored) {
      if (!present.has(key) && !this.#unwritten.has(key)) this.#unwritten.set(key, bytes);
    }
  }

  #merge({ number, writes }: Commit): void {
    if (number === 0) {
      this.#unwritten.clear();
      for (const key of this.#stored.keys()) this.#unwritten.set(key, null);
    }
    for (const [key, bytes] of writes) {
      if (bytes || this.#stored.has(key)) this.#unwritten.set(key, bytes);
      else this.#unwritten.delete(key);
    }
  }
}

/** Several games may share an origin, as on a portal. */
const databaseOf = (name: string) => `egregore.hosts/${page.game.name}/${name}`;

async function open(name: string, prefix: string, onProblem: OnProblem, unlock: () => void): Promise<Disk> {
  try {
    const database = await connect(databaseOf(name));
    const { store, done } = database.transaction(TABLE);
    const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
    const [keys, values] = await Promise.all([store.getAllKeys(range), store.getAll(range), done]);
    return new Disk(database, new Map(keys.map((key, i) => [key as string, values[i]])), onProblem, unlock);
  } catch (error) {
    onProblem(problemOf(error));
    return new Disk(null, new Map(), onProblem, unlock);
  }
}

async function connect(name: string): Promise<IDBPDatabase> {
  const opening = openDB(name, 1, { upgrade: (database) => void database.createObjectStore(TABLE) });
  const database = await Promise.race([opening, sleep(SILENT_MS)]);
  if (!database) throw new Error('it does not answer');
  return database;
}

async function transact(database: IDBPDatabase, writes: Map<string, Uint8Array | null>): Promise<void> {
  const transaction = database.transaction(TABLE, 'readwrite', { durability: 'strict' });
  const { store, done } = transaction;
  const requests: Promise<unknown>[] = [done];
  try {
    // A view would be stored with its whole buffer.
    for (const [key, bytes] of writes) requests.push(bytes ? store.put(bytes.slice(), key) : store.delete(key));
  } catch (error) {
    requests.push(Promise.reject(error));
    transaction.abort();
  }
  await Promise.all(requests);
}

function problemOf(error: unknown): string {
  return (error as Error | null)?.name === 'QuotaExceededError'
    ? FULL
    : `This browser cannot store the game, so progress is lost when you close the page. (${messageOf(error)})`;
}

/**
 * Resolves to a function that unlocks, or to null if another tab has the lock. After a reload, the previous page may
 * hold it for seconds. So the holder is asked: an open page answers, and a closing one releases it.
 */
export function lock(name: string): Promise<(() => void) | null> {
  const channel = new BroadcastChannel(name);
  const taken = new AbortController();
  const timer = setTimeout(() => taken.abort(), SILENT_MS);
  channel.onmessage = ({ data }) => data === 'taken' && taken.abort();
  return new Promise((resolve) => {
    const hold = () => {
      clearTimeout(timer);
      channel.onmessage = ({ data }) => data === 'free?' && channel.postMessage('taken');
      return new Promise<void>((unlock) => resolve(() => (channel.close(), unlock())));
    };
    navigator.locks.request(name, { signal: taken.signal }, hold).catch(() => {
      channel.close();
      // A frame without locks has no storage either.
      resolve(taken.signal.aborted ? null : () => {});
    });
    channel.postMessage('free?');
  });
}
