// A Tiled map as src/Egregore.Tiled writes it, whatever its file's format was. Lengths are in the map's pixels.

/** A cell is a tile's number, from 1, shifted left by this, and its flips: 4 x, 2 y, 1 diagonal. 0 is empty. */
export const FLIP_BITS = 3;

export interface Drawing {
  /** In tiles. */
  width: number;
  height: number;
  tileWidth: number;
  tileHeight: number;
  /** With the view's centre here, parallax moves no layer. */
  parallaxX: number;
  parallaxY: number;
  /** The order in which cells are drawn. */
  isLeftward: boolean;
  isUpward: boolean;
  background?: string;
  /** The characters of its `TileMap`. */
  rows: string[];
  /** The tilesets and templates that an upload lacked. */
  missing: string[];
  /** From bottom to top. */
  layers: Layer[];
  tiles: Tile[];
  /** `transparent` is a colour, as 0xRRGGBB. */
  images: { file: string; transparent?: number }[];
}

/** A hidden layer has no cells, sprites or image. */
export interface Layer {
  /** Those of its groups, and its own. */
  names: string[];
  x: number;
  y: number;
  parallaxX: number;
  parallaxY: number;
  opacity: number;
  /** Factors for red, green and blue. */
  tint: number[];
  /** The whole map, row by row. */
  cells?: number[];
  sprites?: Sprite[];
  image?: number;
  repeatsX?: boolean;
  repeatsY?: boolean;
}

/** A tile object. It turns around `x` and `y`, and `left` and `top` are relative to those. */
export type Sprite = Record<'cell' | 'x' | 'y' | 'left' | 'top' | 'width' | 'height' | 'degrees', number>;

export type Rectangle = [x: number, y: number, width: number, height: number];

export interface Tile {
  name: string;
  class: string;
  image?: number;
  sheet?: [id: number, width: number, height: number, margin: number, spacing: number];
  /** For a tile of a collection. A size of 0 means the whole image. */
  part?: Rectangle;
  offsetX?: number;
  offsetY?: number;
  fillsCell?: boolean;
  keepsAspect?: boolean;
  frames?: { tile: number; ms: number }[];
}

/** A tile's place in its image. As in Tiled, the image's real width decides the number of columns. */
export function rectangleOf({ sheet, part }: Tile, image: { width: number; height: number }): Rectangle {
  if (!sheet) return part?.[2] ? part : [0, 0, image.width, image.height];
  const [id, width, height, margin, spacing] = sheet;
  const columns = Math.max(1, Math.floor((image.width - margin + spacing) / (width + spacing)));
  const [column, row] = [id % columns, Math.floor(id / columns)];
  return [margin + column * (width + spacing), margin + row * (height + spacing), width, height];
}
