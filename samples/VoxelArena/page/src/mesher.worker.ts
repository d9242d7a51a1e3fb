import type { MaterialTable } from './blocks';
import { meshChunk, type ChunkMesh } from './mesher';

/**
 * The worker receives the appearance table once, and then regions. It returns each mesh, and the region's buffer for
 * reuse.
 */
export type MeshRequest = { looks: MaterialTable } | { id: number; region: Uint8Array<ArrayBuffer> };
export interface MeshReply {
  id: number;
  mesh: ChunkMesh;
  region: Uint8Array<ArrayBuffer>;
}

let blockMaterials: MaterialTable;

self.onmessage = ({ data }: MessageEvent<MeshRequest>) => {
  if ('looks' in data) {
    blockMaterials = data.looks;
    return;
  }
  const mesh = meshChunk(data.region, blockMaterials);
  const reply: MeshReply = { id: data.id, mesh, region: data.region };
  self.postMessage(reply, { transfer: [mesh.opaque.buffer, mesh.translucent.buffer, data.region.buffer] });
};
