// The types of `/modules/photos.js`, which the server of a game with the photos module serves.

/** What is to be in a picture. */
export interface PhotoView {
  /** The eye, in the game's units. */
  x: number;
  y: number;
  z: number;
  /** Radians: 0 looks to -z, and grows to the left. */
  yaw: number;
  /** Radians, upwards. */
  pitch: number;
  /** Tangent of half the angle that the picture is high. */
  halfHeight: number;
  /** Pixels. */
  width: number;
  height: number;
  /** Rays a pixel. */
  samples: number;
}

export interface PhotoListener {
  /** A tile has arrived. A tile that arrives again replaces the first one. */
  onPart(part: PhotoPart): void;
  onProgress(progress: PhotoProgress): void;
}

/** A part of a picture. */
export interface PhotoPart {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
  /** Row by row, 4 bytes a pixel: red, green, blue and an exponent e; light is red / 256 * 2^(e - 128). */
  readonly pixels: Uint8Array;
}

/** How far a picture is. */
export interface PhotoProgress {
  /** `None` while it is under way. */
  readonly end: 'None' | 'Whole' | 'Cancelled' | 'Refused' | 'Unfinished';
  readonly tiles: number;
  readonly helpers: number;
  /** Why it is refused or unfinished. */
  readonly text: string;
}

/** What the script needs of `world.module('photos')`. */
export interface PhotoChannel {
  send(message: Uint8Array): boolean;
  onMessage(listener: (message: Uint8Array) => void): () => void;
}

/** Requests ray-traced images, which helpers compute. A player has one request at a time. */
export class Photos {
  constructor(channel: PhotoChannel);
  /** Replaces the previous request. Returns a function that cancels this one. */
  request(view: PhotoView, listener: PhotoListener): () => void;
}
