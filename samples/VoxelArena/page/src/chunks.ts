import {
  Box3,
  BufferGeometry,
  Group,
  InterleavedBuffer,
  InterleavedBufferAttribute,
  Mesh,
  Sphere,
  Uint32BufferAttribute,
  Vector3,
  type Material,
} from 'three';
import type { Scenery, SceneryChunk } from '/modules/photos.js';
import { materialTable, type BlockKind, type MaterialTable } from './blocks';
import { fillRegion, HEIGHT, MARGIN, meshFaces, REGION_BYTES, SIZE, VERTEX_BYTES, type ChunkMesh } from './mesher';
import type { MeshReply, MeshRequest } from './mesher.worker';
import { tileNumber } from './tiles';
import { UNLOAD_MARGIN, WantedChunks } from './wanted';

/** Where blocks come from: the game's query, or the server until .NET runs. */
export interface ChunkSource {
  /** Returns the kinds of a chunk's 16 x 64 x 16 blocks, indexed by `(y * 16 + z) * 16 + x`. */
  chunk(x: number, z: number): Uint8Array | undefined;
  /** The same blocks as pairs of a count and a kind, column by column. */
  chunkRuns(x: number, z: number): Promise<Uint8Array>;
}

interface Chunk {
  x: number;
  z: number;
  blocks: Uint8Array;
  opaque: Mesh | null;
  translucent: Mesh | null;
  dirty: boolean;
  meshing: boolean;
  meshed: boolean;
}

const keyOf = (x: number, z: number) => `${x},${z}`;
const QUADS_AT_FIRST = 8192;
/**
 * The time budget per frame for generating chunks, which take about a millisecond each. A minimum number is generated
 * regardless.
 */
const FETCH_MS = 3;
const FETCHED_MIN = 2;
/**
 * The minimum while the player waits for the ground: the chunks that must be loaded before those around the player can
 * be drawn.
 */
const FETCHED_MIN_AT_FIRST = 25;
/** The maximum number of regions in progress per worker. */
const IN_FLIGHT_MAX = 4;
/** The maximum number of chunks that helpers build concurrently, which is the server's limit. */
const ORDERS_MAX = 16;
/** How far sky light reaches under a roof, and how much it fades per block. Both match the mesher. */
const SKY_REACH = 6;
const SKY_FADE = 2 / 15;

/** Stores the blocks of the chunks around the player, meshes them in workers, and owns the meshes. */
export class ChunkField {
  readonly group = new Group();
  /** While set, helpers build the chunks just beyond the view. The device builds only those that arrive too late. */
  helpers: Pick<Scenery, 'chunk'> | null = null;
  /** How many chunks helpers have built. */
  helped = 0;
  /** The chunks that helpers are building, and whether a block in or beside them has changed since. */
  private readonly orders = new Map<string, { isStale: boolean }>();
  private readonly blockMaterials: MaterialTable;
  private readonly chunks = new Map<string, Chunk>();
  private readonly workers: Worker[];
  private readonly source: ChunkSource;
  private readonly materials: { opaque: Material; translucent: Material };
  private readonly regions: Uint8Array<ArrayBuffer>[] = [];
  private readonly waiting = new Map<number, Chunk>();
  private readonly wanted = new WantedChunks();
  /** The chunks whose rows have changed. */
  private readonly touched = new Set<string>();
  /** The chunks that the server is sending, and whether a block in them has changed since. */
  private readonly requested = new Map<string, { isStale: boolean }>();
  private nextId = 1;
  private indices = quadIndices(QUADS_AT_FIRST);

  constructor(
    source: ChunkSource,
    kinds: readonly BlockKind[],
    materials: { opaque: Material; translucent: Material },
    workers: number,
  ) {
    this.source = source;
    this.materials = materials;
    const blockMaterials = (this.blockMaterials = materialTable(kinds, tileNumber));
    this.workers = Array.from({ length: workers }, () => {
      const worker = new Worker(new URL('./mesher.worker.ts', import.meta.url), { type: 'module', name: 'mesher' });
      worker.postMessage({ looks: blockMaterials } satisfies MeshRequest);
      worker.onmessage = ({ data }: MessageEvent<MeshReply>) => this.meshed(data);
      return worker;
    });
  }

  get count(): number {
    return this.chunks.size;
  }

  /**
   * The number of chunks that still have to be fetched, or that are ready for a missing or outdated mesh to be built.
   */
  get pending(): number {
    let count = this.wanted.left + this.touched.size + this.orders.size + this.requested.size;
    for (const chunk of this.chunks.values()) if ((chunk.dirty || chunk.meshing) && this.surrounded(chunk)) count++;
    return count;
  }

  /** The kind of a block; 0 where nothing is loaded. */
  block(x: number, y: number, z: number): number {
    const chunk = this.chunks.get(keyOf(Math.floor(x / SIZE), Math.floor(z / SIZE)));
    if (!chunk || y < 0 || y >= HEIGHT) return 0;
    return chunk.blocks[(Math.floor(y) * SIZE + (Math.floor(z) & 15)) * SIZE + (Math.floor(x) & 15)]!;
  }

  /** Whether a point is inside a solid block; false where nothing is loaded. */
  readonly solid = (x: number, y: number, z: number): boolean => {
    const kind = this.block(x, y, z);
    return kind !== 0 && this.blockMaterials.liquid[kind] === 0;
  };

  /**
   * The sky light at a point, 0 to 1. It is 1 under the open sky, and falls with the distance along an axis to the
   * nearest open column.
   */
  skyLight(x: number, y: number, z: number): number {
    if (this.open(x, y, z)) return 1;
    for (let d = 1; d <= SKY_REACH; d++)
      if (this.open(x + d, y, z) || this.open(x - d, y, z) || this.open(x, y, z + d) || this.open(x, y, z - d))
        return 1 - d * SKY_FADE;
    return 0;
  }

  private open(x: number, y: number, z: number): boolean {
    const chunk = this.chunks.get(keyOf(Math.floor(x / SIZE), Math.floor(z / SIZE)));
    if (!chunk) return true;
    const column = (Math.floor(z) & 15) * SIZE + (Math.floor(x) & 15);
    for (let at = Math.max(0, Math.floor(y) + 1); at < HEIGHT; at++)
      if (this.blockMaterials.opaque[chunk.blocks[at * SIZE * SIZE + column]!] === 1) return false;
    return true;
  }

  /** The fraction of the nine chunks around a position that are meshed. */
  shownNear(x: number, z: number): number {
    let shown = 0;
    for (let dz = -1; dz <= 1; dz++)
      for (let dx = -1; dx <= 1; dx++)
        if (this.chunks.get(keyOf(Math.floor(x / SIZE) + dx, Math.floor(z / SIZE) + dz))?.meshed) shown++;
    return shown / 9;
  }

  /** Marks a chunk in which a block's row has changed. */
  touch(x: number, z: number): void {
    const key = keyOf(x, z);
    const isKnown = this.chunks.has(key);
    if (isKnown) this.touched.add(key);
    const request = this.requested.get(key);
    if (request) request.isStale = true;
    for (let dz = -1; dz <= 1; dz++) {
      for (let dx = -1; dx <= 1; dx++) {
        const order = this.orders.get(keyOf(x + dx, z + dz));
        if (order) order.isStale = true;
        // A chunk from helpers is built before its neighbours are loaded, so it may show a side of this one.
        const neighbour = isKnown ? undefined : this.chunks.get(keyOf(x + dx, z + dz));
        if (neighbour) neighbour.dirty = true;
      }
    }
  }

  /** Reads the blocks of a new or changed chunk. */
  private fetch(x: number, z: number): void {
    const blocks = this.source.chunk(x, z);
    if (blocks) this.store(x, z, blocks);
    else if (!this.requested.has(keyOf(x, z))) void this.request(x, z);
  }

  private async request(x: number, z: number): Promise<void> {
    const request = { isStale: false };
    this.requested.set(keyOf(x, z), request);
    const runs = await this.source.chunkRuns(x, z).catch(() => null);
    this.requested.delete(keyOf(x, z));
    if (runs) this.store(x, z, blocksOf(runs));
    else this.wanted.reset();
    if (request.isStale || !runs) this.touched.add(keyOf(x, z));
  }

  /** Marks the chunk and the affected neighbours for meshing. */
  private store(x: number, z: number, blocks: Uint8Array): void {
    const known = this.chunks.get(keyOf(x, z));
    if (!known) return void this.add(x, z, blocks);
    const reach = changedReach(known.blocks, blocks);
    known.blocks = blocks;
    for (let dz = -1; dz <= 1; dz++) {
      for (let dx = -1; dx <= 1; dx++) {
        const seen =
          (dx === 0 || (dx < 0 ? reach.west : reach.east)) && (dz === 0 || (dz < 0 ? reach.north : reach.south));
        const chunk = this.chunks.get(keyOf(x + dx, z + dz));
        if (chunk && seen && reach.any) chunk.dirty = true;
      }
    }
  }

  /**
   * Call it once per frame. It unloads distant chunks, fetches near ones, and dispatches the nearest meshing jobs. `x`
   * and `z` are in blocks.
   */
  update(x: number, z: number, viewDistance: number): void {
    const cx = Math.floor(x / SIZE);
    const cz = Math.floor(z / SIZE);
    this.fetchNear(cx, cz, viewDistance);
    const distance = (chunk: Chunk) => Math.max(Math.abs(chunk.x - cx), Math.abs(chunk.z - cz));
    const ready: Chunk[] = [];
    for (const [key, chunk] of this.chunks) {
      const chunkDistance = distance(chunk);
      if (chunkDistance > viewDistance + UNLOAD_MARGIN) {
        this.show(chunk, null);
        this.chunks.delete(key);
        continue;
      }
      const visible = chunkDistance <= viewDistance;
      // With helpers, a panorama shows the corners of the square.
      const isDrawn = visible && (!this.helpers || distanceTo(chunk, x, z) < viewDistance * SIZE);
      if (chunk.opaque) chunk.opaque.visible = isDrawn;
      if (chunk.translucent) chunk.translucent.visible = isDrawn;
      if (chunk.dirty && !chunk.meshing && visible && this.surrounded(chunk)) ready.push(chunk);
    }
    const freeSlots = this.workers.length * IN_FLIGHT_MAX - this.waiting.size;
    if (ready.length === 0 || freeSlots <= 0) return;
    // Changed chunks come first, then the nearest ones.
    const priority = (c: Chunk) => (c.meshed ? 0 : 1000) + (c.x - cx) ** 2 + (c.z - cz) ** 2;
    ready.sort((a, b) => priority(a) - priority(b));
    for (const chunk of ready.slice(0, freeSlots)) this.mesh(chunk);
  }

  dispose(): void {
    for (const worker of this.workers) worker.terminate();
    for (const chunk of this.chunks.values()) this.show(chunk, null);
    this.chunks.clear();
  }

  private fetchNear(cx: number, cz: number, viewDistance: number): void {
    // Fetch changed chunks first, because the player is waiting for them.
    for (const key of this.touched) {
      const chunk = this.chunks.get(key);
      if (chunk) this.fetch(chunk.x, chunk.z);
    }
    this.touched.clear();
    this.wanted.around(cx, cz, viewDistance, (x, z) => this.chunks.has(keyOf(x, z)));
    const least = this.chunks.get(keyOf(cx, cz))?.meshed ? FETCHED_MIN : FETCHED_MIN_AT_FIRST;
    const until = performance.now() + FETCH_MS;
    for (let fetched = 0; fetched < least || performance.now() < until; fetched++) {
      const next = this.wanted.take();
      if (!next) return;
      const isBeyondView = Math.max(Math.abs(next[0] - cx), Math.abs(next[1] - cz)) > viewDistance;
      if (!isBeyondView || !this.order(...next)) this.fetch(...next);
    }
  }

  /** Returns false if the device has to build the chunk. */
  private order(x: number, z: number): boolean {
    const key = keyOf(x, z);
    if (this.orders.has(key) || this.chunks.has(key)) return true;
    if (!this.helpers || this.orders.size >= ORDERS_MAX) return false;
    const order = { isStale: false };
    this.orders.set(key, order);
    const finish = (built?: SceneryChunk) => {
      this.orders.delete(key);
      if (this.chunks.has(key)) return;
      if (!built || order.isStale) return this.fetch(x, z);
      const chunk = Object.assign(this.add(x, z, built.blocks), { dirty: false, meshed: true });
      this.show(chunk, meshFaces(built.blocks, built.faces, this.blockMaterials));
      this.helped++;
    };
    this.helpers.chunk(x, z).then(finish, () => finish());
    return true;
  }

  private add(x: number, z: number, blocks: Uint8Array): Chunk {
    const chunk = { x, z, blocks, opaque: null, translucent: null, dirty: true, meshing: false, meshed: false };
    this.chunks.set(keyOf(x, z), chunk);
    return chunk;
  }

  private surrounded(chunk: Chunk): boolean {
    for (let dz = -1; dz <= 1; dz++)
      for (let dx = -1; dx <= 1; dx++) if (!this.chunks.has(keyOf(chunk.x + dx, chunk.z + dz))) return false;
    return true;
  }

  private mesh(chunk: Chunk): void {
    const region = this.regions.pop() ?? new Uint8Array(REGION_BYTES);
    fillRegion(region, (dx, dz) => this.chunks.get(keyOf(chunk.x + dx, chunk.z + dz))?.blocks);
    chunk.dirty = false;
    chunk.meshing = true;
    const id = this.nextId++;
    this.waiting.set(id, chunk);
    this.workers[id % this.workers.length]!.postMessage({ id, region } satisfies MeshRequest, [region.buffer]);
  }

  private meshed({ id, mesh, region }: MeshReply): void {
    this.regions.push(region);
    const chunk = this.waiting.get(id);
    this.waiting.delete(id);
    if (!chunk) return;
    chunk.meshing = false;
    chunk.meshed = true;
    if (this.chunks.get(keyOf(chunk.x, chunk.z)) === chunk) this.show(chunk, mesh);
  }

  private show(chunk: Chunk, mesh: ChunkMesh | null): void {
    chunk.opaque = this.replace(chunk, chunk.opaque, mesh?.opaque, mesh, this.materials.opaque);
    chunk.translucent = this.replace(chunk, chunk.translucent, mesh?.translucent, mesh, this.materials.translucent);
  }

  private replace(
    chunk: Chunk,
    old: Mesh | null,
    vertices: Uint8Array | undefined,
    bounds: ChunkMesh | null,
    material: Material,
  ): Mesh | null {
    if (old) {
      this.group.remove(old);
      // The index buffer is shared. Detach it first, so that disposing of this geometry does not free it.
      old.geometry.setIndex(null);
      old.geometry.dispose();
    }
    if (!bounds || !vertices || vertices.byteLength === 0) return null;
    const quads = vertices.byteLength / (4 * VERTEX_BYTES);
    if (quads * 6 > this.indices.count) this.indices = quadIndices(quads * 2);
    const buffer = new InterleavedBuffer(vertices, VERTEX_BYTES);
    const geometry = new BufferGeometry();
    geometry.setAttribute('position', new InterleavedBufferAttribute(buffer, 3, 0));
    geometry.setAttribute('face', new InterleavedBufferAttribute(buffer, 1, 3));
    geometry.setAttribute('shade', new InterleavedBufferAttribute(buffer, 4, 4, true));
    geometry.setIndex(this.indices);
    geometry.setDrawRange(0, quads * 6);
    geometry.boundingBox = new Box3(new Vector3(0, bounds.minY, 0), new Vector3(SIZE, bounds.maxY, SIZE));
    geometry.boundingSphere = geometry.boundingBox.getBoundingSphere(new Sphere());
    const created = new Mesh(geometry, material);
    created.position.set(chunk.x * SIZE, 0, chunk.z * SIZE);
    created.updateMatrix();
    created.matrixAutoUpdate = false;
    created.castShadow = created.receiveShadow = material === this.materials.opaque;
    this.group.add(created);
    return created;
  }
}

function blocksOf(runs: Uint8Array): Uint8Array {
  const blocks = new Uint8Array(SIZE * SIZE * HEIGHT);
  for (let run = 0, at = 0; run < runs.length; run += 2)
    for (const end = at + runs[run]!; at < end; at++)
      blocks[(at % HEIGHT) * SIZE * SIZE + Math.floor(at / HEIGHT)] = runs[run + 1]!;
  return blocks;
}

/** The distance from a point to a chunk's nearest column. */
function distanceTo(chunk: Chunk, x: number, z: number): number {
  const along = (start: number, at: number) => Math.max(0, start - at, at - start - SIZE);
  return Math.hypot(along(chunk.x * SIZE, x), along(chunk.z * SIZE, z));
}

/** The neighbours affected by a change: those whose region contains a changed block. */
export function changedReach(
  before: Uint8Array,
  after: Uint8Array,
): { any: boolean; west: boolean; east: boolean; north: boolean; south: boolean } {
  const reach = { any: false, west: false, east: false, north: false, south: false };
  for (let i = 0; i < after.length; i++) {
    if (before[i] === after[i]) continue;
    const x = i & 15;
    const z = (i >> 4) & 15;
    reach.any = true;
    if (x < MARGIN) reach.west = true;
    else reach.east = true;
    if (z < MARGIN) reach.north = true;
    else reach.south = true;
  }
  return reach;
}

function quadIndices(quads: number): Uint32BufferAttribute {
  const indices = new Uint32Array(quads * 6);
  for (let q = 0; q < quads; q++) indices.set([4 * q, 4 * q + 1, 4 * q + 2, 4 * q, 4 * q + 2, 4 * q + 3], 6 * q);
  return new Uint32BufferAttribute(indices, 1);
}
