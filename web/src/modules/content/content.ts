import { ByteBuffer } from 'flatbuffers';
import { Creation } from './content_generated';
import type { Module } from '../../client/main';
import { draw } from './draw';
import { browse, readAnswer } from './wire';

/** Accepted assets, the newest first; from `world.module('content')`. An empty `kind` means all kinds. */
export function newestThings(
  content: Pick<Module, 'request'>,
  count: number,
  kind = '',
): { id: string; name: string; creation: Uint8Array }[] {
  return readAnswer(content.request(browse('', kind, 0, count))).things.map(({ id, texts: [name = ''], creation }) => ({
    id,
    name,
    creation,
  }));
}

/**
 * Draws a thing that a player has made on a canvas, which gets the picture's size. `cutOut` leaves out what lies behind
 * a character or an item, so that it can stand in a game's own picture.
 */
export async function drawThing(canvas: HTMLCanvasElement, creation: Uint8Array, cutOut = false): Promise<void> {
  const bytes = creation.slice();
  const id = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
  draw(canvas, id, Creation.getRootAsCreation(new ByteBuffer(bytes)), cutOut);
}
