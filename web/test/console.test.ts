import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { argumentsOf } from '../src/console/Call';
import { matching, Rows, SHOWN_MS, textOf } from '../src/console/changes';
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatMs,
  formatPeer,
  labelledValues,
  VALUES_MAX,
} from '../src/ui/format';

const coin = (id: number, x: number) => ({ id, x });

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

it("reads only fields that the server's records have", () => {
  const server = [
    'src/Egregore.Server.Core/Telemetry',
    ...['Access', 'Api', 'Nodes', 'Operations', 'Rooms', 'Routes'].map((folder) => `src/Egregore.Server/${folder}`),
    'modules/Helpers/Egregore.Helpers',
    'modules/Physics/Egregore.Physics.Server',
  ]
    .flatMap((folder) => readdirSync(new URL(`../../${folder}`, import.meta.url)).map((file) => `${folder}/${file}`))
    .filter((file) => file.endsWith('.cs'))
    .map(read)
    .join('')
    .replaceAll(/\/\/\/.*\n/g, '');
  const pages = ['web/src/console/types.ts', 'modules/Helpers/web/report.ts', 'modules/Physics/web/panel.ts'].map(read);
  const interfaces = [...pages.join('').matchAll(/^export interface (\w+) \{(.*?)^\}/gms)];
  expect(interfaces.length).toBeGreaterThan(30);
  for (const [, name, body] of interfaces) {
    const record = new RegExp(`record (?:struct )?${name}\\(.*?\\)(?:;|\\n\\{.*?^\\})`, 'ms').exec(server)?.[0];
    for (const [, field] of body!.matchAll(/^ {2}(\w+)\??:/gm))
      expect(record, `${name}.${field}`).toMatch(new RegExp(` ${field![0]!.toUpperCase()}${field!.slice(1)}\\b`));
  }
});

it('sends an empty field as the default value, as null, or as an empty text', () => {
  const parameters = [
    { name: 'count', type: 'Int32', isOptional: true },
    { name: 'limit', type: 'Int32?', isOptional: false },
    { name: 'note', type: 'String', isOptional: false },
    { name: 'coins', type: 'Int64', isOptional: true },
  ];
  const form = { count: '', limit: '', note: '', coins: '9007199254740993', $room: 'red' };
  expect(argumentsOf(parameters, form)).toEqual({ limit: null, note: '', coins: '9007199254740993' });
});

describe('rows', () => {
  it('briefly highlight changes since the last poll', () => {
    const rows = new Rows('id');
    rows.update([coin(1, 5), coin(2, 5)], 0);
    const changed = (nowMs: number) =>
      rows.all.flatMap((row) =>
        ['id', 'x'].filter((column) => rows.hasChanged(row, column, nowMs)).map((c) => c + row['id']),
      );
    expect(changed(0)).toEqual([]);
    rows.update([coin(1, 6), coin(2, 5), coin(3, 5)], 100);
    expect(changed(100)).toEqual(['x1', 'id3', 'x3']);
    rows.update([coin(1, 6), coin(2, 5), coin(3, 5)], 200);
    expect(changed(200)).toEqual(['x1', 'id3', 'x3']);
    expect(changed(101 + SHOWN_MS)).toEqual([]);
  });

  it('are recognised by a key that is a struct', () => {
    const rows = new Rows('at');
    rows.update([{ at: { x: 1, z: 2 }, gold: 5, gems: 1 }], 0);
    rows.update([{ at: { x: 1, z: 2 }, gold: 6, gems: 1 }], 100);
    expect(['at', 'gold', 'gems'].filter((column) => rows.hasChanged(rows.all[0]!, column, 100))).toEqual(['gold']);
  });

  it('are new where the table was empty at first', () => {
    const rows = new Rows('id');
    rows.update([], 0);
    rows.update([coin(1, 5)], 100);
    expect(rows.hasChanged(rows.all[0]!, 'x', 100)).toBe(true);
  });

  it('are filtered by all search words, using their displayed text', () => {
    const rows = [
      { player: 'a1', at: { x: 1 } },
      { player: 'b2', at: { x: 2 } },
    ];
    const shown = (value: unknown) => (value === 'a1' ? 'Ada' : textOf(value));
    expect(matching(rows, ' ada  x ', shown)).toEqual([rows[0]]);
    expect(matching(rows, 'ada 2', shown)).toEqual([]);
    expect(matching(rows, ' ', shown)).toBe(rows);
  });
});

it('labels the values of a report that has no panel', () => {
  const report = { itemsSold: 1234.5, isOpen: false, tags: ['a', 2], none: [], shops: [{ ownerName: 'Ada' }] };
  expect(labelledValues(report)).toEqual([
    ['Items sold', '1,234.5'],
    ['Is open', 'no'],
    ['Tags', 'a; 2'],
    ['None', '–'],
    ['Shops › 1 › owner name', 'Ada'],
  ]);
  expect(labelledValues(7)).toEqual([['Value', '7']]);
  expect(labelledValues(Array.from({ length: 999 }, () => report))).toHaveLength(VALUES_MAX);
});

it('formats values for display', () => {
  expect([formatBytes(0), formatBytes(1536), formatBytes(200 * 1024), formatBytes(5e12)]).toEqual([
    '0 B',
    '1.5 KiB',
    '200 KiB',
    '4.5 TiB',
  ]);
  expect([formatCount(1234.4), formatCount(12_345_678)]).toEqual(['1,234', '12.3 M']);
  expect([formatDuration(5.7), formatDuration(125), formatDuration(7300)]).toEqual(['5 s', '2 min', '2 h 1 min']);
  expect([formatMs(null), formatMs(0), formatMs(0.031), formatMs(2.25), formatMs(33.3)]).toEqual([
    '–',
    '0 ms',
    '0.03 ms',
    '2.3 ms',
    '33 ms',
  ]);
  expect([formatPeer('0123456789', 'Ada'), formatPeer('0123456789', '')]).toEqual(['Ada', '01234567']);
});
