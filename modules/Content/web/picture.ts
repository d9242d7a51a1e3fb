import type { Table } from '@web/src/wire/table';
import { GOALS, ITEMS, TOPICS } from './art';
import { Asset, AssetData, AssetWith, Character, Dialog, Item, Map as TileMap, Quest } from './content_generated';
import { drawFigure, drawHead, mixBody } from './figure';
import { Pen } from './pen';
import { type Random, randomOf, viewOf } from './scene';

/** A colour of `Pen` for each `Tile`. */
const TILES = 'ink metal linen wood green red gold grass leaves blue leather'.split(' ');
const TILE_PX = 4;
const SIDE_MAX = 64;
const RARITIES = [0x89a, 0x5a6, 0x48d, 0x95d, 0xea3];
const AFFIXES = [0xe63, 0x7ce, 0x67e, 0xfd7, 0x548, 0x7da, 0x59e, 0x6c5, 0xec3, 0xaac];
/** Swords, axes, bows and staffs are longer than wide. */
const TILTS = [45, 45, -45, 45];
const DIFFICULTIES = ['green', 'blue', 'gold/2', 'red'];
const STEPS_MAX = 10;
const TRAITS_MAX = 3;

/**
 * Draws an untrusted asset on a canvas, which gets the image's size. Its id seeds the variations, and unknown values
 * look neutral. `cutOut` makes the background transparent.
 */
export function draw(canvas: HTMLCanvasElement, id: Uint8Array, bytes: Uint8Array, cutOut = false): void {
  const { size, pixels, drawn } = render(randomOf(id), bytes);
  const image = new ImageData(size, size);
  const view = new DataView(image.data.buffer);
  pixels.forEach((colour, i) => view.setUint32(i * 4, colour * 256 + (cutOut && !drawn[i] ? 0 : 255)));
  canvas.width = canvas.height = size;
  canvas.getContext('2d')?.putImageData(image, 0, 0);
}

function render(random: Random, bytes: Uint8Array): Pen {
  let theme = '';
  const drawn = <T>(type: Table<T>, drawData: (data: T, theme: string, random: Random) => Pen) => {
    const { data } = AssetWith(type).read(bytes);
    return data ? drawData(data, theme, random) : viewOf(theme, 50, random);
  };
  try {
    const asset = Asset.read(bytes);
    theme = asset.theme;
    if (asset.dataType === AssetData.Character) return drawn(Character, drawCharacter);
    if (asset.dataType === AssetData.Item) return drawn(Item, drawItem);
    if (asset.dataType === AssetData.Quest) return drawn(Quest, drawQuest);
    if (asset.dataType === AssetData.Dialog) return drawn(Dialog, drawDialog);
    if (asset.dataType === AssetData.Map) return drawn(TileMap, drawMap);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return viewOf(theme, 50, random);
}

function drawMap(map: TileMap): Pen {
  const pen = new Pen(Math.min(Math.max(map.width || 1, map.height || 1), SIDE_MAX) * TILE_PX, {});
  pen.paint((px, py, shade) => {
    const [x, y] = [Math.floor(px / TILE_PX), Math.floor(py / TILE_PX)];
    return shade(TILES[x < map.width && y < map.height ? map.tiles[y * map.width + x]! : 0] ?? 'ink');
  });
  return pen;
}

function drawCharacter(character: Character, theme: string, random: Random): Pen {
  const traits = [...character.traits.subarray(0, TRAITS_MAX)];
  // Only the backstory indicates the character's gender.
  const shaven = /\bshe\b/i.test(character.backstory);
  return drawFigure(viewOf(theme, 50, random), character.class, traits, random, shaven);
}

function drawItem(item: Item, theme: string, random: Random): Pen {
  const pen = viewOf(theme, 0, random);
  const [kind, rarity] = [item.kind, Math.min(item.rarity, RARITIES.length - 1)];
  const affix = AFFIXES[item.affixes[0]?.kind ?? -1];
  pen.colours['back'] = RARITIES[rarity]!;
  pen.colours['gem'] = affix ?? pen.colours['cloth']!;
  pen.paint((x, y, shade) => {
    const dx = x - 31.5;
    const dy = y - 31.5;
    const edge = Math.max(Math.abs(dx), Math.abs(dy));
    const ray = rarity > 2 ? Math.floor((Math.atan2(dy, dx) / Math.PI) * 8 + 8.25) % 2 : 0;
    return shade(
      'back',
      edge > 30 ? 4 : edge > 29 ? -4 : Math.round(Math.hypot(dx, dy) / 5 - ray - 7 + ((x + y) % 2) / 2),
    );
  });

  const drawings = ITEMS[kind] ?? { unknown: 'oval cloth 0 0 12' };
  const name = item.name.toLowerCase().split(' ');
  const known = Object.keys(drawings);
  const drawing = drawings[known.find((word) => name.includes(word)) ?? known[0]!]!;
  pen.at(32, 32, 1.1, TILTS[kind]).draw(drawing);
  for (let i = 0; i < rarity * 2; i++) {
    pen.at(5.5 + random(54), 5.5 + random(54));
    pen.draw('line- gem -2 0 2 0 .6; line- gem 0 -2 0 2 .6; oval- white 0 0 1.1');
  }
  return pen;
}

function drawQuest(quest: Quest, theme: string, random: Random): Pen {
  const pen = viewOf(theme, 30, random);
  const bend = random(2) ? 14 : -14;
  const at = (progress: number) =>
    `${32 + bend * Math.asin(Math.sin(progress * 7)) * (1 - progress * 0.6)} ${60 - progress * 30}`;
  for (let i = 0; i < 24; i++) pen.draw(`line- gold/-6 ${at(i / 24)} ${at((i + 1) / 24)} ${4.5 - i / 8}`);
  const steps = Math.min(Math.max(quest.steps.length, 2), STEPS_MAX);
  for (let i = 0; i < steps; i++) pen.draw(`oval linen ${at(i / steps)} ${2.2 - i / steps}`);
  pen.draw(`oval ${DIFFICULTIES[quest.difficulty] ?? 'metal'} 32 17 15; oval linen 32 17 12`);
  return pen.at(32, 17, 0.38).draw(GOALS[quest.goal] ?? '');
}

function drawDialog(dialog: Dialog, theme: string, random: Random): Pen {
  const pen = viewOf(theme, 46, random);
  for (const x of [16, 48]) {
    pen.at(x, 50).draw(`area+ ${x < 32 ? 'cloth' : 'trim'} 0 8 9 8 12 20 0 20`);
    mixBody(pen, random);
    drawHead(pen, -1, [random(16)], random);
  }
  const isLeft = random(2);
  const tail = isLeft ? '-2 12 -9 20 -10 12' : '10 12 9 20 2 12';
  pen.at(isLeft ? 27 : 37, 16).draw(`area white -16 -13 16 -13 20 -9 20 8 16 12 ${tail} -16 12 -20 8 -20 -9`);
  return pen.at(isLeft ? 27 : 37, 16, 0.45).draw(TOPICS[dialog.topic] ?? 'oval+ metal 14 0 4; oval metal 0 0 4');
}
