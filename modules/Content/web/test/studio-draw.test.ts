import { createHash } from 'node:crypto';
import { beforeEach, expect, it, vi } from 'vitest';
import type { Given, Table } from '@web/src/wire/table';
import { AssetData, AssetWith, Character, Dialog, Item, Map as TileMap, Quest } from '../content_generated';
import { draw } from '../picture';

beforeEach(() => {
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
      }
    },
  );
});

const hashOf = (data: string | Uint8ClampedArray) => new Uint8Array(createHash('sha256').update(data).digest());

/** Draws an asset, and gives a hash of the pixels. */
function pixelsOf(id: Uint8Array, bytes: Uint8Array): string {
  let image: ImageData | undefined;
  const canvas = { width: 0, height: 0, getContext: () => ({ putImageData: (data: ImageData) => (image = data) }) };
  draw(canvas as unknown as HTMLCanvasElement, id, bytes);
  expect([canvas.width, canvas.height]).toEqual([image!.width, image!.height]);
  return hashOf(image!.data).join();
}

let ids = 0;
const nextId = () => hashOf(String(ids++));

function assetOf<T>(dataType: AssetData, theme: string, type: Table<T>, data: Given<T>): Uint8Array {
  return AssetWith(type as Table<unknown>).write({ dataType, data, theme, level: 1, seed: 7n });
}

const mapOf = (width: number, height: number, tiles: number[], theme = 'cave') =>
  assetOf(AssetData.Map, theme, TileMap, { width, height, tiles: Uint8Array.from(tiles) });

/** One of each kind, where every enum has the value. */
function assetsOf(value: number, theme: string): Uint8Array[] {
  return [
    assetOf(AssetData.Character, theme, Character, { class: value, traits: Uint8Array.of(value, value) }),
    assetOf(AssetData.Item, theme, Item, { kind: value, rarity: value, affixes: [{ kind: value, percent: 5 }] }),
    assetOf(AssetData.Quest, theme, Quest, { goal: value, difficulty: value }),
    assetOf(AssetData.Dialog, theme, Dialog, { topic: value }),
    mapOf(12, 12, Array(144).fill(value), theme),
  ];
}

it('draws the same image for the same bytes, and a different one for others', () => {
  const assets = [...assetsOf(2, 'sea'), ...assetsOf(3, 'forest')].map((asset) => [nextId(), asset] as const);
  const pictures = assets.map((asset) => pixelsOf(...asset));
  expect(new Set(pictures).size).toBe(pictures.length);
  expect(assets.map((asset) => pixelsOf(...asset))).toEqual(pictures);
});

it('cuts out characters and items', () => {
  for (const asset of assetsOf(1, 'sea').slice(0, 2)) {
    let image: ImageData | undefined;
    const canvas = { getContext: () => ({ putImageData: (data: ImageData) => (image = data) }) };
    draw(canvas as unknown as HTMLCanvasElement, nextId(), asset, true);
    const { data, width } = image!;
    expect(data[3]).toBe(0);
    expect(data[(width * (width / 2) + width / 2) * 4 + 3]).toBe(255);
  }
});

it('draws unknown values, and maps of any size', () => {
  const assets = [11, 99, 255].flatMap((value) => [...assetsOf(value, 'nowhere'), ...assetsOf(value, 'constructor')]);
  for (const asset of assets) pixelsOf(nextId(), asset);
  for (const [width, height] of [
    [0, 0],
    [0, 255],
    [255, 255],
    [3, 1],
  ] as const)
    pixelsOf(nextId(), mapOf(width, height, [1]));
  pixelsOf(new Uint8Array(), assetOf(99 as AssetData, '', Dialog, {}));
});

it('draws damaged bytes', () => {
  const assets = assetsOf(2, 'forest');
  for (let n = 0; n < 400; n++) {
    const bytes = Uint8Array.from(assets[n % assets.length]!);
    const noise = nextId();
    for (let i = 0; i < 6; i += 2) bytes[(noise[i]! * 256 + noise[i + 1]!) % bytes.length] = noise[i + 6]!;
    pixelsOf(noise, bytes);
  }
});
