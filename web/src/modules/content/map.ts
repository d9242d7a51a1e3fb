import { type Map as TileMap, Tile } from './content_generated';
import { type Colours, Pen } from './pen';

const TILE_PX = 6;
const SIDE_MIN = 8;
const SIDE_MAX = 64;

const CASTLE = { floor: 0xdcb, wall: 0x89a, rock: 0x346 };
const GROUNDS = new Map<string | null, Colours>([
  ['cave', { floor: 0xb97, wall: 0x865, rock: 0x433 }],
  ['crypt', { floor: 0xa9b, wall: 0x658, rock: 0x224 }],
]);

const THINGS: Partial<Record<Tile, string>> = {
  [Tile.Tree]: 'oval leaves 0 -1.5 3.6 4',
  [Tile.Pillar]: 'oval wall/-5 0 0 2.2',
  [Tile.Door]: 'area wood -2 -3 2 -3 2 2 -2 2',
  [Tile.Treasure]: 'area gold -2 -1 2 -1 2 2 -2 2',
  [Tile.Entry]: 'oval blue 0 0 3',
  [Tile.Exit]: 'line red -1 2 -1 -7 .5; area red -1 -7 5 -5 -1 -2',
};

/** A map from above, as a square: what stands at its edge goes on around it. */
export function drawMap(map: TileMap, theme: string | null): Pen {
  const [width, height] = [Math.min(map.width() || 0, SIDE_MAX), Math.min(map.height() || 0, SIDE_MAX)];
  const side = Math.max(width, height, SIDE_MIN);
  const [left, top] = [(side - width) >> 1, (side - height) >> 1];
  const isWood = theme === 'forest';
  const tiles = new Uint8Array(side * side).fill(isWood ? Tile.Tree : Tile.Rock);
  for (let y = 0; y < height; y++) {
    for (let x = 0; x < width; x++) tiles[(y + top) * side + x + left] = map.tiles(y * map.width() + x) ?? Tile.Rock;
  }
  const isSolid = (cell: number) => (tiles[cell] ?? Tile.Rock) <= Tile.Wall;
  const isDeepWood = (cell: number) =>
    [0, 1, -1, side, -side].every((step) => (tiles[cell + step] ?? Tile.Tree) === Tile.Tree);

  const pen = new Pen(side * TILE_PX, GROUNDS.get(theme) ?? CASTLE);
  pen.paint((x, y, shade) => {
    const cell = Math.floor(y / TILE_PX) * side + Math.floor(x / TILE_PX);
    const tile = tiles[cell];
    const u = x % TILE_PX;
    const v = y % TILE_PX;
    if (tile === Tile.Rock) return shade('rock');
    if (tile === Tile.Wall) {
      if (isSolid(cell + side) || v < 2) return shade('wall', v || isSolid(cell - side) ? 0 : -3);
      return shade('wall', v % 2 || (u + v) % 3 === 0 ? 5 : 3);
    }
    if (tile === Tile.Water) return shade('blue', v % 3 === 1 && (u + v + cell) % 6 < 3 ? -3 : 0);
    if (isDeepWood(cell)) return shade('leaves', 2);
    if (isWood || tile === Tile.Grass || tile === Tile.Tree)
      return shade('grass', (cell * 7 + u * 5 + v * 11) % 17 > 14 ? 1 : 0);
    return shade('floor', v < 2 && isSolid(cell - side) ? 3 : u && v ? 0 : 1);
  });
  // Trees first, since they are larger than a tile and would hide what is behind them.
  for (const isTree of [true, false]) {
    tiles.forEach((tile, cell) => {
      if ((tile === Tile.Tree) !== isTree) return;
      pen.at(((cell % side) + 0.5) * TILE_PX, (Math.floor(cell / side) + 0.5) * TILE_PX);
      const leaves = `oval- leaves/-${cell % 3} ${((cell * 7) % 3) - 1} ${((cell * 11) % 3) - 2} ${2 + (cell % 5) / 3}`;
      pen.draw(isDeepWood(cell) ? leaves : (THINGS[tile as Tile] ?? ''));
    });
  }
  return pen;
}
