import type { Game } from '/egregore.js';

/** A kind of block. */
export interface BlockKind {
  /** As in `BlockKind.cs`. */
  id: number;
  name: Game.BlockKind;
  /** One of {@link APPEARANCES}. */
  texture: string;
  /** Whether the hotbar offers it. */
  placeable: boolean;
}

/** How a kind of block is drawn. Its behaviour is defined by the game's C# code. */
export interface BlockAppearance {
  /** Names of the tiles (tiles.ts) on top, sides and bottom. */
  top: string;
  side: string;
  bottom: string;
  /** Opaque blocks hide what is behind them and stop light. */
  opaque: boolean;
  /** The light that it emits, 0 to 14. */
  light: number;
  /** The surface lies a little below the top of the block, and moves. */
  liquid: boolean;
}

const cube = (tile: string, more: Partial<BlockAppearance> = {}): BlockAppearance => ({
  top: tile,
  side: tile,
  bottom: tile,
  opaque: true,
  light: 0,
  liquid: false,
  ...more,
});

/** Block appearances, by texture name. */
export const APPEARANCES: Readonly<Record<string, BlockAppearance>> = {
  grass: { ...cube('dirt'), top: 'grass', side: 'grassSide' },
  dirt: cube('dirt'),
  stone: cube('stone'),
  sand: cube('sand'),
  wood: { ...cube('bark'), top: 'rings', bottom: 'rings' },
  leaves: cube('leaves'),
  snow: { ...cube('dirt'), top: 'snow', side: 'snowSide' },
  water: cube('water', { opaque: false, liquid: true }),
  bricks: cube('bricks'),
  cobble: cube('cobble'),
  planks: cube('planks'),
  glass: cube('glass', { opaque: false }),
  lamp: cube('lamp', { light: 14 }),
  bedrock: cube('bedrock'),
  crate: cube('crate'),
};

/** All kinds, matching `BlockKind.cs`; 0 is air. */
export const KINDS: readonly BlockKind[] = [
  { id: 1, name: 'Bedrock', texture: 'bedrock', placeable: false },
  { id: 2, name: 'Stone', texture: 'stone', placeable: false },
  { id: 3, name: 'Dirt', texture: 'dirt', placeable: true },
  { id: 4, name: 'Grass', texture: 'grass', placeable: true },
  { id: 5, name: 'Sand', texture: 'sand', placeable: true },
  { id: 6, name: 'Water', texture: 'water', placeable: false },
  { id: 7, name: 'Snow', texture: 'snow', placeable: false },
  { id: 8, name: 'Wood', texture: 'wood', placeable: true },
  { id: 9, name: 'Leaves', texture: 'leaves', placeable: true },
  { id: 10, name: 'Planks', texture: 'planks', placeable: true },
  { id: 11, name: 'Bricks', texture: 'bricks', placeable: true },
  { id: 12, name: 'Cobble', texture: 'cobble', placeable: true },
  { id: 13, name: 'Glass', texture: 'glass', placeable: true },
  { id: 14, name: 'Lamp', texture: 'lamp', placeable: true },
];

/** Converts a kind's name, as used in rows, to its number, as used in chunks. */
export function kindOf(name: string): number {
  return KINDS.find((kind) => kind.name === name)?.id ?? 0;
}

/** The appearance of every kind, as flat tables for the mesher. The index is the block kind; 0 is air. */
export interface MaterialTable {
  opaque: Uint8Array;
  liquid: Uint8Array;
  light: Uint8Array;
  /** Tile numbers: `kind * 3 + (0 top, 1 side, 2 bottom)`. */
  tiles: Uint8Array;
}

/** `tileNumber` gives a tile's layer by its name. Kinds with an unknown texture look like stone. */
export function materialTable(kinds: readonly BlockKind[], tileNumber: (name: string) => number): MaterialTable {
  const table: MaterialTable = {
    opaque: new Uint8Array(256),
    liquid: new Uint8Array(256),
    light: new Uint8Array(256),
    tiles: new Uint8Array(256 * 3),
  };
  for (const { id, texture } of kinds) {
    if (id <= 0 || id > 255) continue;
    const appearance = APPEARANCES[texture] ?? APPEARANCES['stone']!;
    table.opaque[id] = appearance.opaque ? 1 : 0;
    table.liquid[id] = appearance.liquid ? 1 : 0;
    table.light[id] = appearance.light;
    table.tiles.set([tileNumber(appearance.top), tileNumber(appearance.side), tileNumber(appearance.bottom)], id * 3);
  }
  return table;
}

/** Decodes a block's position from its row's key, as `BlockAt` packs it: 24 bits of x, 24 of z, 16 of y. */
export function blockOf(at: bigint): { x: number; y: number; z: number } {
  const offset = 1 << 23;
  return { x: Number(at >> 40n) - offset, y: Number(at & 0xffffn), z: Number((at >> 16n) & 0xffffffn) - offset };
}
