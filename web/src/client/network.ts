// What loads the network overlay and the simulation of a slow network. Both are in the bundle network/main.ts.
import { setTransmit } from '../interop/carry';
import { tabValue } from '../interop/store';
import { importBundle } from './bundles';
import type { GameDescription } from './description';
import { logError } from './table';
import type { World } from './world';

/** In `sessionStorage`: whether the overlay is open, so that it stays open after a reload. */
export const OVERLAY_OPEN = 'egregore.network';

let isRequested = false;
let current: World | undefined;

/** Reads the page's address, and its frame if the parent has the same origin. Call it before anything connects. */
export async function prepareNetwork(search: string, { isDevelopment }: GameDescription): Promise<void> {
  const [query, frame] = [new URLSearchParams(search), globalThis.frameElement as HTMLElement | null];
  const has = (name: string) => query.has(name) || !!frame?.hasAttribute(`data-${name}`);
  isRequested = has('network');
  if (!['line', 'delay', 'jitter', 'loss'].some(has)) return;
  if (!isDevelopment)
    return console.warn('line, delay, jitter and loss need a server with DOTNET_ENVIRONMENT=Development.');
  const { followConditions, simulate } = await importBundle('network');
  followConditions(search, frame);
  setTransmit(simulate());
}

/** Lets F3 toggle a world's overlay, and opens it if the page has asked for that. */
export function offerOverlay(world: World): void {
  current = world;
  addEventListener('keydown', onKey);
  if (isRequested || tabValue(OVERLAY_OPEN)) world.toggleNetwork(true).catch(logError);
}

function onKey(event: KeyboardEvent): void {
  const isModified = event.shiftKey || event.ctrlKey || event.altKey || event.metaKey;
  if (event.key !== 'F3' || isModified || event.defaultPrevented || current!.status === 'refused') return;
  event.preventDefault();
  if (!event.repeat) current!.toggleNetwork().catch(logError);
}
