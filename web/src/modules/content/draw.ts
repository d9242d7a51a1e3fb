import type { Creation } from './content_generated';
import type { Pen } from './pen';
import { pictureOf } from './picture';

export { PICTURE_PX } from './scene';

/** How many pictures are kept at most. */
export const PICTURES_MAX = 500;
/** How many pixels they have together: a large map counts as much as 36 other pictures. */
const PIXELS_MAX = 8_000_000;

// The most recently used last.
const kept = new Map<string, ImageData>();
let pixelsKept = 0;

/**
 * Draws a thing on a canvas, which gets the picture's size. The id is the SHA-256 of the thing's bytes. `cutOut` leaves
 * out what lies behind it.
 */
export function draw(canvas: HTMLCanvasElement, id: Uint8Array, creation: Creation, cutOut = false): void {
  const key = id.join() + cutOut;
  let picture = kept.get(key);
  if (picture) kept.delete(key);
  else {
    picture = imageOf(pictureOf(id, creation), cutOut);
    pixelsKept += picture.width * picture.height;
  }
  kept.set(key, picture);
  for (const [oldest, { width, height }] of kept) {
    if (kept.size <= PICTURES_MAX && pixelsKept <= PIXELS_MAX) break;
    kept.delete(oldest);
    pixelsKept -= width * height;
  }
  canvas.width = picture.width;
  canvas.height = picture.height;
  canvas.getContext('2d')?.putImageData(picture, 0, 0);
}

function imageOf({ size, pixels, drawn }: Pen, cutOut: boolean): ImageData {
  const image = new ImageData(size, size);
  image.data.fill(255);
  pixels.forEach((colour, i) => {
    if (cutOut && !drawn[i]) image.data[i * 4 + 3] = 0;
    for (let channel = 0; channel < 3; channel++) image.data[i * 4 + channel] = (colour >> (16 - 8 * channel)) & 255;
  });
  return image;
}
