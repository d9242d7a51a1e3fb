// The server reads Tiled's formats (src/Egregore.Tiled). This file uploads a map, and fits the result to a palette.
import { send } from '@web/src/interop/http';
import { FLIP_BITS, type Drawing, type Layer, type Tile } from '@web/src/maps/drawing';
import { paletteOf, type Grid } from '../editor/grid';
import { all, type Form } from '../fields';

export const TILE_PX = 16;
export const TILESET_FILE = 'tileset.png';

const TILED_URL = 'api/tiled';
const UPLOAD_BYTES_MAX = 1 << 20;
const IMAGE_BYTES_MAX = 16 << 20;
const TIMEOUT_MS = 60_000;
const LAYERS_MAX = 32;
const IMAGE = /\.(png|jpe?g|gif|bmp|webp)$/i;

export interface Upload {
  drawing: Drawing;
  /** Null for an image that the player has not chosen, or that is damaged. */
  images: (ImageBitmap | null)[];
}

/** A tile in one layer. */
export interface Use {
  layer: Layer;
  tile: Tile;
  number: number;
  count: number;
  /** What it becomes, if that has been chosen. */
  symbol: string | undefined;
}

/** Reads a map, with any of its tilesets, templates and images. Images stay in the browser. Rejects with the reason. */
export async function readTiled(chosen: File[]): Promise<Upload> {
  const sources = chosen.filter(({ name }) => !IMAGE.test(name));
  if (sources.reduce((sum, { size }) => sum + size, 0) > UPLOAD_BYTES_MAX)
    throw new Error('The map is too large: the limit is 1 MiB, with its tilesets.');
  const files: Record<string, string> = {};
  const maps: string[] = [];
  for (const file of sources) {
    const text = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join('');
    files[file.name] = btoa(text);
    if (sources.length === 1 || /<map\s|"layers"/.test(text)) maps.push(file.name);
  }
  if (maps.length !== 1) throw new Error('Choose one map (.tmx, .tmj or .json), with its tilesets and images.');
  const body = JSON.stringify({ map: maps[0], files });
  const response = await send(TILED_URL, { method: 'POST', body, timeoutMs: TIMEOUT_MS });
  const answer = (await response.json().catch(() => null)) as (Drawing & { detail?: string }) | null;
  if (!response.ok || !answer) throw new Error(answer?.detail ?? 'The server cannot read the map now. Try again.');
  const images = answer.images.map(({ file }) => {
    const image = chosen.find(({ name, size }) => name === file && size <= IMAGE_BYTES_MAX);
    return image ? createImageBitmap(image).catch(() => null) : null;
  });
  return { drawing: answer, images: await Promise.all(images) };
}

/** The part of a map that fits a field, and what each of its tiles becomes. */
export class TiledChoices {
  readonly width: number;
  readonly height: number;
  /** A tile whose class is a label of the palette starts with that symbol. */
  readonly uses: Use[] = [];
  /** The symbol of the cells that nothing marks. */
  readonly floor: string;
  /** For each cell, its tiles from bottom to top. */
  readonly #cells: Use[][];
  readonly #rows: string[];
  readonly #symbols: string[];

  constructor(drawing: Drawing, form: Form) {
    const fit = (side: number, fixed: number) => (form.max > 0 ? Math.min(Math.max(side, form.min), form.max) : fixed);
    [this.width, this.height] = [fit(drawing.width, form.width), fit(drawing.height, form.height)];
    const palette = paletteOf(form);
    this.#rows = drawing.rows;
    this.#symbols = palette.map(({ symbol }) => symbol);
    this.floor = this.#symbols.includes('.') ? '.' : (this.#symbols.find((symbol) => symbol !== '#') ?? '#');
    this.#cells = all(this.width * this.height, () => []);
    const layers = drawing.layers.filter(({ cells }) => cells);
    if (layers.length > LAYERS_MAX) throw new Error(`The map has more than ${LAYERS_MAX} visible tile layers.`);
    for (const layer of layers) {
      const found = new Map<number, Use>();
      this.#cells.forEach((cell, i) => {
        const [x, y] = [i % this.width, Math.floor(i / this.width)];
        const number = x < drawing.width ? (layer.cells![y * drawing.width + x] ?? 0) >> FLIP_BITS : 0;
        const tile = drawing.tiles[number - 1];
        if (!tile) return;
        const symbol = palette.find(({ label }) => label.toLowerCase() === tile.class.toLowerCase())?.symbol;
        const use = found.get(number) ?? { layer, tile, number, count: 0, symbol };
        found.set(number, use);
        use.count++;
        cell.push(use);
      });
      this.uses.push(...[...found.values()].sort((a, b) => a.number - b.number));
    }
  }

  at(x: number, y: number): Use[] {
    return (x < this.width && this.#cells[y * this.width + x]) || [];
  }

  /** A cell gets the choice for its uppermost tile that has one, or else the map's own wall or spawn point. */
  toGrid(): Grid {
    return all(this.height, (y) =>
      all(this.width, (x) => {
        // What lies beyond the map is filled like a new grid.
        const own = this.#rows[y]?.[x] ?? this.#symbols[0]!;
        const chosen = this.at(x, y).findLast(({ symbol }) => symbol)?.symbol;
        return chosen ?? (this.#symbols.includes(own) ? own : this.floor);
      }),
    );
  }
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
