import { createHash } from 'node:crypto';
import { Builder, ByteBuffer } from 'flatbuffers';
import { beforeEach, expect, it, vi } from 'vitest';
import {
  Affix,
  Attributes,
  Character,
  Creation,
  Dialog,
  Item,
  ItemStats,
  Map as TileMap,
  Quest,
  Reward,
  Thing,
} from '../src/modules/content/content_generated';
import { draw, PICTURES_MAX } from '../src/modules/content/draw';

/** How many pictures were made, and not taken from the cache. */
let made = 0;

beforeEach(() => {
  made = 0;
  vi.stubGlobal(
    'ImageData',
    class {
      readonly width: number;
      readonly height: number;
      readonly data: Uint8ClampedArray;
      constructor(width: number, height: number) {
        if (!(width > 0 && height > 0)) throw new RangeError('A browser refuses this size.');
        [this.width, this.height] = [width, height];
        this.data = new Uint8ClampedArray(width * height * 4);
        made++;
      }
    },
  );
});

const hashOf = (data: string | Uint8ClampedArray) => new Uint8Array(createHash('sha256').update(data).digest());

/** Draws a thing, and gives a hash of the pixels. */
function pixelsOf(id: Uint8Array, creation: Creation): string {
  let image: ImageData | undefined;
  const canvas = { width: 0, height: 0, getContext: () => ({ putImageData: (data: ImageData) => (image = data) }) };
  draw(canvas as unknown as HTMLCanvasElement, id, creation);
  expect([canvas.width, canvas.height]).toEqual([image!.width, image!.height]);
  return hashOf(image!.data).join();
}

let ids = 0;
const nextId = () => hashOf(String(ids++));

function creationOf(type: Thing, theme: string, write: (builder: Builder) => number): Creation {
  const builder = new Builder();
  const thing = write(builder);
  builder.finish(Creation.createCreation(builder, type, thing, builder.createString(theme), 1, 7n, 0));
  return Creation.getRootAsCreation(new ByteBuffer(builder.asUint8Array()));
}

/** One of each kind, where every enum has the value. */
function thingsOf(value: number, theme: string): Creation[] {
  return [
    creationOf(Thing.Character, theme, (builder) => {
      const traits = Character.createTraitsVector(builder, [value, value]);
      Character.startCharacter(builder);
      Character.addClass(builder, value);
      Character.addAttributes(builder, Attributes.createAttributes(builder, 1, 1, 1, 1, 1, 1));
      Character.addTraits(builder, traits);
      return Character.endCharacter(builder);
    }),
    creationOf(Thing.Item, theme, (builder) => {
      Item.startAffixesVector(builder, 1);
      Affix.createAffix(builder, value, 5);
      const affixes = builder.endVector();
      Item.startItem(builder);
      Item.addKind(builder, value);
      Item.addRarity(builder, value);
      Item.addStats(builder, ItemStats.createItemStats(builder, 1, 1, 1, 1));
      Item.addAffixes(builder, affixes);
      return Item.endItem(builder);
    }),
    creationOf(Thing.Quest, theme, (builder) => {
      Quest.startQuest(builder);
      Quest.addGoal(builder, value);
      Quest.addDifficulty(builder, value);
      Quest.addReward(builder, Reward.createReward(builder, 1, 1));
      return Quest.endQuest(builder);
    }),
    creationOf(Thing.Dialog, theme, (builder) => Dialog.createDialog(builder, 0, 0, value)),
    creationOf(Thing.Map, theme, (builder) =>
      TileMap.createMap(builder, 12, 12, TileMap.createTilesVector(builder, Array(144).fill(value)), 0),
    ),
  ];
}

const mapOf = (width: number, height: number, tiles: number[]) =>
  creationOf(Thing.Map, 'cave', (builder) =>
    TileMap.createMap(builder, width, height, TileMap.createTilesVector(builder, tiles), 0),
  );

it('gives the same bytes the same picture, and others another', () => {
  const things = [...thingsOf(2, 'sea'), ...thingsOf(2, 'forest')].map((thing) => [nextId(), thing] as const);
  const pictures = things.map((thing) => pixelsOf(...thing));
  expect(new Set(pictures).size).toBe(pictures.length);
  for (let n = 0; n < PICTURES_MAX; n++) pixelsOf(nextId(), mapOf(0, 0, []));
  made = 0;
  expect(things.map((thing) => pixelsOf(...thing))).toEqual(pictures);
  expect(made).toBe(things.length);
});

it('cuts out who or what is to stand in a game', () => {
  for (const thing of thingsOf(1, 'sea').slice(0, 2)) {
    let image: ImageData | undefined;
    const canvas = { getContext: () => ({ putImageData: (data: ImageData) => (image = data) }) };
    draw(canvas as unknown as HTMLCanvasElement, nextId(), thing, true);
    const { data, width } = image!;
    expect(data[3]).toBe(0);
    expect(data[(width * (width / 2) + width / 2) * 4 + 3]).toBe(255);
  }
});

it('keeps the most recently used pictures, and no more than its bound', () => {
  const thing = mapOf(0, 0, []);
  const all = Array.from({ length: PICTURES_MAX }, nextId);
  for (const id of all) pixelsOf(id, thing);
  expect(made).toBe(PICTURES_MAX);
  pixelsOf(all[0]!, thing);
  expect(made).toBe(PICTURES_MAX);
  pixelsOf(nextId(), thing);
  pixelsOf(all[0]!, thing);
  expect(made).toBe(PICTURES_MAX + 1);
  pixelsOf(all[1]!, thing);
  expect(made).toBe(PICTURES_MAX + 2);
});

it('keeps fewer large maps', { timeout: 60_000 }, () => {
  const map = mapOf(64, 64, []);
  const all = Array.from({ length: 60 }, nextId);
  for (const id of all) pixelsOf(id, map);
  pixelsOf(all.at(-1)!, map);
  expect(made).toBe(all.length);
  pixelsOf(all[0]!, map);
  expect(made).toBe(all.length + 1);
});

it('draws values that nobody knows, and maps of any size', () => {
  const things = [11, 99, 255].flatMap((value) => [...thingsOf(value, 'nowhere'), ...thingsOf(value, 'constructor')]);
  for (const thing of things) pixelsOf(nextId(), thing);
  for (const [width, height] of [
    [0, 0],
    [0, 255],
    [255, 255],
    [3, 1],
  ] as const)
    pixelsOf(nextId(), mapOf(width, height, [1]));
  pixelsOf(
    new Uint8Array(),
    creationOf(99 as Thing, '', (builder) => Dialog.createDialog(builder, 0, 0, 0)),
  );
});

it('draws whatever bytes say', () => {
  const things = thingsOf(2, 'forest').map((thing) => thing.bb!.bytes());
  for (let n = 0; n < 400; n++) {
    const bytes = Uint8Array.from(things[n % things.length]!);
    const noise = nextId();
    for (let i = 0; i < 6; i += 2) bytes[(noise[i]! * 256 + noise[i + 1]!) % bytes.length] = noise[i + 6]!;
    pixelsOf(noise, Creation.getRootAsCreation(new ByteBuffer(bytes)));
  }
});
