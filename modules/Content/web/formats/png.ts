import { h } from '../dom';
import { checkSize, drawGrid, paletteOf, type Grid } from '../editor/grid';
import { all, type Form } from '../fields';

/** The signature, and the start of the header chunk. */
const PREFIX = '\x89PNG\r\n\x1a\n\0\0\0\rIHDR';

/** Maps each pixel to the nearest colour of the palette. It checks the size before it decodes anything. */
export async function readPng(bytes: Uint8Array<ArrayBuffer>, form: Form): Promise<Grid> {
  if (bytes.length < 24 || String.fromCharCode(...bytes.subarray(0, 16)) !== PREFIX)
    throw new Error('The file is not a PNG image.');
  const header = new DataView(bytes.buffer, bytes.byteOffset);
  const [width, height] = [header.getUint32(16), header.getUint32(20)];
  checkSize(form, width, height);
  const image = await createImageBitmap(new Blob([bytes])).catch(() => {
    throw new Error('The PNG image is damaged.');
  });
  const canvas = h('canvas', { width, height });
  canvas.getContext('2d')!.drawImage(image, 0, 0);
  image.close();
  const pixels = pixelsOf(canvas);
  const palette = paletteOf(form);
  const colours = pixelsOf(drawGrid(h('canvas'), [palette.map(({ symbol }) => symbol)], palette));
  return all(height, (y) => all(width, (x) => palette[nearest(colours, pixels[y * width + x]!)]!.symbol));
}

export function writePng(grid: Grid, form: Form, scale = 1): Promise<Blob> {
  return new Promise((resolve) => drawGrid(h('canvas'), grid, paletteOf(form), scale).toBlob((blob) => resolve(blob!)));
}

/** RGBA; mostly transparent pixels become fully transparent. */
function pixelsOf(canvas: HTMLCanvasElement): number[][] {
  const { data } = canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height);
  return all(data.length / 4, (i) =>
    data[i * 4 + 3]! < 128 ? [0, 0, 0, 0] : [...data.subarray(i * 4, i * 4 + 3), 255],
  );
}

function nearest(colours: number[][], pixel: number[]): number {
  const distances = colours.map((colour) => Math.hypot(...colour.map((channel, i) => channel - pixel[i]!)));
  return distances.indexOf(Math.min(...distances));
}
