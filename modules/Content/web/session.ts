import type { Module, World } from '@web/src/client/main';
import { showNotice } from './dom';
import { readFields, type Fields } from './fields';
import { Order } from './sharing_generated';
import { readResponse, writeRequest, type AssetInfo, type Kind, type Reply, type Request } from './wire';

export let world: World;
export let kinds: Kind[] = [];
/** Whether the game sells assets, and so shares them only through the server. */
export let needsServer = true;
let content: Module;
const listeners = new Set<(asset: AssetInfo) => void>();

export async function connect(joined: World): Promise<void> {
  world = joined;
  content = await world.module('content').load();
  ({ kinds, needsServer } = request('ListKinds'));
  content.onEvent((event) => {
    const { assets, text } = readResponse(event);
    for (const listener of listeners) assets.forEach(listener);
    if (text) showNotice(text);
  });
}

export function request(...args: Request): Reply {
  return readResponse(content.request(writeRequest(...args)));
}

/** Subscribes to changes of assets, and returns a function that unsubscribes. */
export function onAsset(listener: (asset: AssetInfo) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function kindOf(name: string): Kind | undefined {
  return kinds.find((kind) => kind.name === name);
}

/** Null if the asset is invalid. */
export function fieldsOf(asset: AssetInfo): Fields | null {
  const { fields } = request('Open', asset.bytes);
  return fields.length ? readFields(fields) : null;
}

/** An accepted asset. If the library lacks it, this starts to fetch it. */
export function findAsset(id: string): AssetInfo | undefined {
  return request('Browse', id, '', Order.Newest, 100).assets.find((asset) => asset.id === id);
}
