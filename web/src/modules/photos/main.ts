import { ReceivedBuffer, writeBuffer } from '../../wire/buffer';
import type * as api from './public/modules/photos';
import type { PhotoChannel, PhotoListener, PhotoProgress, PhotoView } from './public/modules/photos';
import { PhotoEnd, PhotoRequest, PhotoState, PhotoTile } from './photos_generated';

export { Scenery } from './scenery';

/** The length of one of the game's units on the wire. */
const UNITS = 4096;

/** The first byte of a message from the server names the FlatBuffer that follows. */
const TILE = 1;
const STATE = 2;

/** Twice the longest time for a tile. A server that has restarted says nothing more of a photo. */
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
    const { yaw, pitch, halfHeight, width, height, samples } = view;
    const request = writeBuffer((to) =>
      PhotoRequest.createPhotoRequest(to, number, false, x, y, z, yaw, pitch, halfHeight, width, height, samples),
    );
    const text = 'the server is out of reach or busy';
    if (this.channel.send(request)) this.watch({ end: 'None', tiles: 0, helpers: 0, text: '' });
    else this.report(number, { end: 'Refused', tiles: 0, helpers: 0, text });
    return () => {
      if (this.number !== number || !this.listener) return;
      this.listener = null;
      clearTimeout(this.timer);
      this.channel.send(
        writeBuffer((to) => PhotoRequest.createPhotoRequest(to, number, true, 0, 0, 0, 0, 0, 0, 0, 0, 0)),
      );
    };
  }

  private readPart(bytes: Uint8Array): void {
    const tile = PhotoTile.getRootAsPhotoTile(new ReceivedBuffer(bytes));
    const [left, top, width, height] = [tile.left(), tile.top(), tile.width(), tile.height()];
    const pixels = tile.pixelsArray();
    if (tile.photo() !== this.number || !this.listener || pixels?.length !== width * height * 4) return;
    this.watch(this.progress);
    this.listener.onPart({ left, top, width, height, pixels });
  }

  private readProgress(bytes: Uint8Array): void {
    const state = PhotoState.getRootAsPhotoState(new ReceivedBuffer(bytes));
    const end = PhotoEnd[state.end()] as keyof typeof PhotoEnd;
    this.report(state.photo(), { end, tiles: state.tiles(), helpers: state.helpers(), text: state.text() ?? '' });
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
