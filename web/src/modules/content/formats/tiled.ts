// https://doc.mapeditor.org/en/stable/reference/json-map-format/
import { checkSize, paletteOf, resize, type Grid } from '../editor/grid';
import { all, type Form } from '../fields';

export const TILE_PX = 16;
export const TILESET_FILE = 'tileset.png';
/** The upper four bits of a global tile id are flip and rotation flags. */
const GID_MASK = 0x0fffffff;
const LAYERS_MAX = 32;
const DEPTH_MAX = 8;

type Json = Record<string, unknown>;

/** Flattens the visible tile layers. Rejects with the reason if the map is malformed or does not fit the field. */
export async function readTiled(text: string, form: Form): Promise<Grid> {
  const map = parse(text);
  const { width, height } = map;
  if (typeof width !== 'number' || typeof height !== 'number')
    throw new Error('The file is not a Tiled map: it has no width and height.');
  if (map['infinite']) throw new Error('The map is infinite. Turn that off in its properties in Tiled.');
  if ((map['orientation'] ?? 'orthogonal') !== 'orthogonal') throw new Error('The map must be orthogonal.');
  checkSize(form, width, height);
  const layers = tileLayers(map, 0);
  if (layers.length < 1 || layers.length > LAYERS_MAX)
    throw new Error(`The map has ${layers.length} visible tile layers; it must have 1 to ${LAYERS_MAX}.`);
  const grid = resize([], width, height, form.options[0]![0]!);
  const symbols = symbolsByGid(map, form);
  for (const layer of layers)
    for (const [i, flagged] of (await readLayer(layer, width * height)).entries()) {
      const [gid, x, y] = [flagged & GID_MASK, i % width, Math.floor(i / width)];
      if (gid === 0) continue;
      const symbol = symbols.get(gid);
      if (!symbol) throw new Error(`Tile ${gid} at ${x}, ${y} is not in the palette. Use the exported tileset.`);
      grid[y]![x] = symbol;
    }
  return grid;
}

export function writeTiled(grid: Grid, form: Form): string {
  const palette = paletteOf(form);
  const size = { width: grid[0]!.length, height: grid.length };
  const tileSize = { tilewidth: TILE_PX, tileheight: TILE_PX };
  const data = grid.flat().map((tile) => palette.findIndex(({ symbol }) => symbol === tile) + 1);
  return JSON.stringify({
    type: 'map',
    version: '1.10',
    orientation: 'orthogonal',
    renderorder: 'right-down',
    infinite: false,
    ...size,
    ...tileSize,
    nextlayerid: 2,
    nextobjectid: 1,
    layers: [{ id: 1, type: 'tilelayer', name: form.name, x: 0, y: 0, ...size, opacity: 1, visible: true, data }],
    tilesets: [
      {
        firstgid: 1,
        name: 'palette',
        ...tileSize,
        tilecount: palette.length,
        columns: palette.length,
        margin: 0,
        spacing: 0,
        image: TILESET_FILE,
        imagewidth: palette.length * TILE_PX,
        imageheight: TILE_PX,
        tiles: palette.map(({ label }, id) => ({ id, type: label })),
      },
    ],
  });
}

function parse(text: string): Json {
  try {
    return Object(JSON.parse(text));
  } catch {
    throw new Error('The file is not JSON. In Tiled, export the map as a JSON map file.');
  }
}

function objects(list: unknown): Json[] {
  return Array.isArray(list) ? list.map(Object) : [];
}

function tileLayers(group: Json, depth: number): Json[] {
  if (depth > DEPTH_MAX) throw new Error(`The map's groups are nested more than ${DEPTH_MAX} deep.`);
  return objects(group['layers'])
    .filter((layer) => layer['visible'] !== false)
    .flatMap((layer) => (layer['type'] === 'tilelayer' ? [layer] : tileLayers(layer, depth + 1)));
}

/** Maps a tile to the palette entry whose label is its class, or else by its index in the first tileset. */
function symbolsByGid(map: Json, form: Form): Map<number, string> {
  const palette = paletteOf(form);
  const tilesets = objects(map['tilesets']);
  const first = Number(tilesets[0]?.['firstgid'] ?? 1);
  const symbols = new Map(palette.map(({ symbol }, i) => [first + i, symbol]));
  for (const tileset of tilesets)
    for (const tile of objects(tileset['tiles'])) {
      const named = palette.find(({ label }) => label === (tile['type'] ?? tile['class']));
      if (named) symbols.set(Number(tileset['firstgid']) + Number(tile['id']), named.symbol);
    }
  return symbols;
}

async function readLayer({ data, compression }: Json, count: number): Promise<number[]> {
  if (Array.isArray(data) && data.length === count && data.every((gid) => typeof gid === 'number' && gid === gid >>> 0))
    return data;
  if (compression && compression !== 'zlib' && compression !== 'gzip')
    throw new Error('A layer has an unsupported compression. Use zlib, gzip or none.');
  const view = typeof data === 'string' ? await decode(data, compression, count * 4).catch(() => null) : null;
  if (!view) throw new Error(`A layer is damaged: it must hold ${count} tile ids.`);
  return all(count, (i) => view.getUint32(i * 4, true));
}

/** Returns null unless the data has exactly this size. It stops reading beyond that. */
async function decode(base64: string, compression: unknown, size: number): Promise<DataView | null> {
  const packed = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  // Browsers inflate a whole chunk at once, so the input needs a bound too.
  if (packed.length > size + 1024) return null;
  let stream = new Blob([packed]).stream();
  if (compression) stream = stream.pipeThrough(new DecompressionStream(compression === 'zlib' ? 'deflate' : 'gzip'));
  const reader = stream.getReader();
  const bytes = new Uint8Array(size);
  for (let length = 0; ;) {
    const { value } = await reader.read();
    if (!value) return length === size ? new DataView(bytes.buffer) : null;
    if (length + value.length > size) return reader.cancel().then(() => null);
    bytes.set(value, length);
    length += value.length;
  }
}
