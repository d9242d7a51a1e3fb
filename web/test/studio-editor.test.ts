import { deflateSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { ValueKind } from '../src/modules/content/content_generated';
import { withDependencies, type Mod } from '../src/modules/content/dependencies';
import { layersOf } from '../src/modules/content/editor/graph';
import { drawLine, floodFill, formatGrid, parseGrid, resize } from '../src/modules/content/editor/grid';
import { History } from '../src/modules/content/editor/history';
import { readFields, reindex, withDefaults, writeFields, type Form } from '../src/modules/content/fields';
import { readPng } from '../src/modules/content/formats/png';
import { readTiled, writeTiled } from '../src/modules/content/formats/tiled';
import { joinNodes, locate, readYarn, renameNode, splitNodes, withOption } from '../src/modules/content/formats/yarn';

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
  const map = (layer: object, more = {}) =>
    JSON.stringify({ width: 2, height: 2, layers: [{ type: 'tilelayer', ...layer }], ...more });
  const gids = Buffer.from(Uint32Array.of(0, 0xe0000002, 2, 1).buffer);

  it('imports what it exports', async () => {
    const grid = parseGrid('#..\n.##');
    expect(await readTiled(writeTiled(grid, tiles), tiles)).toEqual(grid);
  });

  it.each([
    ['', gids],
    ['zlib', deflateSync(gids)],
    ['gzip', gzipSync(gids)],
  ])('reads base64 with compression "%s" and flip flags', async (compression, data) => {
    expect(formatGrid(await readTiled(map({ compression, data: data.toString('base64') }), tiles))).toBe('.#\n#.');
  });

  it('matches the tiles of another tileset by class', async () => {
    const tilesets = [{ firstgid: 10, tiles: [{ id: 5, type: 'Stone wall' }] }];
    expect(formatGrid(await readTiled(map({ data: [15, 10, 0, 0] }, { tilesets }), tiles))).toBe('#.\n..');
  });

  it.each([
    ['not JSON', '{'],
    ['not a Tiled map', 'null'],
    ['infinite', map({}, { infinite: true })],
    ['each side must be 2 to 8', map({}, { width: 1e9 })],
    ['0 visible tile layers', map({ visible: false })],
    ['damaged', map({ data: [1, 1, 1] })],
    ['damaged', map({ data: '!' })],
    ['damaged', map({ compression: 'zlib', data: deflateSync(Buffer.alloc(500_000)).toString('base64') })],
    ['unsupported compression', map({ compression: 'zstd', data: '' })],
    ['Tile 9 at 1, 0', map({ data: [1, 9, 1, 1] })],
  ])('refuses with "%s"', (reason, text) => expect(readTiled(text, tiles)).rejects.toThrow(reason));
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
