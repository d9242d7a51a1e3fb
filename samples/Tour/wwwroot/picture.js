export const COLOURS = {
  blue: '#6db3ff',
  green: '#5fdc9a',
  gold: '#ffd166',
  pink: '#ff9ecb',
  violet: '#b69cff',
  red: '#ff7b72',
  grey: '#93a1b8',
  white: '#eef2f9',
  dark: '#0c111d',
};

/** A canvas that is drawn in the game's units. Text and lines keep their size on any screen. */
export class Picture {
  constructor(canvas, width, height) {
    this.pen = canvas.getContext('2d');
    this.width = width;
    canvas.width = 0;
    canvas.style.aspectRatio = width / height;
  }

  /** Draws the picture anew in every frame. */
  animate(draw) {
    requestAnimationFrame(() => this.animate(draw));
    this.clear();
    draw(this);
  }

  clear() {
    const { canvas } = this.pen;
    const width = Math.round(canvas.clientWidth * devicePixelRatio);
    if (canvas.width !== width) Object.assign(canvas, { width, height: canvas.clientHeight * devicePixelRatio });
    this.pen.reset();
    this.unitPx = canvas.clientWidth / this.width;
    this.pen.scale(canvas.width / this.width, canvas.width / this.width);
  }

  dot({ x, y }, radius, colour) {
    this.pen.fillStyle = colour;
    this.pen.beginPath();
    this.pen.arc(x, y, radius, 0, 2 * Math.PI);
    this.pen.fill();
  }

  line(points, colour, { widthPx = 2, isDashed = false } = {}) {
    this.pen.strokeStyle = colour;
    this.pen.lineWidth = widthPx / this.unitPx;
    this.pen.setLineDash(isDashed ? [6 / this.unitPx] : []);
    this.#trace(points);
    this.pen.stroke();
  }

  polygon(points, colour) {
    this.pen.fillStyle = colour;
    this.#trace(points);
    this.pen.fill();
  }

  /** Writes a text below a point. */
  label({ x, y }, text, colour = COLOURS.white) {
    const { pen } = this;
    const fontPx = innerWidth < 600 ? 10 : 13;
    pen.save();
    pen.translate(x, y);
    pen.scale(1 / this.unitPx, 1 / this.unitPx);
    pen.font = `600 ${fontPx}px system-ui, sans-serif`;
    pen.textAlign = 'center';
    pen.fillStyle = colour;
    pen.fillText(text, 0, fontPx);
    pen.restore();
  }

  /** `facing` is -1 for left and 1 for right. */
  player({ x, y }, name, colour, facing = 0) {
    this.dot({ x, y }, 1.2, `${colour}30`);
    this.dot({ x, y }, 0.85, colour);
    for (const eye of [-0.25, 0.25]) this.dot({ x: x + eye + 0.3 * facing, y: y - 0.15 }, 0.13, COLOURS.dark);
    this.label({ x, y: y + 1.25 }, name);
  }

  #trace(points) {
    this.pen.beginPath();
    for (const { x, y } of points) this.pen.lineTo(x, y);
  }
}
