/** Colours by name, as 0xRGB. */
export type Colours = Record<string, number>;

const INK = 0x1b1033;
const SHINE = 0xfff6dc;

/** Colours that every drawing can name; a pen can have others of the same name. */
const PAINTS: Colours = {
  ink: 0x113,
  white: 0xfff,
  metal: 0xbcd,
  gold: 0xeb4,
  wood: 0x963,
  leather: 0x743,
  linen: 0xfed,
  glass: 0xdee,
  gem: 0xd45,
  red: 0xd45,
  green: 0x5a5,
  blue: 0x49e,
  grass: 0x8c6,
  leaves: 0x494,
};

/** Interpolates between two colours. */
function mix(from: number, to: number, share: number): number {
  const channel = (shift: number) => {
    const start = (from >> shift) & 255;
    return Math.round(start + (((to >> shift) & 255) - start) * share) << shift;
  };
  return channel(16) | channel(8) | channel(0);
}

type Inside = (x: number, y: number) => boolean;

/** A shape's point test, and its bounding circle. */
type Outline = [isInside: Inside, x: number, y: number, radius: number];

const SHAPES: Record<string, (numbers: number[]) => Outline> = {
  oval([x = 0, y = 0, width = 0, height = width]) {
    const isInside: Inside = (px, py) => Math.hypot((px - x) / width, (py - y) / height) <= 1;
    return [isInside, x, y, Math.max(width, height)];
  },
  ring([x = 0, y = 0, radius = 0, half = 0]) {
    const isInside: Inside = (px, py) => Math.abs(Math.hypot(px - x, py - y) - radius) <= half;
    return [isInside, x, y, radius + half];
  },
  line([x = 0, y = 0, toX = 0, toY = 0, half = 0, toHalf = half]) {
    const [dx, dy] = [toX - x, toY - y];
    const length = Math.hypot(dx, dy);
    const isInside: Inside = (px, py) => {
      const along = Math.min(1, Math.max(0, ((px - x) * dx + (py - y) * dy) / length ** 2));
      return Math.hypot(px - x - along * dx, py - y - along * dy) <= half + (toHalf - half) * along;
    };
    return [isInside, x + dx / 2, y + dy / 2, length / 2 + Math.max(half, toHalf)];
  },
  area(corners) {
    const [xs, ys] = [corners.filter((_, i) => i % 2 < 1), corners.filter((_, i) => i % 2)];
    const isInside: Inside = (px, py) => {
      let isOdd = false;
      for (let i = 0, j = xs.length - 1; i < xs.length; j = i++) {
        const dy = ys[j]! - ys[i]!;
        if (ys[i]! > py !== ys[j]! > py && px < ((xs[j]! - xs[i]!) * (py - ys[i]!)) / dy + xs[i]!) isOdd = !isOdd;
      }
      return isOdd;
    };
    const [left, right, top, bottom] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
    return [isInside, (left + right) / 2, (top + bottom) / 2, Math.hypot(right - left, bottom - top) / 2];
  },
};

// The padding around the mask, so that a pixel's neighbours are always inside it.
const MARGIN = 3;

/**
 * Rasterizes a small drawing language: parts from back to front, each with a shape, a colour and numbers.
 *
 *     oval cloth 0 8 16 12; line+ gold/3 4 0 9 5 2; area- ink 0 0 4 0 4 4
 *
 * `oval x y width height`, `ring x y radius half`, `line x y x y half half` (half its width at each end) and
 * `area x y x y ...`. Parts have an outline, light from the upper left and shade at the lower right; `-` leaves that
 * out, and `+` adds the mirror image. `/3` makes a colour three tenths darker, `/-3` lighter. `at` is the method.
 */
export class Pen {
  /** Each pixel as 0xRRGGBB, row by row. */
  readonly pixels: Uint32Array;
  /** 1 for the pixels of shapes, and 0 for the background. */
  readonly drawn: Uint8Array;
  /** The colours that drawings can name. */
  readonly colours: Colours;
  /** The side of the square image. */
  readonly size: number;
  private readonly mask: Uint8Array;
  private x = 0;
  private y = 0;
  private scale = 1;
  private angle = 0;

  constructor(size: number, colours: Colours) {
    this.size = size;
    this.colours = { ...PAINTS, ...colours };
    this.pixels = new Uint32Array(size * size);
    this.drawn = new Uint8Array(size * size);
    this.mask = new Uint8Array((size + 2 * MARGIN) ** 2);
  }

  /** Sets the origin, the scale and the rotation of later shapes. */
  at(x: number, y: number, scale = 1, degrees = 0): this {
    [this.x, this.y, this.scale, this.angle] = [x, y, scale, (degrees * Math.PI) / 180];
    return this;
  }

  /** Paints the background. `shade` gives a named colour, darkened by some tenths. */
  paint(colourOf: (x: number, y: number, shade: (name: string, darker?: number) => number) => number): void {
    const known: Record<string, number[]> = {};
    const shade = (name: string, darker = 0) => ((known[name] ??= [])[darker + 10] ??= this.colour(name, darker));
    for (let i = 0; i < this.pixels.length; i++) {
      this.pixels[i] = colourOf(i % this.size, Math.floor(i / this.size), shade);
    }
  }

  draw(text: string): this {
    for (const part of text.split(';')) {
      const [shape = '', colour = '', ...words] = part.trim().split(/\s+/);
      const numbers = words.map(Number);
      const [name = '', darker = 0] = colour.split('/');
      const outline = SHAPES[shape.slice(0, 4)]?.(numbers);
      if (outline) this.fill(this.colour(name, +darker), outline, shape.includes('+'), shape.includes('-'));
      else if (shape === 'at') this.at(+colour, ...(numbers as [number]));
    }
    return this;
  }

  private colour(name: string, darker: number): number {
    const short = this.colours[name] ?? 0x999;
    const long = (short & 0xf00) * 0x1100 + (short & 0xf0) * 0x110 + (short & 15) * 0x11;
    return mix(long, darker < 0 ? SHINE : INK, Math.abs(darker) / 10);
  }

  private fill(colour: number, [isInside, x, y, radius]: Outline, isTwice: boolean, isFlat: boolean): void {
    const { size, pixels, drawn, mask, scale } = this;
    const [sin, cos] = [Math.sin(this.angle), Math.cos(this.angle)];
    const reach = (radius + (isTwice ? Math.abs(x) : 0)) * scale + 2;
    const middle = isTwice ? 0 : x;
    const middleX = this.x + (middle * cos - y * sin) * scale;
    const middleY = this.y + (middle * sin + y * cos) * scale;
    const [left, right] = [Math.max(0, Math.floor(middleX - reach)), Math.min(size, middleX + reach)];
    const [top, bottom] = [Math.max(0, Math.floor(middleY - reach)), Math.min(size, middleY + reach)];

    const row = size + 2 * MARGIN;
    const each = (visit: (px: number, py: number, i: number) => void) => {
      for (let py = top; py < bottom; py++) {
        for (let px = left; px < right; px++) visit(px, py, (py + MARGIN) * row + px + MARGIN);
      }
    };
    mask.fill(0, top * row, (bottom + 2 * MARGIN + 1) * row);
    each((px, py, i) => {
      const dx = (px + 0.5 - this.x) / scale;
      const dy = (py + 0.5 - this.y) / scale;
      const own = dx * cos + dy * sin;
      if (isInside(isTwice ? Math.abs(own) : own, dy * cos - dx * sin)) mask[i] = 1;
    });

    const depth = (scale < 0.7 ? 1 : 2) * (row + 1);
    const [ink, shade, shine] = [mix(colour, INK, 0.75), mix(colour, 0x2b1d66, 0.32), mix(colour, SHINE, 0.4)];
    each((px, py, i) => {
      const isEdge = !isFlat && (mask[i - 1] || mask[i + 1] || mask[i - row] || mask[i + row]);
      if (!mask[i] && !isEdge) return;
      const at = py * size + px;
      drawn[at] = 1;
      pixels[at] = !mask[i] ? ink : isFlat ? colour : !mask[i - depth] ? shine : !mask[i + depth] ? shade : colour;
    });
  }
}
