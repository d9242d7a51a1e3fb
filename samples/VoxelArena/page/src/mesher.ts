import type { MaterialTable } from './blocks';

/**
 * Turns one chunk into quads: one for each block face that is not hidden, each vertex with ambient occlusion and
 * the light around it. Faces are not merged: merged quads leave pinholes where they meet finer ones, and a column's
 * surface is some five hundred faces, which any GPU can handle.
 *
 * It reads a region: the chunk and {@link MARGIN} blocks of its neighbours on each side, so that their light
 * is included.
 */
export const SIZE = 16;
export const HEIGHT = 64;
/** The maximum range of light, which starts at no more than 15 and fades by {@link FADE} per block. */
export const MARGIN = 8;
export const REGION = SIZE + 2 * MARGIN;
export const REGION_BYTES = REGION * REGION * HEIGHT;
const FADE = 2;
const LIGHT_MAX = 15;

/**
 * Bytes of a vertex: x, y, z (blocks in the chunk), face | surface << 3, tile, occlusion (0 dark to 255), sky light,
 * lamp light.
 */
export const VERTEX_BYTES = 8;
/** Bit in the fourth byte: this vertex is on a liquid's surface. */
export const SURFACE_BIT = 8;

export interface ChunkMesh {
  /** Four vertices per quad, in the order of the shared index pattern 0 1 2, 0 2 3. */
  opaque: Uint8Array<ArrayBuffer>;
  translucent: Uint8Array<ArrayBuffer>;
  /** The lowest and highest block of both meshes, for the bounding box. */
  minY: number;
  maxY: number;
}

/** Index of a cell in a region; x and z from -MARGIN. */
export function regionIndex(x: number, y: number, z: number): number {
  return (y * REGION + z + MARGIN) * REGION + x + MARGIN;
}

/**
 * Copies the chunk and its neighbours into `region`. `chunk(dx, dz)` gives the neighbour's blocks in wire order, or
 * undefined (treated as air).
 */
export function fillRegion(region: Uint8Array, chunk: (dx: number, dz: number) => Uint8Array | undefined): void {
  for (let dz = -1; dz <= 1; dz++) {
    for (let dx = -1; dx <= 1; dx++) {
      const blocks = chunk(dx, dz);
      const fromX = dx < 0 ? SIZE - MARGIN : 0;
      const width = dx === 0 ? SIZE : MARGIN;
      const fromZ = dz < 0 ? SIZE - MARGIN : 0;
      const depth = dz === 0 ? SIZE : MARGIN;
      for (let y = 0; y < HEIGHT; y++) {
        for (let z = fromZ; z < fromZ + depth; z++) {
          const to = regionIndex(dx * SIZE + fromX, y, dz * SIZE + z);
          if (!blocks) {
            region.fill(0, to, to + width);
            continue;
          }
          const from = (y * SIZE + z) * SIZE + fromX;
          region.set(blocks.subarray(from, from + width), to);
        }
      }
    }
  }
}

// Neighbour offsets in a region, in the order of faces: +x, -x, +y, -y, +z, -z.
const LAYER = REGION * REGION;
const STEP = [1, -1, LAYER, -LAYER, REGION, -REGION] as const;

// For each face: the corner's cell (dx, dy, dz in 0..1) of four vertices, counter-clockwise seen from outside.
const CORNERS: readonly (readonly (readonly [number, number, number])[])[] = [
  [
    [1, 0, 1],
    [1, 0, 0],
    [1, 1, 0],
    [1, 1, 1],
  ],
  [
    [0, 0, 0],
    [0, 0, 1],
    [0, 1, 1],
    [0, 1, 0],
  ],
  [
    [0, 1, 1],
    [1, 1, 1],
    [1, 1, 0],
    [0, 1, 0],
  ],
  [
    [0, 0, 0],
    [1, 0, 0],
    [1, 0, 1],
    [0, 0, 1],
  ],
  [
    [0, 0, 1],
    [1, 0, 1],
    [1, 1, 1],
    [0, 1, 1],
  ],
  [
    [1, 0, 0],
    [0, 0, 0],
    [0, 1, 0],
    [1, 1, 0],
  ],
];

// For each face and vertex: offsets of the two side cells and the corner cell in the plane in front of the face.
const AROUND = CORNERS.map((corners, face) =>
  corners.map((corner) => {
    const axis = face >> 1;
    const sides = [0, 1, 2].filter((a) => a !== axis).map((a) => (corner[a]! === 1 ? 1 : -1) * [1, LAYER, REGION][a]!);
    return [sides[0]!, sides[1]!, sides[0]! + sides[1]!] as const;
  }),
);

/** Bytes of a face of a `SceneryChunk`. */
const FACE_BYTES = 14;

// For each face and vertex: the number of that corner in a `SceneryChunk`.
const CORNER_NUMBERS = CORNERS.map((corners, face) =>
  corners.map((corner) => {
    const [u, v] = corner.filter((_, axis) => axis !== face >> 1);
    return u! + 2 * v!;
  }),
);

/** Reused between calls: a thread meshes one chunk at a time. */
const sky = new Uint8Array(REGION_BYTES);
const lamp = new Uint8Array(REGION_BYTES);
let queue = new Int32Array(1 << 16);
const opaqueOut = { bytes: new Uint8Array(1 << 16), used: 0 };
const translucentOut = { bytes: new Uint8Array(1 << 14), used: 0 };
let minY = HEIGHT;
let maxY = 0;
const occlusion = [0, 0, 0, 0];
const skyAt = [0, 0, 0, 0];
const lampAt = [0, 0, 0, 0];
let skySum = 0;
let lampSum = 0;
let cells = 0;

export function meshChunk(region: Uint8Array, blockMaterials: MaterialTable): ChunkMesh {
  const { opaque, liquid } = blockMaterials;
  light(region, blockMaterials);
  for (let y = 0; y < HEIGHT; y++) {
    for (let z = 0; z < SIZE; z++) {
      for (let x = 0; x < SIZE; x++) {
        const cell = regionIndex(x, y, z);
        const kind = region[cell]!;
        if (kind === 0) continue;
        const isOpaque = opaque[kind]!;
        const surface = liquid[kind]! && (y === HEIGHT - 1 || region[cell + LAYER] !== kind) ? SURFACE_BIT : 0;
        for (let face = 0; face < 6; face++) {
          if (face === 3 && y === 0) continue;
          const open = face === 2 && y === HEIGHT - 1;
          const front = cell + STEP[face]!;
          const next = open ? 0 : region[front]!;
          if (next === kind ? !open : opaque[next]!) continue;

          const around = AROUND[face]!;
          for (let v = 0; v < 4; v++) {
            const [a, b, c] = around[v]!;
            let blocked = 0;
            skySum = open ? LIGHT_MAX : sky[front]!;
            lampSum = open ? 0 : lamp[front]!;
            cells = 1;
            if (!open) {
              const blockA = blocks(region, opaque, front + a);
              const blockB = blocks(region, opaque, front + b);
              const blockC = blocks(region, opaque, front + c);
              blocked = blockA && blockB ? 3 : blockA + blockB + blockC;
              if (!blockA) addLight(front + a);
              if (!blockB) addLight(front + b);
              if (!blockC && !(blockA && blockB)) addLight(front + c);
            }
            occlusion[v] = isOpaque ? 3 - blocked : 3;
            skyAt[v] = Math.round((skySum / cells / LIGHT_MAX) * 255);
            lampAt[v] = Math.round((lampSum / cells / LIGHT_MAX) * 255);
          }

          addQuad(x, y, z, face, kind, surface, blockMaterials);
        }
      }
    }
  }
  return takeMesh();
}

/** The same mesh from the faces that helpers have found and lit, laid out as `SceneryChunk` says. */
export function meshFaces(chunk: Uint8Array, faces: Uint8Array, blockMaterials: MaterialTable): ChunkMesh {
  for (let at = 0; at < faces.length; at += FACE_BYTES) {
    const [x, y, z, face, kind] = [faces[at]!, faces[at + 1]!, faces[at + 2]!, faces[at + 3]!, faces[at + 4]!];
    for (let v = 0; v < 4; v++) {
      const corner = CORNER_NUMBERS[face]![v]!;
      occlusion[v] = (faces[at + 5]! >> (2 * corner)) & 3;
      skyAt[v] = faces[at + 6 + corner]!;
      lampAt[v] = faces[at + 10 + corner]!;
    }
    const isSurface = blockMaterials.liquid[kind]! && chunk[((y + 1) * SIZE + z) * SIZE + x] !== kind;
    addQuad(x, y, z, face, kind, isSurface ? SURFACE_BIT : 0, blockMaterials);
  }
  return takeMesh();
}

/** Writes a face whose vertices have {@link occlusion}, {@link skyAt} and {@link lampAt}. */
function addQuad(
  x: number,
  y: number,
  z: number,
  face: number,
  kind: number,
  surface: number,
  blockMaterials: MaterialTable,
): void {
  const tile = blockMaterials.tiles[kind * 3 + (face === 2 ? 0 : face === 3 ? 2 : 1)]!;
  // Split the quad along its brighter diagonal; otherwise the occlusion shows as a crease.
  const first = occlusion[0]! + occlusion[2]! < occlusion[1]! + occlusion[3]! ? 1 : 0;
  const output = blockMaterials.opaque[kind] ? opaqueOut : translucentOut;
  if (output.used + 4 * VERTEX_BYTES > output.bytes.length) output.bytes = grown(output.bytes);
  const out = output.bytes;
  for (let i = 0, at = output.used; i < 4; i++, at += VERTEX_BYTES) {
    const v = (i + first) & 3;
    const corner = CORNERS[face]![v]!;
    out[at] = x + corner[0];
    out[at + 1] = y + corner[1];
    out[at + 2] = z + corner[2];
    out[at + 3] = face | (corner[1] === 1 ? surface : 0);
    out[at + 4] = tile;
    out[at + 5] = occlusion[v]! * 85;
    out[at + 6] = skyAt[v]!;
    out[at + 7] = lampAt[v]!;
  }
  output.used += 4 * VERTEX_BYTES;
  if (y < minY) minY = y;
  if (y > maxY) maxY = y;
}

/** The quads that were added since the last call. */
function takeMesh(): ChunkMesh {
  const mesh = {
    opaque: opaqueOut.bytes.slice(0, opaqueOut.used),
    translucent: translucentOut.bytes.slice(0, translucentOut.used),
    minY: Math.min(minY, maxY),
    maxY: maxY + 1,
  };
  [opaqueOut.used, translucentOut.used, minY, maxY] = [0, 0, HEIGHT, 0];
  return mesh;
}

/** Cells below the world are solid, and cells above it are open sky. */
function blocks(region: Uint8Array, opaque: Uint8Array, at: number): number {
  return at < 0 ? 1 : at >= REGION_BYTES ? 0 : opaque[region[at]!]!;
}

function addLight(at: number): void {
  cells++;
  skySum += at >= REGION_BYTES ? LIGHT_MAX : sky[at]!;
  lampSum += at >= REGION_BYTES ? 0 : lamp[at]!;
}

/** Sky light falls straight down and then spreads; lamps spread. Both fade by {@link FADE} per block. */
function light(region: Uint8Array, { opaque, liquid, light: glow }: MaterialTable): void {
  sky.fill(0);
  lamp.fill(0);
  let tail = 0;
  for (let column = 0; column < LAYER; column++) {
    let level = LIGHT_MAX;
    for (let at = column + (HEIGHT - 1) * LAYER; at >= 0 && level > 0; at -= LAYER) {
      const kind = region[at]!;
      if (opaque[kind]) break;
      if (liquid[kind]) level = Math.max(level - 1, 0);
      sky[at] = level;
    }
  }
  // Light spreads only from cells that have a darker, open neighbour.
  for (let at = 0; at < REGION_BYTES; at++) {
    const level = sky[at]!;
    if (level <= FADE) continue;
    for (const step of STEP) {
      const next = at + step;
      if (next < 0 || next >= REGION_BYTES || opaque[region[next]!] || sky[next]! >= level - FADE) continue;
      tail = put(at, tail);
      break;
    }
  }
  spread(region, opaque, sky, tail);

  tail = 0;
  for (let at = 0; at < REGION_BYTES; at++) {
    const emitted = glow[region[at]!]!;
    if (emitted === 0) continue;
    lamp[at] = emitted;
    tail = put(at, tail);
  }
  spread(region, opaque, lamp, tail);
}

function spread(region: Uint8Array, opaque: Uint8Array, levels: Uint8Array, tail: number): void {
  for (let head = 0; head < tail; head++) {
    const at = queue[head]!;
    const emitted = levels[at]! - FADE;
    if (emitted <= 0) continue;
    const x = at % REGION;
    const z = Math.floor(at / REGION) % REGION;
    for (let face = 0; face < 6; face++) {
      if (
        (face === 0 && x === REGION - 1) ||
        (face === 1 && x === 0) ||
        (face === 4 && z === REGION - 1) ||
        (face === 5 && z === 0)
      )
        continue;
      const next = at + STEP[face]!;
      if (next < 0 || next >= REGION_BYTES || opaque[region[next]!] || levels[next]! >= emitted) continue;
      levels[next] = emitted;
      tail = put(next, tail);
    }
  }
}

function put(at: number, tail: number): number {
  if (tail === queue.length) {
    const larger = new Int32Array(queue.length * 2);
    larger.set(queue);
    queue = larger;
  }
  queue[tail] = at;
  return tail + 1;
}

function grown(bytes: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(bytes.length * 2);
  larger.set(bytes);
  return larger;
}
