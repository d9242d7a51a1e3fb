// Draws the arena. Lengths are in units, unless they say pixels.
import { STICK_RADIUS, sticks } from './input.js';

export const COLOURS = {
  Blue: '#45b5ff',
  Red: '#ff5d6c',
  Monsters: '#9be564',
  Health: '#5df2a0',
  Rockets: '#ffb347',
  Speed: '#d9a3ff',
};
const DARK = '#0a0e1a';
const TURN = 2 * Math.PI;
/** The units across the screen's shorter side: the standard rifle's range, in both directions. */
const SIGHT = 20;
/** How far the camera may look beyond the arena's edge, in pixels, so that no player hides under the controls. */
const OVERHANG = 110;

const rotate = ({ x, y }, angle) => ({
  x: x * Math.cos(angle) - y * Math.sin(angle),
  y: x * Math.sin(angle) + y * Math.cos(angle),
});

/** A body's angle in radians. The engine interpolates its rotation and its position in every frame. */
const angleOf = ({ rotation }) => 2 * Math.atan2(rotation.z, rotation.w);

const canvas = document.querySelector('#field');
const pen = canvas.getContext('2d');
const isCalm = matchMedia('(prefers-reduced-motion)').matches;

export class View {
  /** The arena's angle on the screen, in radians. */
  rotation = 0;
  #world;
  #tiles;
  #camera;
  #scale = 1; // pixels per unit
  #effects = [];
  #doors = new Map(); // how far each is open, from 0 to 1
  #shake = 0;

  constructor(world, tiles) {
    this.#world = world;
    this.#tiles = tiles.split(/\r?\n/);
    this.#camera = { x: world.me.x, y: world.me.y };
  }

  toScreen({ x, y }) {
    const offset = rotate({ x: x - this.#camera.x, y: y - this.#camera.y }, this.rotation);
    return { x: innerWidth / 2 + offset.x * this.#scale, y: innerHeight / 2 + offset.y * this.#scale };
  }

  /** Turns a direction on the screen into one in the arena. */
  unrotate(direction) {
    return rotate(direction, -this.rotation);
  }

  blocks(x, y) {
    const tile = this.#tiles[Math.floor(y)]?.[Math.floor(x)] ?? '#';
    return tile === '#' || (tile === '+' && !(this.#world.doors.get((y << 16) | x)?.openUntilMs > this.#world.timeMs));
  }

  #isInCrate(x, y) {
    return [...this.#world.crates].some(({ body }) => {
      const [dx, dy] = [x - body.at.x, y - body.at.y];
      if (Math.hypot(dx, dy) > body.size.x) return false;
      const [cos, sin] = [Math.cos(angleOf(body)), Math.sin(angleOf(body))];
      return Math.max(Math.abs(dx * cos + dy * sin), Math.abs(dy * cos - dx * sin)) < body.size.x / 2;
    });
  }

  /** The point at which a ray ends: at a wall or a crate, or after `range`. */
  trace({ x, y }, angle, range) {
    const [dx, dy] = [Math.cos(angle) / 8, Math.sin(angle) / 8];
    const isFree = () => !this.blocks(x + dx, y + dy) && !this.#isInCrate(x + dx, y + dy);
    for (let i = 0; i < range * 8 && isFree(); i++) [x, y] = [x + dx, y + dy];
    return { x, y };
  }

  shake(units) {
    if (!isCalm) this.#shake = Math.max(this.#shake, units);
  }

  tracer(from, to, colour) {
    this.#add(0.18, (t) => {
      const start = Math.min(1, 0.7 / Math.hypot(to.x - from.x, to.y - from.y) + t * 0.5);
      const [x, y] = [from.x + (to.x - from.x) * start, from.y + (to.y - from.y) * start];
      line(x, y, to.x, to.y, 0.16 * (1 - t), colour);
      line(x, y, to.x, to.y, 0.05 * (1 - t), 'white');
    });
    this.sparks(to, colour, 3, 0.5);
  }

  sparks({ x, y }, colour, count, reach) {
    for (let i = 0; i < count; i++) {
      const [angle, far] = [Math.random() * TURN, reach * (0.3 + Math.random())];
      this.#add(0.25 + Math.random() * 0.35, (t) => {
        const out = far * (1 - (1 - t) ** 3);
        disc(x + Math.cos(angle) * out, y + Math.sin(angle) * out, 0.11 * (1 - t), colour);
      });
    }
  }

  wave({ x, y }, colour, radius) {
    this.#add(0.4, (t) => {
      disc(x, y, radius * Math.sqrt(t), `${colour}55`);
      ring(x, y, radius * Math.sqrt(t), 0.2 * (1 - t), colour);
    });
  }

  float({ x, y }, text, colour) {
    this.#add(0.9, (t) => this.#upright(x, y, () => this.#text(text, -1 - t, 0.42, colour)));
  }

  /** `figures` are the living fighters, with their positions. */
  draw(figures, me, seconds) {
    const ratio = Math.min(devicePixelRatio, 2);
    const [width, height] = [Math.round(innerWidth * ratio), Math.round(innerHeight * ratio)];
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    this.#scale = Math.ceil(Math.min(innerWidth, innerHeight) / SIGHT);
    // The arena is wide. An upright phone shows it lengthwise, with the player's base at the bottom.
    this.rotation = innerWidth >= innerHeight ? 0 : me.team === 'Blue' ? -TURN / 4 : TURN / 4;
    this.#follow(seconds);

    pen.resetTransform();
    box(0, 0, width, height, DARK);
    pen.scale(ratio, ratio);
    pen.lineCap = pen.lineJoin = 'round';
    pen.textAlign = 'center';
    pen.save();
    this.#shake *= 0.001 ** seconds;
    const origin = this.toScreen({ x: this.#shake * (Math.random() - 0.5), y: this.#shake * (Math.random() - 0.5) });
    pen.translate(Math.round(origin.x), Math.round(origin.y));
    pen.rotate(this.rotation);
    pen.scale(this.#scale, this.#scale);
    this.#drawLevel(seconds);
    for (const pickup of this.#world.pickups) this.#drawPickup(pickup);
    for (const crate of this.#world.crates) this.#drawCrate(crate);
    for (const grenade of this.#world.grenades) this.#drawGrenade(grenade);
    for (const rocket of this.#world.rockets) this.#drawRocket(rocket);
    const isMe = (figure) => figure.seat === me.seat;
    for (const figure of [...figures].sort((a, b) => isMe(a) - isMe(b))) this.#drawFigure(figure, isMe(figure));
    this.#effects = this.#effects.filter((effect) => (effect.age += seconds) < effect.life);
    for (const { age, life, draw } of this.#effects) {
      pen.globalAlpha = Math.min(1, 2 * (1 - age / life));
      draw(age / life);
    }
    pen.restore();

    if (me.health === 0 && me.deaths > 0) box(0, 0, innerWidth, innerHeight, '#30040c77');
    for (const figure of figures) if (figure.team !== me.team && figure.team !== 'Monsters') this.#drawArrow(figure);
    if (document.body.dataset.device === 'touch') drawSticks();
  }

  #add(life, draw) {
    // A hidden tab gets events but no frames.
    if (this.#effects.length < 600 && !document.hidden) this.#effects.push({ age: 0, life, draw });
  }

  #follow(seconds) {
    const [across, down] = this.rotation ? [innerHeight, innerWidth] : [innerWidth, innerHeight];
    const sizes = { x: [across - 2 * OVERHANG, this.#tiles[0].length], y: [down - OVERHANG / 2, this.#tiles.length] };
    for (const [axis, [pixels, units]] of Object.entries(sizes)) {
      const margin = Math.min(units / 2, pixels / this.#scale / 2);
      const wanted = Math.max(margin, Math.min(units - margin, this.#world.me[axis]));
      this.#camera[axis] += (wanted - this.#camera[axis]) * (1 - 0.0005 ** seconds);
    }
  }

  #drawLevel(seconds) {
    const tiles = this.#tiles;
    const each = (draw) => tiles.forEach((row, y) => [...row].forEach((tile, x) => draw(tile, x, y)));
    box(0, 0, tiles[0].length, tiles.length, '#161d31');
    each((tile, x, y) => {
      const colour = COLOURS[{ b: 'Blue', r: 'Red', m: 'Monsters' }[tile]];
      if (colour) box(x, y, 1, 1, `${colour}0e`);
      if (tile === '#') box(x + 0.15, y + 0.3, 1, 1, '#00000048');
      if (tile !== '+') return;
      const before = this.#doors.get((y << 16) | x) ?? 0;
      const open = Math.max(0, Math.min(1, before + seconds * (this.blocks(x, y) ? -8 : 8)));
      this.#doors.set((y << 16) | x, open);
      // Each leaf slides into the wall beside it.
      const length = 1 - 0.9 * open;
      box(x, y, 1, 1, '#ffd45e14');
      if (tiles[y][x - 1] === '#') box(x, y + 0.3, length - 0.02, 0.4, '#ffd45e');
      else if (tiles[y][x + 1] === '#') box(x + 1.02 - length, y + 0.3, length, 0.4, '#ffd45e');
      else box(x + 0.3, tiles[y - 1][x] === '#' ? y : y + 1.02 - length, 0.4, length - 0.02, '#ffd45e');
    });
    each((tile, x, y) => {
      if (tile !== '#') return;
      // The walls go from blue to red, so that players can tell where they are.
      const tone = (light) => `rgb(${(44 + 1.3 * x) * light} ${(72 - 0.5 * x) * light} ${(122 - 1.1 * x) * light})`;
      box(x, y, 1, 1, tone(1));
      if (tiles[y - 1]?.[x] !== '#') box(x, y, 1, 0.07, tone(1.7));
      if (tiles[y + 1]?.[x] !== '#') box(x, y + 0.76, 1, 0.24, tone(0.62));
    });
  }

  #drawPickup({ item, at: { x, y }, readyAtMs }) {
    const colour = COLOURS[item];
    disc(x, y, 0.12, `${colour}44`);
    if (readyAtMs > this.#world.timeMs) return;
    const pulse = Math.sin(this.#world.timeMs / 250);
    disc(x, y, 0.62 + 0.06 * pulse, `${colour}2a`);
    pen.save();
    pen.translate(x, y + 0.05 * pulse);
    if (item === 'Health') {
      box(-0.28, -0.09, 0.56, 0.18, colour);
      box(-0.09, -0.28, 0.18, 0.56, colour);
    } else if (item === 'Speed') {
      shape([0.1, -0.36, -0.22, 0.06, -0.02, 0.06, -0.1, 0.36, 0.22, -0.08, 0.02, -0.08], colour);
    } else {
      missile(-0.8);
    }
    pen.restore();
  }

  #drawCrate({ body }) {
    const half = body.size.x / 2;
    pen.save();
    pen.translate(body.at.x, body.at.y);
    pen.rotate(angleOf(body));
    box(-half, -half, 2 * half, 2 * half, '#c8965a');
    box(0.1 - half, 0.1 - half, 2 * half - 0.2, 2 * half - 0.2, '#7d5630');
    for (const side of [-1, 1])
      line(0.12 - half, side * (0.12 - half), half - 0.12, side * (half - 0.12), 0.09, '#c8965a');
    pen.restore();
  }

  #drawGrenade({ seat, explodesAtMs, body: { at, size } }) {
    const leftMs = Number(explodesAtMs) - this.#world.timeMs;
    const colour = COLOURS[seat % 2 ? 'Red' : 'Blue'];
    ring(at.x, at.y, 0.3 + Math.max(0, leftMs) / 3000, 0.04, `${colour}99`);
    disc(at.x, at.y, size.x / 2, colour);
    disc(at.x, at.y, size.x / 4, leftMs % 200 < 100 ? 'white' : DARK);
  }

  #drawRocket({ from, velocity, firedAtMs }) {
    const angle = Math.atan2(velocity.y, velocity.x);
    const flown = (Math.hypot(velocity.x, velocity.y) * Math.min(1000, this.#world.timeMs - Number(firedAtMs))) / 1000;
    const at = this.trace(from, angle, flown);
    this.sparks(at, COLOURS.Rockets, 2, 0.3);
    pen.save();
    pen.translate(at.x, at.y);
    missile(angle);
    pen.restore();
  }

  #drawFigure({ x, y, angle, team, label, health, isFlashing, shieldUntilMs, boostUntilMs }, isMe) {
    const colour = isFlashing ? '#ffffff' : COLOURS[team];
    const time = this.#world.timeMs;
    if (boostUntilMs > time) this.sparks({ x, y }, COLOURS.Speed, 1, 0.3);
    if (isMe) {
      const end = this.trace({ x, y }, angle, 10);
      line(x, y, end.x, end.y, 0.04, '#ffffff26');
    }
    disc(x + 0.06, y + 0.14, 0.42, '#00000055');
    pen.save();
    pen.translate(x, y);
    pen.rotate(angle);
    if (team === 'Monsters') {
      const spike = (i) => {
        const radius = i % 2 ? 0.34 : 0.5 + 0.06 * Math.sin(time / 70 + i);
        return [radius * Math.cos((i * TURN) / 18), radius * Math.sin((i * TURN) / 18)];
      };
      shape(Array.from({ length: 18 }, (_, i) => spike(i)).flat(), colour);
      disc(0.08, 0, 0.2, 'white');
      disc(0.15, 0, 0.1, DARK);
    } else {
      line(0.2, 0, 0.66, 0, 0.24, DARK);
      line(0.2, 0, 0.66, 0, 0.15, '#d7e0f5');
      disc(0, 0, 0.44, isMe ? 'white' : DARK);
      disc(0, 0, 0.38, colour);
      pen.beginPath();
      pen.arc(0, 0, 0.22, -0.9, 0.9);
      stroke(0.14, DARK);
    }
    pen.restore();
    if (shieldUntilMs > time) ring(x, y, 0.62 + 0.03 * Math.sin(time / 60), 0.05, '#ffffffaa');
    const { monster, player } = this.#world.data.tuning;
    const full = team === 'Monsters' ? monster.health : player.health;
    this.#upright(x, y, () => {
      if (health < full) {
        line(-0.4, 0.7, 0.4, 0.7, 0.15, DARK);
        line(-0.4, 0.7, -0.4 + (0.8 * health) / full, 0.7, 0.09, COLOURS[team]);
      }
      if (label) this.#text(isMe ? 'YOU' : label, -0.75, 0.28, isMe ? 'white' : COLOURS[team]);
    });
  }

  /** Points from the screen's edge to an enemy beyond it. */
  #drawArrow(figure) {
    const { x, y } = this.toScreen(figure);
    const [edgeX, edgeY] = [Math.max(14, Math.min(innerWidth - 14, x)), Math.max(14, Math.min(innerHeight - 14, y))];
    if (Math.hypot(x - edgeX, y - edgeY) < 20) return;
    pen.save();
    pen.translate(edgeX, edgeY);
    pen.rotate(Math.atan2(y - edgeY, x - edgeX));
    shape([9, 0, -7, 8, -3, 0, -7, -8], COLOURS[figure.team]);
    pen.restore();
  }

  /** Draws around a point, with the axes of the screen. */
  #upright(x, y, draw) {
    pen.save();
    pen.translate(x, y);
    pen.rotate(-this.rotation);
    draw();
    pen.restore();
  }

  #text(text, y, size, colour) {
    pen.save();
    pen.translate(0, y);
    pen.scale(1 / this.#scale, 1 / this.#scale);
    pen.font = `700 ${Math.max(11, Math.round(size * this.#scale))}px system-ui, sans-serif`;
    Object.assign(pen, { lineWidth: 3, strokeStyle: DARK, fillStyle: colour });
    pen.strokeText(text, 0, 0);
    pen.fillText(text, 0, 0);
    pen.restore();
  }
}

/** A stick starts wherever a thumb comes down. Until then, it waits in its corner. */
function drawSticks() {
  for (const [name, restX] of Object.entries({ move: 80, aim: innerWidth - 80 })) {
    const { x, y, dx, dy } = sticks[name] ?? { x: restX, y: innerHeight - 100, dx: 0, dy: 0 };
    const colour = sticks[name] ? '#ffffff66' : '#ffffff22';
    ring(x, y, STICK_RADIUS, 2, colour);
    disc(x + dx, y + dy, 22, colour);
  }
}

function missile(angle) {
  pen.rotate(angle);
  shape([-0.1, 0, -0.36, 0.22, -0.28, 0, -0.36, -0.22], 'white');
  shape([0.38, 0, 0.16, 0.12, -0.26, 0.12, -0.26, -0.12, 0.16, -0.12], COLOURS.Rockets);
}

function box(x, y, width, height, colour) {
  pen.fillStyle = colour;
  pen.fillRect(x, y, width, height);
}

function shape(points, colour) {
  pen.beginPath();
  for (let i = 0; i < points.length; i += 2) pen.lineTo(points[i], points[i + 1]);
  pen.fillStyle = colour;
  pen.fill();
}

function disc(x, y, radius, colour) {
  pen.beginPath();
  pen.arc(x, y, radius, 0, TURN);
  pen.fillStyle = colour;
  pen.fill();
}

function ring(x, y, radius, width, colour) {
  pen.beginPath();
  pen.arc(x, y, radius, 0, TURN);
  stroke(width, colour);
}

function line(x, y, toX, toY, width, colour) {
  pen.beginPath();
  pen.moveTo(x, y);
  pen.lineTo(toX, toY);
  stroke(width, colour);
}

function stroke(width, colour) {
  pen.lineWidth = width;
  pen.strokeStyle = colour;
  pen.stroke();
}
