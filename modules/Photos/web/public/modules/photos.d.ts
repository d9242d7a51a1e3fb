// The types of `/modules/photos.js`, which the server of a game with the photos module serves.

/** The camera and the size of a photo. */
export interface PhotoView {
  /** The camera, in the game's units. */
  x: number;
  y: number;
  z: number;
  /** Radians: 0 looks to -z, and grows to the left. */
  yaw: number;
  /** Radians, upwards. */
  pitch: number;
  /** The tangent of half the vertical field of view. */
  halfHeight: number;
  /** Pixels. */
  width: number;
  height: number;
  /** The number of rays per pixel. */
  samples: number;
}

export interface PhotoListener {
  /** A tile has arrived. A tile that arrives again replaces the first one. */
  onPart(part: PhotoPart): void;
  onProgress(progress: PhotoProgress): void;
}

/** A tile of a photo. */
export interface PhotoPart {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
  /** Row by row, 4 bytes per pixel: red, green, blue and an exponent e; light is red / 256 * 2^(e - 128). */
  readonly pixels: Uint8Array;
}

/** A photo's progress. */
export interface PhotoProgress {
  /** `None` while it is under way. */
  readonly end: 'None' | 'Whole' | 'Cancelled' | 'Refused' | 'Unfinished';
  readonly tiles: number;
  readonly helpers: number;
  /** Why it is refused or unfinished. */
  readonly text: string;
}

/** What the script needs of `world.module(name)`. */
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

/** A column of 16 by 16 blocks, with all layers of the game's `IPhotoSource`. `y` counts from its lowest layer. */
export interface SceneryChunk {
  /** The kind of each block, at `(y * 16 + z) * 16 + x`. */
  readonly blocks: Uint8Array;
  /**
   * 14 bytes for each visible side of a block: x, y, z, the side (+x, -x, +y, -y, +z, -z), the kind, the ambient
   * occlusion, the sky light of four corners, and their lamp light. Light is 0 to 255. The occlusion has two bits for
   * each corner, from 0 (dark) to 3 (open). A side's corners are ordered by its two other axes, in the order x, y, z:
   * (low, low), (high, low), (low, high), (high, high).
   */
  readonly faces: Uint8Array;
}

/** What a panorama shows. Lengths are in blocks. */
export interface PanoramaView {
  /** The eye's height above the player's position, 0 to 8. */
  eyeHeight: number;
  /** Blocks that are nearer are left out, because the page draws them. At least 4. */
  near: number;
  /** Haze hides everything at this distance. */
  far: number;
  /** The width of each of the four faces, in pixels. At least 16. */
  width: number;
}

/**
 * The distant view from one point, as four upright faces. Seen from the eye, the first spans from (0, 0, -1) on its
 * left to (1, 0, 0) on its right, and each further one is turned right by 90 degrees.
 */
export interface Panorama {
  /** The viewpoint, at the player's position on the server. */
  readonly x: number;
  readonly y: number;
  readonly z: number;
  /** At those corners, the faces reach from `y = -down` to `y = up`. */
  readonly up: number;
  readonly down: number;
  /** The size of one face, in pixels. */
  readonly width: number;
  readonly height: number;
  /** The faces, one below the other, from the top row: sRGB and alpha. The sky is transparent. */
  readonly pixels: Uint8Array;
}

/**
 * Has helpers do a weak device's rendering work. It needs `world.module('scenery')`. A request rejects with the reason
 * if it is refused or no helper computes it; the page should then do the work itself.
 */
export class Scenery {
  constructor(channel: PhotoChannel);
  /** A chunk near the player, with its light and mesh. `x` and `z` are in units of 16 blocks. */
  chunk(x: number, z: number): Promise<SceneryChunk>;
  /** The view from the player's position. A player has one request at a time. */
  panorama(view: PanoramaView): Promise<Panorama>;
}
