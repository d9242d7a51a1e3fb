// The bundle behind `loadMap`.
import type { TiledMap } from '../../npm/api';
import { EgregoreError } from '../interop/errors';
import { send, unreachable } from '../interop/http';
import { mapOf } from './draw';
import type { Drawing } from './drawing';

/** For each file. A map's images download at the same time, and can be large. */
const TIMEOUT_MS = 120_000;

/** `folder` is the address of the server's maps, with a final slash. */
export async function loadMap(folder: string, name: string): Promise<TiledMap> {
  const drawing = JSON.parse(await (await download(`${name}.json`)).text()) as Drawing;
  const images = drawing.images.map(async ({ file }) => {
    // The build has warned of it.
    if (!file) return null;
    // Tiled ignores colour profiles too, and a transparent colour must match exactly.
    return createImageBitmap(await download(file), { colorSpaceConversion: 'none' }).catch(() => {
      throw new EgregoreError('bad-response', `An image of the map ${name} is damaged: ${folder}${file}`);
    });
  });
  return mapOf(drawing, await Promise.all(images));

  async function download(file: string): Promise<Blob> {
    const response = await send(folder + encodeURIComponent(file), { timeoutMs: TIMEOUT_MS });
    if (response.status === 404 && file.endsWith('.json')) {
      const advice = "Use its name in TiledMaps, such as 'DarkCave' for dark-cave.tmx.";
      throw new EgregoreError('bad-arguments', `The game has no map '${name}'. ${advice}`);
    }
    const blob = response.ok && (await response.blob().catch(() => null));
    if (!blob) throw unreachable();
    return blob;
  }
}
