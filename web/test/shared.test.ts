import { expect, it } from 'vitest';
import type { Module } from '../src/client/module';
import { SharedMap, SharedState } from '../src/client/shared';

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

it('says which module a game lacks', () => {
  const state = new SharedState({ modules: [], module: () => ({}) as Module }, () => {});
  expect(() => state.broadcast(1)).toThrow(/add new SharedStateModule\(\)/);
  expect(() => state.map.set('a', 1)).toThrow(/add new SharedStateModule\(\)/);
});
