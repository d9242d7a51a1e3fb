// The network overlay depends on the client. The client knows it only as a `NetworkBundle`.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, expectTypeOf, it } from 'vitest';
import type { NetworkBundle } from '../src/client/monitoring';

const SOURCES = new URL('../src/', import.meta.url);

it('imports nothing from src/network into another folder, not even a type', () => {
  const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
  const importers = files.filter((file) => /'(\.\.\/)+network\//.test(readFileSync(new URL(file, SOURCES), 'utf8')));

  expect(files).not.toEqual([]);
  expect(importers).toEqual([]);
});

// `npm run check` verifies this.
expectTypeOf<typeof import('../src/network/main')>().toExtend<NetworkBundle>();
