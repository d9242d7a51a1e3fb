import type { DrawMapOptions, TiledMap } from '../../npm/api';
import { EgregoreError } from '../interop/errors';
import { FLIP_BITS, rectangleOf, type Drawing, type Layer, type Rectangle, type Tile } from './drawing';

/** The copies of a repeating image in one frame. */
const REPEATS_MAX = 65_536;

type Pen = CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D;
type Picture = ImageBitmap | OffscreenCanvas;
/** The visible part of a layer, in its pixels. */
type View = Record<'left' | 'top' | 'right' | 'bottom', number>;

/** Draws a map as Tiled does. It skips the tiles and layers whose images are null. */
export function mapOf(drawing: Drawing, images: (ImageBitmap | null)[]): TiledMap {
  const { width, height, tileWidth, tileHeight, rows, layers, tiles } = drawing;
  const recoloured = new Map<string, Picture>();
  const parts = tiles.map((tile) => {
    const image = images[tile.image ?? -1];
    return image ? rectangleOf(tile, image) : null;
  });
  // How far any tile may reach beyond its cell.
  const overhang = tiles.reduce((most, { offsetX = 0, offsetY = 0 }, i) => {
    const [, , partWidth = 0, partHeight = 0] = parts[i] ?? [];
    return Math.max(most, Math.max(partWidth, partHeight) + Math.abs(offsetX) + Math.abs(offsetY));
  }, 0);
  const names = new Set(layers.flatMap((layer) => layer.names));
  return { width, height, tileWidth, tileHeight, rows, draw };

  function draw(pen: Pen, { only, except = [], timeMs = performance.now() }: DrawMapOptions = {}): void {
    const unknown = [...(only ?? []), ...except].find((name) => !names.has(name));
    if (unknown !== undefined)
      throw new EgregoreError('bad-arguments', `The map has no layer '${unknown}'; it has ${[...names].join(', ')}.`);
    pen.save();
    pen.scale(1 / tileWidth, 1 / tileHeight);
    if (drawing.background && !only) {
      pen.fillStyle = drawing.background;
      pen.fillRect(0, 0, width * tileWidth, height * tileHeight);
    }
    const { left, top, right, bottom } = viewOf(pen);
    for (const layer of layers) {
      const isIn = (list: readonly string[]) => layer.names.some((name) => list.includes(name));
      if (isIn(except) || (only && !isIn(only))) continue;
      pen.save();
      pen.globalAlpha *= layer.opacity;
      pen.translate(
        layer.x + (1 - layer.parallaxX) * ((left + right) / 2 - drawing.parallaxX),
        layer.y + (1 - layer.parallaxY) * ((top + bottom) / 2 - drawing.parallaxY),
      );
      drawLayer(pen, layer, timeMs);
      pen.restore();
    }
    pen.restore();
  }

  function drawLayer(pen: Pen, layer: Layer, timeMs: number): void {
    const [view, snap] = [viewOf(pen), snapperOf(pen)];
    const pictures: (Picture | null)[] = [];
    const pictureAt = (index = -1) => (images[index] ? (pictures[index] ??= pictureOf(index, layer.tint)) : null);
    const picture = pictureAt(layer.image);
    if (picture) drawRepeated(pen, layer, picture, view, snap);

    if (layer.cells) {
      const [left, right] = rangeOf(view.left - overhang, view.right + overhang, tileWidth, width);
      const [top, bottom] = rangeOf(view.top - overhang, view.bottom + overhang, tileHeight, height);
      for (let row = top; row <= bottom; row++)
        for (let column = left; column <= right; column++) {
          const x = drawing.isLeftward ? left + right - column : column;
          const y = drawing.isUpward ? top + bottom - row : row;
          const cell = layer.cells[y * width + x]!;
          const part = cell && parts[(cell >> FLIP_BITS) - 1];
          if (!part) continue;
          const [w, h] = tiles[(cell >> FLIP_BITS) - 1]!.fillsCell ? [tileWidth, tileHeight] : [part[2], part[3]];
          // A tile stands on its cell's bottom left corner.
          drawCell(cell, [x * tileWidth, (y + 1) * tileHeight - (cell & 1 ? w : h), w, h], snap);
        }
    }

    for (const sprite of layer.sprites ?? []) {
      const part = parts[(sprite.cell >> FLIP_BITS) - 1];
      if (!part) continue;
      pen.save();
      pen.translate(sprite.x, sprite.y);
      pen.rotate((sprite.degrees * Math.PI) / 180);
      drawCell(sprite.cell, [sprite.left, sprite.top, sprite.width || part[2], sprite.height || part[3]]);
      pen.restore();
    }

    /** The size is that before a diagonal flip. */
    function drawCell(cell: number, [x, y, w, h]: Rectangle, adjust = (box: Rectangle) => box): void {
      const index = frameOf(tiles[(cell >> FLIP_BITS) - 1]!, timeMs) ?? (cell >> FLIP_BITS) - 1;
      const { image, offsetX = 0, offsetY = 0, keepsAspect } = tiles[index]!;
      const [source, part] = [pictureAt(image), parts[index]];
      if (!source || !part) return;
      let [scaleX, scaleY] = [w / part[2], h / part[3]];
      if (keepsAspect) scaleX = scaleY = Math.min(scaleX, scaleY);
      let [drawnWidth, drawnHeight] = [part[2] * scaleX, part[3] * scaleY];
      if (cell & 1) [w, h, drawnWidth, drawnHeight] = [h, w, drawnHeight, drawnWidth];
      x += offsetX * scaleX + (w - drawnWidth) / 2;
      y += offsetY * scaleY + (h - drawnHeight) / 2;
      [x, y, w, h] = adjust([x, y, drawnWidth, drawnHeight]);
      if (!(cell & 7)) return pen.drawImage(source, ...part, x, y, w, h);
      pen.save();
      pen.transform(cell & 4 ? -w : w, 0, 0, cell & 2 ? -h : h, x + w / 2, y + h / 2);
      if (cell & 1) pen.transform(0, 1, 1, 0, 0, 0);
      pen.drawImage(source, ...part, -0.5, -0.5, 1, 1);
      pen.restore();
    }
  }

  /** An image with its transparent colour removed, and a layer's tint applied. */
  function pictureOf(index: number, tint: number[]): Picture {
    const [image, { transparent }, key] = [images[index]!, drawing.images[index]!, `${index} ${tint}`];
    if (transparent === undefined && tint.every((factor) => factor === 1)) return image;
    if (!recoloured.has(key)) recoloured.set(key, recolour(image, transparent, tint));
    return recoloured.get(key)!;
  }
}

function recolour(image: ImageBitmap, transparent: number | undefined, tint: number[]): OffscreenCanvas {
  const canvas = new OffscreenCanvas(image.width, image.height);
  const pen = canvas.getContext('2d')!;
  pen.drawImage(image, 0, 0);
  const pixels = pen.getImageData(0, 0, image.width, image.height);
  const { data } = pixels;
  for (let i = 0; i < data.length; i += 4) {
    if (((data[i]! << 16) | (data[i + 1]! << 8) | data[i + 2]!) === transparent) data[i + 3] = 0;
    for (let channel = 0; channel < 3; channel++) data[i + channel]! *= tint[channel]!;
  }
  pen.putImageData(pixels, 0, 0);
  return canvas;
}

function drawRepeated(pen: Pen, layer: Layer, picture: Picture, view: View, snap: (box: Rectangle) => Rectangle): void {
  const { width, height } = picture;
  const [left, right] = layer.repeatsX ? [Math.floor(view.left / width) * width, view.right] : [0, 1];
  const [top, bottom] = layer.repeatsY ? [Math.floor(view.top / height) * height, view.bottom] : [0, 1];
  let count = 0;
  for (let y = top; y < bottom && count++ < REPEATS_MAX; y += height)
    for (let x = left; x < right && count++ < REPEATS_MAX; x += width)
      pen.drawImage(picture, ...snap([x, y, width, height]));
}

/** The index of the tile that an animation shows; undefined for a tile without one. */
function frameOf({ frames }: Tile, timeMs: number): number | undefined {
  if (!frames) return undefined;
  let leftMs = timeMs % frames.reduce((sum, { ms }) => sum + ms, 0);
  return (frames.find(({ ms }) => (leftMs -= ms) < 0) ?? frames[0]!).tile - 1;
}

function rangeOf(from: number, to: number, size: number, count: number): [first: number, last: number] {
  return [Math.max(0, Math.floor(from / size)), Math.min(count - 1, Math.floor(to / size))];
}

function viewOf(pen: Pen): View {
  const [inverse, { width, height }] = [pen.getTransform().inverse(), pen.canvas];
  const corners = [0, width].flatMap((x) => [0, height].map((y) => inverse.transformPoint({ x, y })));
  const [xs, ys] = [corners.map(({ x }) => x), corners.map(({ y }) => y)];
  return { left: Math.min(...xs), top: Math.min(...ys), right: Math.max(...xs), bottom: Math.max(...ys) };
}

/** Moves edges to whole pixels of the canvas. Otherwise, seams would show between tiles at most zoom levels. */
function snapperOf(pen: Pen): (box: Rectangle) => Rectangle {
  const { a, b, c, d, e, f } = pen.getTransform();
  if (b || c) return (box) => box;
  const snap = (at: number, scale: number, shift: number) => (Math.round(at * scale + shift) - shift) / scale;
  return ([x, y, width, height]) => {
    const [left, top] = [snap(x, a, e), snap(y, d, f)];
    return [left, top, snap(x + width, a, e) - left, snap(y + height, d, f) - top];
  };
}
