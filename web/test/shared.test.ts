import { expect, it } from 'vitest';
import type { Module } from '../src/client/module';
import { SharedMap, SharedState } from '../src/client/shared';
import { SharedMessage } from '../src/client/shared_generated';

it('reports existing values and changes, and treats invalid JSON as a deletion', () => {
  const written: [string, string | null][] = [];
  const map = new SharedMap((key, value) => written.push([key, value]) > 0);
  expect(map.set('a', { x: 1 })).toBe(true);
  expect(map.set('b', undefined)).toBe(false);
  expect(map.delete('a')).toBe(true);
  expect(written).toEqual([
    ['a', '{"x":1}'],
    ['a', null],
  ]);

  map.apply('a', '1');
  const seen: [string, unknown][] = [];
  map.onChange((key, value) => seen.push([key, value]));
  map.apply('a', '{');
  map.apply('c', 'null');
  expect(seen).toEqual([
    ['a', 1],
    ['a', undefined],
    ['c', null],
  ]);
  expect([...map]).toEqual([['c', null]]);
});

it('keeps the newest writes of a few keys until .NET runs', async () => {
  const written: unknown[] = [];
  const loaded = Promise.resolve();
  const request = (bytes: Uint8Array) => (written.push(SharedMessage.read(bytes).entry?.value), Uint8Array.of(1));
  const module = { onEvent() {}, load: () => loaded, request } as unknown as Module;
  const world = { hasRuntime: false, module: () => module };
  const state = new SharedState(world, () => {});
  expect(state.broadcast(1)).toBe(false);
  for (let key = 0; key < 20; key++) expect(state.map.set(`${key}`, 1)).toBe(key < 16);
  expect(state.map.set('0', 2)).toBe(true);
  expect(written).toEqual([]);

  world.hasRuntime = true;
  await loaded;
  expect(written).toEqual(['2', ...Array(15).fill('1')]);
});
