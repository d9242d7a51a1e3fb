import type * as api from './public/modules/photos';
import type { Panorama, PanoramaView, PhotoChannel, SceneryChunk } from './public/modules/photos';
import { SceneryKind, SceneryPart, SceneryRequest } from './photos_generated';

/** The length of one of the game's units on the wire. */
const UNITS = 4096;
const LAYER_BLOCKS = 16 * 16;
/** The server answers sooner, unless the connection was lost. */
const TIMEOUT_MS = { [SceneryKind.Chunk]: 15_000, [SceneryKind.Panorama]: 40_000 };
const NO_VIEW: PanoramaView = { eyeHeight: 0, near: 0, far: 0, width: 0 };

interface Waiting {
  parts: Uint8Array<ArrayBuffer>[];
  resolve(last: SceneryPart): void;
  reject(error: Error): void;
}

/** photos.d.ts documents it. */
export class Scenery implements api.Scenery {
  private readonly channel: PhotoChannel;
  private readonly waiting = new Map<number, Waiting>();
  private requests = 0;

  constructor(channel: PhotoChannel) {
    this.channel = channel;
    channel.onMessage((message) => this.receive(SceneryPart.read(message)));
  }

  async chunk(x: number, z: number): Promise<SceneryChunk> {
    const { last, data } = await this.request(SceneryKind.Chunk, x, z, NO_VIEW);
    const size = last.height * LAYER_BLOCKS;
    return { blocks: data.slice(0, size), faces: data.subarray(size) };
  }

  async panorama(view: PanoramaView): Promise<Panorama> {
    const { last, data } = await this.request(SceneryKind.Panorama, 0, 0, view);
    const [x, y, z] = [last.x / UNITS, last.y / UNITS, last.z / UNITS];
    return { x, y, z, up: last.up, down: last.down, width: view.width, height: last.height, pixels: data };
  }

  private async request(kind: SceneryKind, x: number, z: number, { eyeHeight, near, far, width }: PanoramaView) {
    const number = ++this.requests;
    const parts: Waiting['parts'] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const last = await new Promise<SceneryPart>((resolve, reject) => {
      this.waiting.set(number, { parts, resolve, reject });
      timer = setTimeout(() => reject(new Error('the server did not answer')), TIMEOUT_MS[kind]);
      const message = SceneryRequest.write({
        request: number,
        kind,
        chunkX: x,
        chunkZ: z,
        eyeHeight,
        near,
        far,
        width,
      });
      if (!this.channel.send(message)) reject(new Error('the server is out of reach or busy'));
    }).finally(() => {
      clearTimeout(timer);
      this.waiting.delete(number);
    });
    const inflated = new Blob(parts).stream().pipeThrough(new DecompressionStream('deflate-raw'));
    return { last, data: new Uint8Array(await new Response(inflated).arrayBuffer()) };
  }

  private receive(part: SceneryPart): void {
    const waiting = this.waiting.get(part.request);
    const problem = part.problem;
    if (problem) return waiting?.reject(new Error(problem));
    waiting?.parts.push(part.data);
    if (part.isLast) waiting?.resolve(part);
  }
}
