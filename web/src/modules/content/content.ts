import type { Module } from '../../client/main';
import { draw } from './picture';
import { readResponse, writeRequest } from './wire';

/** Accepted assets, the newest first; from `world.module('content')`. An empty `kind` means all kinds. */
export function newestAssets(content: Pick<Module, 'request'>, count: number, kind = '') {
  const { assets } = readResponse(content.request(writeRequest('Browse', '', kind, 0, count)));
  return assets.map(({ id, texts: [name = ''], bytes }) => ({ id, name, bytes }));
}

/** Draws an asset of a standard kind on a canvas, which gets the image's size. `cutOut` omits the background. */
export async function drawAsset(canvas: HTMLCanvasElement, bytes: Uint8Array, cutOut = false): Promise<void> {
  draw(canvas, new Uint8Array(await crypto.subtle.digest('SHA-256', bytes.slice())), bytes, cutOut);
}
