import { Pen } from './pen';

/** The side of an image, except for maps. */
const PICTURE_PX = 64;

/** The next number below `count`. */
export type Random = (count: number) => number;

/** An id is a hash, and so random enough. */
export function randomOf(id: Uint8Array): Random {
  let next = 0;
  return (count) => (id[next++ % id.length] ?? 0) % count;
}

/** The colours of a theme, and the height of its skyline in pixels. */
type Scene = readonly [colours: readonly [number, number, number, number, number], skyline: (x: number) => number];

const zigzag = (x: number, width: number) => Math.abs(1 - ((x / width) % 1) * 2);
const block = (x: number, width: number) => 3 * ((((x / width) | 0) * 7) % 5);

const PLAIN: Scene = [[0xbcc, 0x9ab, 0x89a, 0x679, 0xdde], (x) => 8 + 4 * Math.sin(x / 9)];
const SCENES = new Map<string | null, Scene>([
  ['forest', [[0x8cb, 0x7a8, 0x585, 0x485, 0xdb4], (x) => 8 + 11 * zigzag(x, 9) + 5 * Math.sin(x / 5)]],
  ['ruins', [[0xbad, 0x99b, 0x887, 0x76a, 0xdca], (x) => (x % 9 < 5 ? 10 + block(x, 9) : x % 27 < 18 ? 4 : 16)]],
  ['sea', [[0x7ce, 0x5ac, 0x37b, 0x27b, 0xeed], (x) => 6 + 2 * Math.sin(x / 3)]],
  ['desert', [[0xfb7, 0xea6, 0xc94, 0xc63, 0x4aa], (x) => 9 + 8 * Math.sin(x / 11)]],
  ['mountains', [[0x9be, 0x89c, 0x798, 0x57b, 0xeef], (x) => 8 + 20 * zigzag(x, 31) + 3 * zigzag(x, 7)]],
  ['city', [[0xe99, 0xa68, 0x878, 0xb45, 0xec5], (x) => 14 + block(x, 10) - 5 * zigzag(x, 10)]],
]);

const DITHER = [0, 8, 2, 10, 12, 4, 14, 6, 3, 11, 1, 9, 15, 7, 13, 5];

/** A background: the sky, the skyline, and the ground below `horizon`. */
export function viewOf(theme: string | null, horizon: number, random: Random): Pen {
  const [[sky, far, ground, cloth, trim], skyline] = SCENES.get(theme) ?? PLAIN;
  const pen = new Pen(PICTURE_PX, { sky, far, ground, cloth, trim });
  const shift = random(64);
  pen.paint((x, y, shade) => {
    // Ordered dithering with a Bayer matrix.
    const step = (share: number) => Math.floor(share + DITHER[(y % 4) * 4 + (x % 4)]! / 16);
    if (y >= horizon) return shade('ground', step((y - horizon) / 6));
    const roof = horizon - skyline(x + shift);
    return y < roof
      ? shade('sky', -step((y * 7) / horizon))
      : shade('far', y < roof + 1 ? -4 : -step((horizon - y) / 8));
  });
  return pen;
}
