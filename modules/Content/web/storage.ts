// The studio's own IndexedDB database, which games' pages do not open. Calls reject if the browser refuses them.
const DATABASE = 'egregore.studio';
const TABLE = 'values';

export function readStored(key: string): Promise<unknown> {
  return run('readonly', (table) => table.get(key));
}

export async function writeStored(key: string, value: unknown): Promise<void> {
  await run('readwrite', (table) => table.put(value, key));
}

function run<T>(mode: IDBTransactionMode, request: (table: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(DATABASE, 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore(TABLE);
    opening.onerror = () => reject(opening.error!);
    opening.onsuccess = () => {
      const transaction = opening.result.transaction(TABLE, mode);
      const running = request(transaction.objectStore(TABLE));
      transaction.oncomplete = () => resolve(running.result);
      transaction.onabort = () => reject(transaction.error ?? running.error!);
      opening.result.close();
    };
  });
}
