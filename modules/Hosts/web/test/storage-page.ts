import { deleteDB } from 'idb';
import { readValue, storeOnDegraded, writeValue } from '@web/src/interop/store';
import { openDisk, openFolder } from '../disk';
import { page } from '../page';

const connections: IDBDatabase[] = [];
const problems: (string | null)[] = [];

const open = indexedDB.open.bind(indexedDB);
indexedDB.open = (name, version) => {
  const request = open(name, version);
  request.addEventListener('success', () => connections.push(request.result));
  return request;
};

/** Like iOS in the background: without an event, and every later transaction throws. */
function closeConnections(): string[] {
  return connections.splice(0).map((connection) => (connection.close(), connection.name));
}

const storage = {
  async values() {
    storeOnDegraded((problem) => problems.push(problem));
    await writeValue('first', 1);
    closeConnections();
    const read = await readValue('first');
    closeConnections();
    const areStored = await Promise.all([writeValue('second', 2), writeValue('third', 3)]);
    return { read, areStored, problems };
  },

  async files(isDeleted: boolean) {
    Object.assign(page, { game: { name: 'Cellar' } });
    const disk = await openDisk('device', (problem) => problems.push(problem));
    const commit = (number: number, ...writes: [string, Uint8Array | null][]) =>
      disk.write({ number, timeMs: 0, writes });
    await commit(1, ['first', Uint8Array.of(1)], ['second', Uint8Array.of(2)]);
    const [name] = closeConnections();
    if (isDeleted) await deleteDB(name!);
    const saves = await openFolder('device', 'saves/', (problem) => problems.push(problem));
    await saves.write({ number: 1, timeMs: 0, writes: [['saves/0', Uint8Array.of(4)]] });
    await commit(2, ['second', null], ['third', Uint8Array.of(3)]);
    await disk.close();
    const { files } = await openDisk('device');
    return { files: [...files].map(([key, bytes]) => [key, ...bytes]), problems };
  },
};

declare global {
  interface Window {
    storage: typeof storage;
  }
}

window.storage = storage;
