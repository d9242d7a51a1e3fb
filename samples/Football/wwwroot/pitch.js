// Draws the match, with the sizes of Pitch.cs and Movement.cs. On an upright screen, the pitch stands upright too.
const [HALF_WIDTH, HALF_HEIGHT, HALF_GOAL, BALL] = [20, 11, 3.5, 8];
const COLOURS = ['#4c9aff', '#ff5f54'];
const RING_MS = 250;
const TRAIL_TICKS = 8;
const NAME_PX_MIN = 11;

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
  draw(discs, names, ownSeats) {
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
    const [players, ball] = [discs.filter(({ id }) => id !== BALL), discs.find(({ id }) => id === BALL)];
    const nameSize = Math.max(0.7, (NAME_PX_MIN * devicePixelRatio) / scale);
    for (const disc of players) this.#drawName(disc, names.get(disc.id), nameSize);
    for (const disc of players) this.#drawPlayer(disc, ownSeats.includes(disc.id));
    if (ball) this.#drawBall(ball);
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
    this.#dot(0, 0, 0.2, pen.strokeStyle);
    for (const colour of COLOURS) {
      this.#drawEnd(colour);
      pen.rotate(Math.PI);
    }
  }

  /** The left penalty area and its goal. */
  #drawEnd(colour) {
    const { pen } = this;
    pen.save();
    pen.translate(-HALF_WIDTH, 0);
    pen.strokeRect(0, -6, 5, 12);
    this.#dot(3.5, 0, 0.15, pen.strokeStyle);
    pen.beginPath();
    pen.arc(3.5, 0, 3, -Math.PI / 3, Math.PI / 3);
    pen.stroke();
    const post = HALF_GOAL + 0.5;
    pen.fillStyle = `${colour}b0`;
    pen.fillRect(-2, -post, 2, 2 * post);
    pen.strokeRect(-2, -post, 2, 2 * post);
    Object.assign(pen, { strokeStyle: '#fff6', lineWidth: 0.04 });
    pen.beginPath();
    for (let y = -post; y < post; y += 1) pen.rect(-2, y, 2, 0.5);
    for (const x of [-2, -1]) pen.rect(x, -post, 0.5, 2 * post);
    pen.stroke();
    for (const y of [-post, post]) this.#dot(0, y, 0.22, '#fff');
    pen.restore();
  }

  #drawPlayer({ id, at, power }, isOwn) {
    const { pen } = this;
    const radius = power === 'Giant' ? 1.5 : 0.75;
    if (power !== 'None') this.#dot(at.x, at.y, radius + 0.5, '#ffd25760');
    this.#dot(at.x + 0.1, at.y + 0.15, radius, '#0004');
    this.#dot(at.x, at.y, radius, COLOURS[id % 2]);
    pen.strokeStyle = isOwn ? '#fff' : '#10201880';
    pen.lineWidth = isOwn ? 0.2 : 0.1;
    pen.stroke();
    this.#dot(at.x, at.y, radius * 0.55, '#ffffff38');
    const age = (performance.now() - this.kicks.get(id)) / RING_MS;
    if (!(age < 1)) return;
    pen.strokeStyle = `rgb(255 255 255 / ${1 - age})`;
    this.#circle(at.x, at.y, radius + age);
    pen.stroke();
  }

  #drawBall({ at, velocity }) {
    const { pen } = this;
    for (let ticks = 1; ticks <= TRAIL_TICKS; ticks++)
      this.#dot(at.x - ticks * velocity.x, at.y - ticks * velocity.y, 0.5 - ticks * 0.03, '#ffffff18');
    this.#dot(at.x + 0.1, at.y + 0.15, 0.5, '#0004');
    this.#dot(at.x, at.y, 0.5, '#fff');
    pen.save();
    pen.clip();
    // The patches turn as the ball moves.
    pen.translate(at.x, at.y);
    pen.rotate(at.x + at.y);
    this.#dot(0, 0, 0.16, '#1b2430');
    for (let patch = 0; patch < 5; patch++) {
      this.#dot(0.48, 0, 0.15, '#1b2430');
      pen.rotate((2 * Math.PI) / 5);
    }
    pen.restore();
  }

  #drawName({ at, power }, name, size) {
    const { pen } = this;
    pen.save();
    pen.translate(at.x, at.y);
    if (this.isUpright) pen.rotate(Math.PI / 2);
    pen.translate(0, (power === 'Giant' ? 1.7 : 0.95) + size);
    // Browsers round tiny font sizes.
    pen.scale(size / 16, size / 16);
    Object.assign(pen, { font: '600 16px system-ui', textAlign: 'center', fillStyle: name ? '#fff' : '#fff9' });
    pen.fillText(name ?? 'Bot', 0, 0);
    pen.restore();
  }

  #dot(x, y, radius, colour) {
    this.pen.fillStyle = colour;
    this.#circle(x, y, radius);
    this.pen.fill();
  }

  #circle(x, y, radius) {
    this.pen.beginPath();
    this.pen.arc(x, y, radius, 0, 2 * Math.PI);
  }
}
