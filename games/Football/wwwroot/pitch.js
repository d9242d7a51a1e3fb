// Draws the match. The sizes are those of Football.cs. On an upright screen, the pitch stands upright too.
const [HALF_WIDTH, HALF_HEIGHT, HALF_GOAL, BALL] = [20, 11, 3.5, 8];
const COLOURS = ['#4c9aff', '#ff5f54'];
const RING_MS = 250;

export class Pitch {
  /** For each seat, when it has last kicked. */
  kicks = new Map();

  constructor(canvas) {
    this.canvas = canvas;
    this.pen = canvas.getContext('2d');
  }

  get isUpright() {
    return this.canvas.clientHeight > this.canvas.clientWidth;
  }

  toPitch = (x, y) => (this.isUpright ? [-y, x] : [x, y]);

  /** `names` has the name of each seat that a person plays. */
  draw(discs, names, ownSeat) {
    const { canvas, pen, isUpright } = this;
    const [width, height] = [canvas.clientWidth, canvas.clientHeight].map((size) =>
      Math.round(size * devicePixelRatio),
    );
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    const [long, short] = isUpright ? [height, width] : [width, height];
    const scale = Math.min(long / (2 * HALF_WIDTH + 5), short / (2 * HALF_HEIGHT + 4));
    pen.reset();
    pen.setTransform(scale, 0, 0, scale, width / 2, height / 2);
    if (isUpright) pen.rotate(-Math.PI / 2);
    this.#drawGround();
    for (const disc of discs) this.#drawDisc(disc, disc.id === ownSeat);
    for (const disc of discs) if (disc.id !== BALL) this.#drawName(disc, names.get(disc.id));
  }

  #drawGround() {
    const { pen } = this;
    pen.fillStyle = '#27693f';
    pen.beginPath();
    pen.roundRect(-HALF_WIDTH - 2.4, -HALF_HEIGHT - 1.9, 2 * HALF_WIDTH + 4.8, 2 * HALF_HEIGHT + 3.8, 1);
    pen.fill();
    for (let stripe = 0; stripe < 10; stripe++) {
      pen.fillStyle = stripe % 2 ? '#2f7d4b' : '#348753';
      pen.fillRect(-HALF_WIDTH + stripe * 4, -HALF_HEIGHT, 4, 2 * HALF_HEIGHT);
    }
    Object.assign(pen, { strokeStyle: '#e8f5ecb0', lineWidth: 0.12 });
    pen.strokeRect(-HALF_WIDTH, -HALF_HEIGHT, 2 * HALF_WIDTH, 2 * HALF_HEIGHT);
    pen.strokeRect(0, -HALF_HEIGHT, 0, 2 * HALF_HEIGHT);
    this.#circle(0, 0, 3.5);
    pen.stroke();
    for (const side of [-1, 1]) {
      pen.strokeRect(side * HALF_WIDTH, -6, -side * 5, 12);
      pen.fillStyle = `${COLOURS[side < 0 ? 0 : 1]}90`;
      pen.fillRect(side * HALF_WIDTH, -HALF_GOAL - 0.5, side * 2, 2 * HALF_GOAL + 1);
      pen.strokeRect(side * HALF_WIDTH, -HALF_GOAL - 0.5, side * 2, 2 * HALF_GOAL + 1);
    }
  }

  #drawDisc({ id, at, power }, isOwn) {
    const { pen } = this;
    const radius = id === BALL ? 0.5 : power === 'Giant' ? 1.5 : 0.75;
    pen.fillStyle = '#0004';
    this.#circle(at.x + 0.1, at.y + 0.15, radius);
    pen.fill();
    pen.fillStyle = id === BALL ? '#fff' : COLOURS[id % 2];
    pen.strokeStyle = power !== 'None' ? '#ffd257' : isOwn ? '#fff' : '#10201880';
    pen.lineWidth = isOwn || power !== 'None' ? 0.2 : 0.1;
    this.#circle(at.x, at.y, radius);
    pen.fill();
    pen.stroke();
    const age = (performance.now() - this.kicks.get(id)) / RING_MS;
    if (!(age < 1)) return;
    pen.strokeStyle = `rgb(255 255 255 / ${1 - age})`;
    this.#circle(at.x, at.y, radius + age);
    pen.stroke();
  }

  #drawName({ at, power }, name) {
    const { pen } = this;
    pen.save();
    pen.translate(at.x, at.y);
    if (this.isUpright) pen.rotate(Math.PI / 2);
    // Browsers round tiny font sizes.
    pen.scale(0.05, 0.05);
    Object.assign(pen, { font: '600 14px system-ui', textAlign: 'center', fillStyle: name ? '#fff' : '#fff8' });
    pen.fillText(name ?? 'Bot', 0, power === 'Giant' ? 48 : 32);
    pen.restore();
  }

  #circle(x, y, radius) {
    this.pen.beginPath();
    this.pen.arc(x, y, radius, 0, 2 * Math.PI);
  }
}
