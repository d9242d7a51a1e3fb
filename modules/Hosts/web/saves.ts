// Save slots are among the device's files: `saves/PLAYER/SLOT/info` is JSON, and `saves/PLAYER/SLOT/file` is the save.
import type { SavedRoom } from '@web/npm/api';
import { fromUtf8 } from '@web/src/interop/bytes';
import { openFolder } from './disk';
import { page } from './page';
import type { Files } from './types';

/** The name of the disk with the device's rooms, shared tables and saves. */
export const DEVICE = 'device';

export const savesFolder = (player = page.owner) => `saves/${player}/`;

export async function listSaves(): Promise<SavedRoom[]> {
  return [...(await readFolder(savesFolder()))]
    .filter(([key]) => key.endsWith('/info'))
    .map(([, info]) => JSON.parse(fromUtf8(info)) as SavedRoom)
    .sort((a, b) => a.slot - b.slot);
}

export async function readSave(save: number | Blob): Promise<Uint8Array<ArrayBuffer>> {
  if (typeof save !== 'number') return new Uint8Array(await save.arrayBuffer());
  const [file] = (await readFolder(`${savesFolder()}${save}/file`)).values();
  if (!file) throw page.error('bad-save', `This device has no save in slot ${save}.`);
  return file.slice();
}

async function readFolder(prefix: string): Promise<Files> {
  const folder = await openFolder(DEVICE, prefix, (problem) => {
    throw page.error('storage-unavailable', problem!);
  });
  await folder.close();
  return folder.files;
}
