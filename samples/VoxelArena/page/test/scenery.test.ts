import { readFileSync } from 'node:fs';
import { MeshBasicMaterial, Vector3 } from 'three';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Panorama, SceneryChunk } from '/modules/photos.js';
import { KINDS, materialTable } from '../src/blocks';
import { ChunkField } from '../src/chunks';
import { DistantView } from '../src/distant';
import { fillRegion, HEIGHT, meshChunk, meshFaces, REGION_BYTES, SIZE, VERTEX_BYTES } from '../src/mesher';
import { tileNumber } from '../src/tiles';

// The server's answer in SceneryTests.cs, for a land whose chunks are all alike.
const answer = new Uint8Array(readFileSync(new URL('helped-chunk.bin', import.meta.url)));
const HELPED: SceneryChunk = {
  blocks: answer.slice(0, SIZE * SIZE * HEIGHT),
  faces: answer.slice(SIZE * SIZE * HEIGHT),
};
const settle = () => new Promise((resolve) => setImmediate(resolve));

afterEach(() => vi.unstubAllGlobals());

describe('a chunk from helpers', () => {
  it("has the vertices of the page's own mesher", () => {
    const blockMaterials = materialTable(KINDS, tileNumber);
    const region = new Uint8Array(REGION_BYTES);
    fillRegion(region, () => HELPED.blocks);
    const [own, helped] = [meshChunk(region, blockMaterials), meshFaces(HELPED.blocks, HELPED.faces, blockMaterials)];
    const size = 4 * VERTEX_BYTES;
    const quads = (bytes: Uint8Array) =>
      Array.from({ length: bytes.length / size }, (_, i) => bytes.subarray(i * size, (i + 1) * size).join()).sort();
    expect(own.translucent.length).toBeGreaterThan(0);
    expect(quads(helped.opaque)).toEqual(quads(own.opaque));
    expect(quads(helped.translucent)).toEqual(quads(own.translucent));
    expect([helped.minY, helped.maxY]).toEqual([own.minY, own.maxY]);
  });

  it('is requested beyond the view, and built locally if it fails, is outdated or arrives late', async () => {
    vi.stubGlobal(
      'Worker',
      class {
        postMessage = () => {};
      },
    );
    const own: string[] = [];
    const orders = new Map<string, { resolve(chunk: SceneryChunk): void; reject(error: Error): void }>();
    const material = new MeshBasicMaterial();
    const source = {
      chunk: (x: number, z: number) => (own.push(`${x},${z}`), HELPED.blocks),
      chunkRuns: () => Promise.reject(),
    };
    const field = new ChunkField(source, KINDS, { opaque: material, translucent: material }, 1);
    field.helpers = { chunk: (x, z) => new Promise((resolve, reject) => orders.set(`${x},${z}`, { resolve, reject })) };
    field.update(8, 8, 1);
    expect([own.splice(0).length, orders.size]).toEqual([9, 16]);

    field.touch(-3, -3);
    orders.get('-2,-2')!.resolve(HELPED);
    orders.get('-2,1')!.reject(new Error('there is no helper'));
    orders.get('2,0')!.resolve(HELPED);
    await settle();
    expect([own.splice(0), field.helped, field.block(43, 10, 11)]).toEqual([['-2,-2', '-2,1'], 1, 14]);

    field.update(24, 8, 1);
    expect(own.splice(0).slice(0, 2)).toEqual(['2,-1', '2,1']);
    orders.get('2,1')!.resolve(HELPED);
    await settle();
    expect([own, field.helped]).toEqual([[], 1]);
  });
});

describe('the distant view', () => {
  it('is renewed as the player walks, and dropped when helpers no longer deliver', async () => {
    const eye = new Vector3();
    let [requests, hasHelpers] = [0, true];
    const view = new DistantView({
      async panorama(): Promise<Panorama> {
        requests++;
        if (!hasHelpers) throw new Error('there is no helper');
        return { x: eye.x, y: 0, z: 0, up: 1, down: 1, width: 1, height: 1, pixels: new Uint8Array(16) };
      },
    });
    const at = async (x: number, seconds: number, distance = 8) => {
      const covered = view.update(eye.setX(x), 1.6, distance, seconds * 1_000);
      await settle();
      return [covered, requests];
    };
    expect(await at(0, 0, 0)).toEqual([0, 0]);
    expect(await at(0, 1)).toEqual([0, 1]);
    expect(await at(10, 2)).toEqual([8, 1]);
    expect(await at(2, 10)).toEqual([8, 1]);
    expect(await at(10, 11)).toEqual([8, 2]);
    hasHelpers = false;
    expect(await at(30, 15)).toEqual([8, 3]);
    expect(await at(60, 19)).toEqual([0, 3]);
    expect([view.mesh.visible, view.problem]).toEqual([false, 'there is no helper']);
  });
});
