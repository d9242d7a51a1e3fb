import type * as api from './public/modules/photos';
import type { PhotoChannel, PhotoListener, PhotoProgress, PhotoView } from './public/modules/photos';
import { PhotoEnd, PhotoRequest, PhotoState, PhotoTile } from './photos_generated';

export { Scenery } from './scenery';

/** The length of one of the game's units on the wire. */
const UNITS = 4096;

/** The first byte of a message from the server names the FlatBuffer that follows. */
const TILE = 1;
const STATE = 2;

/** Twice the longest time for a tile. A server that has restarted sends no further messages about a photo. */
const SILENCE_MS = 120_000;

/** The script `/modules/photos.js`; photos.d.ts documents it. */
export class Photos implements api.Photos {
  private number = 0;
  private listener: PhotoListener | null = null;
  private progress!: PhotoProgress;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private readonly channel: PhotoChannel;

  constructor(channel: PhotoChannel) {
    this.channel = channel;
    channel.onMessage((message) => {
      if (message[0] === TILE) this.readPart(message.subarray(1));
      else if (message[0] === STATE) this.readProgress(message.subarray(1));
    });
  }

  request(view: PhotoView, listener: PhotoListener): () => void {
    const number = ++this.number;
    this.listener = listener;
    const [x, y, z] = [view.x, view.y, view.z].map((at) => Math.round(at * UNITS)) as [number, number, number];
    const request = PhotoRequest.write({ ...view, photo: number, x, y, z });
    const text = 'the server is out of reach or busy';
    if (this.channel.send(request)) this.watch({ end: 'None', tiles: 0, helpers: 0, text: '' });
    else this.report(number, { end: 'Refused', tiles: 0, helpers: 0, text });
    return () => {
      if (this.number !== number || !this.listener) return;
      this.listener = null;
      clearTimeout(this.timer);
      this.channel.send(PhotoRequest.write({ photo: number, cancel: true }));
    };
  }

  private readPart(bytes: Uint8Array): void {
    const { photo, left, top, width, height, pixels } = PhotoTile.read(bytes);
    if (photo !== this.number || !this.listener || pixels.length !== width * height * 4) return;
    this.watch(this.progress);
    this.listener.onPart({ left, top, width, height, pixels });
  }

  private readProgress(bytes: Uint8Array): void {
    const { photo, end, tiles, helpers, text } = PhotoState.read(bytes);
    this.report(photo, { end: PhotoEnd[end] as keyof typeof PhotoEnd, tiles, helpers, text });
  }

  private report(number: number, progress: PhotoProgress): void {
    if (number !== this.number || !this.listener) return;
    this.watch(progress);
    this.listener.onProgress(progress);
  }

  /** Ends a photo that is under way, unless more of it arrives in time. */
  private watch(progress: PhotoProgress): void {
    this.progress = progress;
    clearTimeout(this.timer);
    const silent = { ...progress, end: 'Unfinished', text: 'the server has stopped answering' } as const;
    if (progress.end === 'None') this.timer = setTimeout(() => this.report(this.number, silent), SILENCE_MS);
  }
}
