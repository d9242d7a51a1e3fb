import type { PhotoPart, PhotoProgress, Photos, PhotoView } from '/modules/photos.js';
import { element } from './hud';

/** The rays per pixel, and the maximum pixels per image: about ten seconds of work for one fast core. */
const SAMPLES = 16;
const PIXELS_MAX = 960 * 540;
/** The brightness above which highlights roll off towards white, as on film. */
const KNEE = 0.72;

/** The camera's position and direction. */
export type PhotoCamera = Pick<PhotoView, 'x' | 'y' | 'z' | 'yaw' | 'pitch' | 'halfHeight'>;

/** The text of the status bar below the image. */
export function photoText(state: PhotoProgress, drawn: number, seconds: number): string {
  const helpers = `${state.helpers} ${state.helpers === 1 ? 'helper' : 'helpers'}`;
  switch (state.end) {
    case 'Whole':
      return `${state.tiles} tiles, traced by ${helpers} in ${seconds.toFixed(0)} s.`;
    case 'Refused':
      return `No photo: ${state.text}.`;
    case 'Unfinished':
      return `${drawn} of ${state.tiles} tiles; ${state.text}. ` + `To help, open /lend or run "egregore lend".`;
    case 'Cancelled':
      return 'The photo was cancelled.';
    default:
      if (state.tiles === 0) return 'Requesting a photo…';
      return state.helpers === 0
        ? `${drawn} of ${state.tiles} tiles. No helper is here yet: open /lend in another tab, or run "egregore lend".`
        : `${drawn} of ${state.tiles} tiles, ${helpers}`;
  }
}

/** Tone-maps a pixel to sRGB, rolling highlights off towards white. Writes red, green, blue and 255. */
export function develop(pixels: Uint8Array, at: number, into: Uint8ClampedArray, to: number): void {
  const scale = 2 ** (pixels[at + 3]! - 136);
  for (let i = 0; i < 3; i++) {
    const light = (pixels[at + i]! + 0.5) * scale;
    const toneMapped = light <= KNEE ? light : KNEE + (1 - KNEE) * (1 - Math.exp((KNEE - light) / (1 - KNEE)));
    into[to + i] = 255 * (toneMapped <= 0.0031308 ? toneMapped * 12.92 : 1.055 * toneMapped ** (1 / 2.4) - 0.055);
  }
  into[to + 3] = 255;
}

/** Photo mode: the view freezes, and a ray-traced image of it appears tile by tile. */
export class PhotoMode {
  onClose: () => void = () => {};
  state: PhotoProgress = nothing();
  /** The tiles drawn so far. */
  readonly drawn = new Set<string>();
  private readonly photos: Photos;
  private readonly host = element('photo');
  private readonly picture = element('photo-picture') as HTMLCanvasElement;
  private readonly text = element('photo-text');
  private readonly bar = element('photo-progress') as HTMLProgressElement;
  private readonly saveButton = element('photo-save') as HTMLButtonElement;
  private readonly againButton = element('photo-again') as HTMLButtonElement;
  private giveUp = () => {};
  private startedMs = 0;
  private endedMs = 0;
  private camera: PhotoCamera | null = null;

  constructor(photos: Photos) {
    this.photos = photos;
    this.saveButton.addEventListener('click', () => this.save());
    this.againButton.addEventListener('click', () => this.requestPhoto());
    element('photo-close').addEventListener('click', () => this.close());
    // Runs before the game's key handler, in which Escape opens the menu and S walks.
    window.addEventListener(
      'keydown',
      (event) => {
        if (!this.isOpen || event.ctrlKey || event.metaKey || event.altKey) return;
        if (event.code === 'Escape' || event.code === 'KeyP') this.close();
        else if (event.code === 'KeyS') this.save();
        else return;
        event.preventDefault();
        event.stopPropagation();
      },
      { capture: true },
    );
  }

  get isOpen(): boolean {
    return !this.host.hidden;
  }

  /** Whether there is an image to save: a complete one, or the finished part of an abandoned one. */
  get canSave(): boolean {
    return this.drawn.size > 0 && (this.state.end === 'Whole' || this.state.end === 'Unfinished');
  }

  open(camera: PhotoCamera): void {
    if (this.isOpen) return;
    this.camera = camera;
    this.host.hidden = false;
    element('photo-close').focus();
    this.requestPhoto();
  }

  close(): void {
    if (!this.isOpen) return;
    this.host.hidden = true;
    this.giveUp();
    this.picture.width = this.picture.height = 1;
    this.onClose();
  }

  /** Marks the image as unfinished because the server is unreachable. */
  lose(): void {
    if (this.isOpen && this.state.end === 'None')
      this.progress({ ...this.state, end: 'Unfinished', text: 'the server is out of reach' });
  }

  private progress(state: PhotoProgress): void {
    this.state = state;
    if (state.end !== 'None') this.endedMs = performance.now();
    this.show();
  }

  private requestPhoto(): void {
    if (!this.camera) return;
    const { clientWidth, clientHeight } = this.host;
    // Use the screen's resolution, up to the pixel limit.
    const scale = Math.min(devicePixelRatio, Math.sqrt(PIXELS_MAX / Math.max(1, clientWidth * clientHeight)));
    const [width, height] = [
      Math.max(16, Math.round(clientWidth * scale)),
      Math.max(16, Math.round(clientHeight * scale)),
    ];
    Object.assign(this.picture, { width, height });
    this.drawn.clear();
    this.state = nothing();
    this.startedMs = performance.now();
    this.show();
    this.giveUp = this.photos.request(
      { ...this.camera, width, height, samples: SAMPLES },
      { onPart: (part) => this.draw(part), onProgress: (state) => this.progress(state) },
    );
  }

  private draw(tile: PhotoPart): void {
    const image = new ImageData(tile.width, tile.height);
    for (let i = 0; i < image.data.length; i += 4) develop(tile.pixels, i, image.data, i);
    this.picture.getContext('2d')!.putImageData(image, tile.left, tile.top);
    this.drawn.add(`${tile.left},${tile.top}`);
    // A corrected tile can arrive after the image has ended.
    if (this.state.end === 'None') this.show();
  }

  private show(): void {
    this.text.textContent = photoText(this.state, this.drawn.size, (this.endedMs - this.startedMs) / 1000);
    this.bar.max = Math.max(1, this.state.tiles);
    this.bar.value = this.drawn.size;
    this.bar.hidden = this.state.end !== 'None';
    this.saveButton.disabled = !this.canSave;
    this.againButton.hidden = this.state.end === 'None' || this.state.end === 'Whole';
  }

  private save(): void {
    if (!this.canSave) return;
    this.picture.toBlob((blob) => {
      if (!blob) return;
      const link = Object.assign(document.createElement('a'), {
        href: URL.createObjectURL(blob),
        download: `egregore-${new Date().toISOString().slice(0, 19).replace(/\D/g, '-')}.png`,
      });
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
    }, 'image/png');
  }
}

function nothing(): PhotoProgress {
  return { end: 'None', tiles: 0, helpers: 0, text: '' };
}
