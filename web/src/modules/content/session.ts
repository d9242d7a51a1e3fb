import type { Module, World } from '../../client/main';
import { showNotice } from './dom';
import { readFields, type Fields } from './fields';
import { Order } from './sharing_generated';
import { browse, listKinds, open, readAnswer, type Kind, type Reply, type Thing } from './wire';

export let world: World;
export let kinds: Kind[] = [];
let content: Module;
const listeners = new Set<(thing: Thing) => void>();

export async function connect(joined: World): Promise<void> {
  world = joined;
  content = await world.module('content').load();
  kinds = ask(listKinds()).kinds;
  content.onEvent((event) => {
    const { things, text } = readAnswer(event);
    for (const listener of listeners) things.forEach(listener);
    if (text) showNotice(text);
  });
}

export function ask(question: Uint8Array): Reply {
  return readAnswer(content.request(question));
}

/** Subscribes to changes of assets, and returns a function that unsubscribes. */
export function onAsset(listener: (thing: Thing) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function kindOf(name: string): Kind | undefined {
  return kinds.find((kind) => kind.name === name);
}

/** Null if the asset is invalid. */
export function fieldsOf(thing: Thing): Fields | null {
  const { fields } = ask(open(thing.creation));
  return fields.length ? readFields(fields) : null;
}

/** An accepted asset. If the library lacks it, this starts to fetch it. */
export function findAsset(id: string): Thing | undefined {
  return ask(browse(id, '', Order.Newest, 100)).things.find((thing) => thing.id === id);
}
