import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Drawing } from '@web/src/maps/drawing';
import { ValueKind } from '../content_generated';
import { withDependencies, type Mod } from '../dependencies';
import { layersOf } from '../editor/graph';
import { drawLine, floodFill, formatGrid, resize } from '../editor/grid';
import { History } from '../editor/history';
import { readFields, reindex, withDefaults, writeFields, type Form } from '../fields';
import { readPng } from '../formats/png';
import { readTiled, TiledChoices } from '../formats/tiled';
import { joinNodes, locate, readYarn, renameNode, splitNodes, withOption } from '../formats/yarn';

const form = (name: string, kind: ValueKind, more: Partial<Form> = {}): Form => ({
  name,
  kind,
  min: 0,
  max: 255,
  isWhole: true,
  isOptional: false,
  options: [],
  editor: '',
  fields: [],
  initial: null,
  width: 0,
  height: 0,
  ...more,
});
const tiles = form('tiles', ValueKind.Grid, {
  min: 2,
  max: 8,
  width: 2,
  height: 2,
  options: ['. #fff Floor', '# #000 Stone wall'],
});

describe('fields', () => {
  const steps = form('next', ValueKind.List, { fields: [form('', ValueKind.Number, { editor: 'steps' })] });
  const record = form('', ValueKind.Record, {
    fields: [
      form('name', ValueKind.Text, { initial: 'Axe' }),
      form('damage', ValueKind.Number, { min: 3 }),
      form('item', ValueKind.Number, { isOptional: true, editor: 'items' }),
      form('isRare', ValueKind.Flag),
      form('code', ValueKind.Bytes),
      steps,
      tiles,
    ],
  });
  const value = {
    name: 'Ünï',
    damage: 1,
    item: 1,
    isRare: true,
    code: Uint8Array.of(7),
    next: [0, 1, 2],
    tiles: '##\n..',
  };

  it.each([null, 0])('survive encoding, with an optional field of %s', (item) => {
    expect(readFields(writeFields(record, { ...value, item }))).toEqual({ ...value, item });
  });

  it('get defaults where a stored draft no longer fits', () => {
    expect(withDefaults(record, value)).toEqual(value);
    expect(withDefaults(record, { damage: 'high', gone: 1 })).toEqual({
      name: 'Axe',
      damage: 3,
      item: null,
      isRare: false,
      code: new Uint8Array(),
      next: [],
      tiles: '..\n..',
    });
  });

  it('keep their references when a list loses an element', () => {
    const move = (index: number) => [0, null, 1][index] ?? null;
    expect(reindex(record, value, 'steps', move)).toEqual({ ...value, next: [0, 1, 1] });
    expect(reindex(record, value, 'items', move)).toEqual({ ...value, item: null });
  });
});

it('undoes typing as one step, and drops the redo steps after a change', () => {
  const history = new History<string>();
  history.push('');
  history.push('a', 'name');
  history.push('ab', 'name');
  expect([history.move(-1), history.move(-1), history.move(1), history.move(-1)]).toEqual(['', null, 'ab', '']);
  history.push('c', 'name');
  expect([history.move(1), history.move(-1)]).toEqual([null, '']);
});

it('draws lines without gaps, which a fill does not cross', () => {
  const grid = resize([], 3, 3, '.');
  drawLine(grid, [0, 2], [2, 0], '#');
  floodFill(grid, [0, 0], '~');
  floodFill(grid, [0, 0], '~');
  expect(formatGrid(resize(grid, 4, 2, '_'))).toBe('~~#_\n~#._');
});

describe('Tiled', () => {
  const layer = (...numbers: number[]) => ({ cells: numbers.map((number) => number && (number << 3) | 4) });
  const map = (width: number, rows: string[], ...layers: object[]) =>
    ({
      width,
      height: rows.length,
      rows,
      layers,
      tiles: ['', 'stone WALL', ''].map((name) => ({ class: name })),
    }) as Drawing;
  afterEach(() => void vi.unstubAllGlobals());

  it("starts with the classes that the palette has, and with the map's own walls", () => {
    const choices = new TiledChoices(map(2, ['..', '#~'], layer(1, 2, 1, 1), {}), tiles);
    expect(formatGrid(choices.toGrid())).toBe('.#\n#.');
  });

  it('lets the uppermost chosen tile decide, separately for each layer', () => {
    const choices = new TiledChoices(map(2, ['..', '..'], layer(1, 1, 1, 3), layer(0, 1, 3, 0)), tiles);
    choices.at(0, 0)[0]!.symbol = '#';
    choices.at(1, 0)[1]!.symbol = '.';
    expect(formatGrid(choices.toGrid())).toBe('#.\n#.');
  });

  it('cuts and extends a map to the size of the field', () => {
    const wide = map(9, ['.........'], layer(2, 1, 1, 1, 1, 1, 1, 2, 2));
    expect(formatGrid(new TiledChoices(wide, tiles).toGrid())).toBe('#......#\n........');
    const fixed = { ...tiles, max: 0, width: 3, height: 2 };
    expect(formatGrid(new TiledChoices(map(2, ['..', '..'], layer(1, 1, 2, 2)), fixed).toGrid())).toBe('...\n##.');
  });

  it('uploads the map and its tilesets, but no image', async () => {
    const fetch = vi.fn(async (_: string, __: RequestInit) => Response.json({ detail: 'No.' }, { status: 400 }));
    vi.stubGlobal('fetch', fetch);
    vi.stubGlobal('location', { href: 'https://play.example/studio' });
    const files = [new File(['<tileset/>'], 'a.tsx'), new File(['<map />'], 'b.tmx'), new File(['x'], 'c.png')];
    await expect(readTiled(files)).rejects.toThrow('No.');
    expect(JSON.parse(fetch.mock.calls[0]![1].body as string)).toEqual({
      map: 'b.tmx',
      files: { 'a.tsx': btoa('<tileset/>'), 'b.tmx': btoa('<map />') },
    });
    await expect(readTiled([files[2]!])).rejects.toThrow('Choose one map');
    await expect(readTiled([new File([new Uint8Array(2 << 20)], 'b.tmx')])).rejects.toThrow('too large');
  });
});

it('refuses a foreign or huge image before decoding it', async () => {
  await expect(readPng(new Uint8Array(99), tiles)).rejects.toThrow('not a PNG');
  const huge = Buffer.from('89504e470d0a1a0a0000000d494844520001000000010000', 'hex');
  await expect(readPng(huge, tiles)).rejects.toThrow('65536 by 65536');
});

describe('Yarn', () => {
  const nodes = [
    { title: 'Start', body: 'Hi.\n<<jump End>>' },
    { title: 'End', body: 'Well.\nBye.' },
  ];

  it.each(['', '\n', '===', 'a\n---\nb\n===\nc'])('keeps the unfinished body %j', (body) => {
    const typed = nodes.map(({ title }) => ({ title, body }));
    expect(splitNodes(joinNodes(typed))).toEqual(typed);
  });

  it('imports files from other editors', () => {
    const file = `\ufeff${joinNodes(nodes).replaceAll('---', 'position: 1,2\n---').replaceAll('\n', '\r\n')}`;
    expect(splitNodes(readYarn(Buffer.from(file), 100))).toEqual(nodes);
  });

  it.each([
    ['no Yarn nodes', ''],
    ['not UTF-8', '\0'],
    ['Line 2', '\nHello'],
    ['does not end', 'title: A\n---\nHi.'],
    ['the limit is 20', joinNodes(nodes)],
  ])('refuses with "%s"', (reason, text) => expect(() => readYarn(Buffer.from(text), 20)).toThrow(reason));

  it('renames jumps with their node', () => {
    const renamed = structuredClone(nodes);
    expect([renameNode(renamed, 1, 'Start'), renameNode(renamed, 1, 'Last')]).toEqual([false, true]);
    expect(joinNodes(renamed)).toBe(joinNodes(nodes).replaceAll('End', 'Last'));
  });

  it('keeps a new option reachable after a jump', () => {
    expect(withOption('<<jump A>>', 'B')).toBe('-> Go on.\n    <<jump A>>\n-> Tell me about B.\n    <<jump B>>');
  });

  it('finds the location of a problem', () => {
    expect(locate(nodes, 'Line 9 is wrong.')).toEqual({ node: 1, start: 6, end: 10 });
    expect(locate(nodes, 'Nothing leads to the node End.')?.node).toBe(1);
    expect(locate(nodes, 'The name is empty.')).toBeNull();
  });

  it('lays out cycles and unreachable nodes', () => {
    expect(layersOf([[2, 3], [1], [0, 3], []])).toEqual([[0], [2, 3], [1]]);
  });
});

describe('dependencies', () => {
  const mod = (id: string, ...dependencies: string[]): Mod => ({
    name: id,
    isRule: false,
    bytes: new Uint8Array(),
    manifest: { id, author: '', version: '1.0.0', dependencies },
  });

  it('are installed once each', async () => {
    const mods = await withDependencies(mod('a', 'b', 'c'), async (id) => mod(id, 'd'));
    expect(mods.map(({ name }) => name)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('are refused if missing or endless', async () => {
    await expect(withDependencies(mod('a', 'b'), async () => null)).rejects.toThrow('“a” needs the mod b');
    await expect(withDependencies(mod('a', 'b'), async (id) => mod(id, `${id}b`))).rejects.toThrow('more than 15');
  });
});
