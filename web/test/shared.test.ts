import { expect, it } from 'vitest';
import { SharedMap } from '../src/client/shared';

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

  map.take('a', '1')();
  const seen: [string, unknown][] = [];
  map.onChange((key, value) => seen.push([key, value]));
  map.take('a', '{')();
  map.take('c', 'null')();
  expect(seen).toEqual([
    ['a', 1],
    ['a', undefined],
    ['c', null],
  ]);
  expect([...map]).toEqual([['c', null]]);
});
