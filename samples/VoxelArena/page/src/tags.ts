import { CanvasTexture, Sprite, SpriteMaterial, SRGBColorSpace } from 'three';

/** The maximum distance at which name tags are shown, in blocks. */
const NAME_BLOCKS_MAX = 48;

/** A name tag above a figure or an item. */
export function nameTag(label: string, background = 'rgba(12, 18, 26, 0.62)'): Sprite {
  const canvas = document.createElement('canvas');
  const context = canvas.getContext('2d')!;
  const font = '600 34px system-ui, sans-serif';
  context.font = font;
  canvas.width = Math.ceil(Math.min(context.measureText(label).width, 400)) + 36;
  canvas.height = 52;
  context.font = font;
  context.textBaseline = 'middle';
  context.textAlign = 'center';
  context.fillStyle = background;
  context.beginPath();
  context.roundRect(0, 0, canvas.width, canvas.height, 16);
  context.fill();
  context.fillStyle = '#fff';
  context.fillText(label, canvas.width / 2, canvas.height / 2 + 1, 400);
  return spriteOf(canvas);
}

/** How much larger tags are on a short screen, where they would have too few pixels. */
export function tagZoom(): number {
  return Math.min(1.7, Math.max(1, 620 / innerHeight));
}

/** Keeps a tag the same size on screen from 2 to 24 blocks away, so that it is readable but does not fill the view. */
export function scaleTag(tag: Sprite, distance: number, blocksMax = NAME_BLOCKS_MAX): void {
  tag.visible = distance < blocksMax;
  const scale = 0.042 * tagZoom() * Math.max(2, Math.min(distance, 24));
  const { width, height } = tag.material.map!.image as HTMLCanvasElement;
  tag.scale.set((scale * width) / height, scale, 1);
}

/** A sign from an SVG path in a square of 64. It is anchored at its bottom edge, and has a fixed size on the screen. */
export function sign(path: string, size: number, fillStyle = '#ffd166'): Sprite {
  const canvas = Object.assign(document.createElement('canvas'), { width: 64, height: 64 });
  const context = canvas.getContext('2d')!;
  Object.assign(context, { fillStyle, strokeStyle: '#3a2800', lineWidth: 8, lineJoin: 'round' });
  context.stroke(new Path2D(path));
  context.fill(new Path2D(path));
  const sprite = spriteOf(canvas);
  sprite.material.sizeAttenuation = false;
  sprite.scale.setScalar(size);
  sprite.center.y = 0;
  return sprite;
}

export function disposeTag(tag: Sprite): void {
  tag.removeFromParent();
  tag.material.map?.dispose();
  tag.material.dispose();
}

function spriteOf(canvas: HTMLCanvasElement): Sprite {
  const map = new CanvasTexture(canvas);
  map.colorSpace = SRGBColorSpace;
  const sprite = new Sprite(new SpriteMaterial({ map, transparent: true, depthWrite: false, fog: false }));
  sprite.renderOrder = 2;
  return sprite;
}
