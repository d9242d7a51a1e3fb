import type { Module } from '@web/src/client/main';
import { draw } from './picture';
import { readResponse, writeRequest, type AssetInfo, type Reply, type Request } from './wire';

export { AssetStatus } from './sharing_generated';

/** Sends one of the studio's requests to the loaded `world.module('content')`, such as `'Share', bytes`. */
export function requestContent(content: Pick<Module, 'request'>, ...request: Request): Reply {
  return readResponse(content.request(writeRequest(...request)));
}

/** Calls a listener when an asset's status, tally or ratings change. */
export function onAssetChanged(content: Pick<Module, 'onEvent'>, listener: (asset: AssetInfo) => void) {
  return content.onEvent((event) => readResponse(event).assets.forEach((asset) => listener(asset)));
}

/** Accepted assets, the newest first; from `world.module('content')`. An empty `kind` means all kinds. */
export function newestAssets(content: Pick<Module, 'request'>, count: number, kind = '') {
  const { assets } = requestContent(content, 'Browse', '', kind, 0, count);
  return assets.map(({ id, texts: [name = ''], bytes, isGroup }) => ({ id, name, bytes, isGroup }));
}

/** Draws an asset of a standard kind on a canvas, which gets the image's size. `cutOut` omits the background. */
export async function drawAsset(canvas: HTMLCanvasElement, bytes: Uint8Array, cutOut = false): Promise<void> {
  draw(canvas, new Uint8Array(await crypto.subtle.digest('SHA-256', bytes.slice())), bytes, cutOut);
}
