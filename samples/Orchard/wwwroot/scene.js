import { drawFir, drawMeadow, drawPaving, drawRock, VILLAGE } from './scenery.js';
import { drawFighter, drawPurse, drawSmith, drawTree, oval } from './sprites.js';

/** The first row of each land, and its colours: the ground, the road and the rocks. */
const LANDS = [
  [0, '#79ad52', '#d3b980', '#3f6d35'],
  [84, '#9aa84e', '#cfae74', '#5b6c31'],
  [132, '#4f8250', '#a79268', '#274a33'],
  [180, '#77796a', '#a09684', '#45463f'],
  [228, '#231d26', '#54464f', '#231d26'],
];

/** The last row of the village square, and the first row in which nothing grows. */
const SQUARE_END = 27;
const BARREN = LANDS[3][0];

/** The longer half of the screen shows fewer tiles than the rules' sight range, so nothing pops up in view. */
const HALF_VIEW = 17;

/** Draws the valley around the local hero, and the small map. */
export class Scene {
  #world;
  #pen;
  #chart;
  #chartImage = null;
  #scale = 1;
  #heading = Math.PI / 2;
  #effects = [];
  #looks = new WeakMap();

  constructor(world, canvas, chart) {
    [this.#world, this.#pen, this.#chart] = [world, canvas.getContext('2d'), chart.getContext('2d')];
    world.lines.onChange(() => (this.#chartImage = null));
    world.fighters.onChange((now, before) => before && this.#show(now ?? { ...before, health: 0 }, before));
    world.onRoots(({ at, radius, delayMs }) =>
      this.#play(delayMs, (pen, t) => {
        oval(pen, at.x, at.y, radius, radius, '#d3303044');
        oval(pen, at.x, at.y, radius * t, radius * t, '#ff5a3c66');
      }),
    );
    world.onBlast(({ from, to, radius }) =>
      this.#play(300, (pen, t) => {
        Object.assign(pen, { strokeStyle: `rgb(220 240 255 / ${0.7 * (1 - t)})`, lineWidth: radius * (1 + t) });
        pen.stroke(new Path2D(`M${from.x} ${from.y}L${to.x + 0.01} ${to.y}`));
      }),
    );
  }

  /** The position under a pointer, in tiles. */
  tileAt({ clientX, clientY }) {
    const { x, y } = this.#world.me;
    return { x: x + (clientX - innerWidth / 2) / this.#scale, y: y + (clientY - innerHeight / 2) / this.#scale };
  }

  /** A point in the direction in which the local hero has last moved. */
  ahead() {
    const { x, y } = this.#world.me;
    return { x: x + Math.cos(this.#heading), y: y + Math.sin(this.#heading), z: 0 };
  }

  /** Marks a destination for a moment, and returns it. */
  mark(at) {
    this.#play(400, (pen, t) => oval(pen, at.x, at.y, 0.6 * (1 - t), 0.35 * (1 - t), '#fffa'));
    return at;
  }

  draw(target) {
    const [world, pen, now] = [this.#world, this.#pen, performance.now()];
    const [width, height] = [innerWidth, innerHeight].map((pixels) => Math.round(pixels * devicePixelRatio));
    if (pen.canvas.width !== width || pen.canvas.height !== height) Object.assign(pen.canvas, { width, height });
    this.#scale = Math.max(innerWidth, innerHeight) / (2 * HALF_VIEW);
    const scale = this.#scale * devicePixelRatio;
    pen.setTransform(scale, 0, 0, scale, width / 2 - world.me.x * scale, height / 2 - world.me.y * scale);
    Object.assign(pen, { lineCap: 'round', lineJoin: 'round', textAlign: 'center' });

    // Things further south are drawn later, in front of the others.
    const things = this.#drawGround(width / scale / 2, height / scale / 2);
    for (const [at, paint] of VILLAGE) things.push([at, () => paint(pen)]);
    if (target) oval(pen, target.x, target.y, 0.95, 0.5, '#ff4a3a88');
    for (const tree of world.trees) things.push([tree.at, () => drawTree(pen, tree.isRipe)]);
    for (const purse of world.purses) things.push([purse.at, () => drawPurse(pen, now)]);
    for (const player of world.players) {
      const fighter = world.fighters.get(player.id);
      if (fighter) things.push([player, () => this.#drawPlayer(player, fighter, now)]);
    }
    for (const [at, paint] of things.sort(([a], [b]) => a.y - b.y)) {
      pen.save();
      pen.translate(at.x, at.y);
      paint();
      pen.restore();
    }

    this.#effects = this.#effects.filter(({ start, ms }) => now < start + ms);
    for (const { start, ms, paint } of this.#effects) paint(pen, Math.max(0, now - start) / ms);
    this.#drawChart();
  }

  /** Returns the tiles that stand up from the ground, for sorting. */
  #drawGround(halfWidth, halfHeight) {
    const pen = this.#pen;
    const cells = [...this.#cellsInView(halfWidth, halfHeight)];
    for (const { x, y, ground } of cells) {
      pen.fillStyle = ground;
      pen.fillRect(x, y, 1.03, 1.03);
    }
    // Ovals overlap the neighbouring tiles, which hides the grid.
    for (const { x, y, noise } of cells) {
      if (noise < 0.07) oval(pen, x, y, 1.9, 0.8 + 6 * noise, noise < 0.035 ? '#f4ff9a12' : '#0a3a200e');
    }
    for (const { x, y, noise, isRoad, road } of cells) {
      if (isRoad) oval(pen, x + 0.5, y + 0.5, 0.8 + 0.2 * noise, 0.9, road);
    }

    const things = [];
    for (const { x, y, tile, noise, isRoad, rock } of cells) {
      const stand = (paint) => things.push([{ x: x + 0.5, y: y + 0.5 }, paint]);
      if (tile === '#') stand(() => (y < BARREN ? drawFir(pen, rock, noise) : drawRock(pen, rock)));
      else if (tile === 'D') stand(() => (oval(pen, 0, 0, 1.5, 1.2, '#8a7f78'), oval(pen, 0, 0, 1.1, 0.9, '#120d16')));
      else if (tile === 'S') stand(() => (drawSmith(pen), label(pen, 'Smith', 0, 0.6, '#f3cf63')));
      else if (!isRoad) drawMeadow(pen, x, y, noise, y < BARREN);
      else if (y <= SQUARE_END) drawPaving(pen, x, y, noise);
      else if (noise < 0.3) oval(pen, x + 3 * noise, y + 0.4, 0.1, 0.06, '#0002');
    }
    return things;
  }

  /** Includes a margin, from which treetops and ovals reach into the view. */
  *#cellsInView(halfWidth, halfHeight) {
    const { me, lines } = this.#world;
    for (let y = Math.floor(me.y - halfHeight) - 1; y < me.y + halfHeight + 2; y++) {
      for (let x = Math.floor(me.x - halfWidth) - 1; x < me.x + halfWidth + 2; x++) {
        const tile = lines.get(y)?.tiles[x] ?? '#';
        const noise = Math.abs(Math.sin(x * 12.9898 + y * 78.233) * 43758.5453) % 1;
        const [, ground, road, rock] = landAt(y < 225 ? y + 6 * noise - 3 : y);
        yield { x, y, tile, noise, isRoad: '.@SDR'.includes(tile), ground, road, rock };
      }
    }
  }

  #drawPlayer(player, fighter, now) {
    const [pen, look] = [this.#pen, this.#lookOf(player)];
    const isWalking = Math.hypot(player.x - look.x, player.y - look.y) > 0.005;
    if (Math.abs(player.x - look.x) > 0.005) look.facing = Math.sign(player.x - look.x);
    if (isWalking && player === this.#world.me) this.#heading = Math.atan2(player.y - look.y, player.x - look.x);
    if (isWalking && (player.rawPushX || player.rawPushY)) this.#raiseDust(look);
    Object.assign(look, { x: player.x, y: player.y });
    const swing = Math.max(0, 1 - (now - look.struckAt) / 250);
    const top = drawFighter(pen, fighter, { facing: look.facing, swing, step: isWalking ? Math.sin(now / 70) : 0 });

    const isHurt = fighter.health < fighter.healthMax;
    if (isHurt) {
      const half = fighter.kind === 'Rotking' ? 2.5 : 0.7;
      pen.fillStyle = '#000a';
      pen.fillRect(-half, top, 2 * half, 0.18);
      pen.fillStyle = fighter.kind === 'Hero' ? '#6fdc6a' : '#f0533f';
      pen.fillRect(-half, top, (2 * half * fighter.health) / fighter.healthMax, 0.18);
    }
    if (fighter.kind === 'Hero') label(pen, player.name, 0, top - 0.15, player === this.#world.me ? '#ffe9a8' : '#fff');
    else if (isHurt) label(pen, `${fighter.kind}, level ${fighter.level}`, 0, top - 0.15, '#ffd9d0');
  }

  /** The trail of a hero who dashes, or of a monster that is thrown back. */
  #raiseDust({ x, y }) {
    this.#play(450, (pen, t) => oval(pen, x, y, 0.3 + 0.4 * t, 0.15 + 0.2 * t, `rgb(255 248 225 / ${0.35 * (1 - t)})`));
  }

  #drawChart() {
    const [chart, { me, lines }] = [this.#chart, this.#world];
    if (this.#chartImage) chart.putImageData(this.#chartImage, 0, 0);
    else {
      for (const { y, tiles } of lines) {
        [...tiles].forEach((tile, x) => {
          chart.fillStyle = landAt(y)[{ '#': 3, '.': 2 }[tile] ?? 1];
          chart.fillRect(x, y, 1, 1);
        });
      }
      this.#chartImage = chart.getImageData(0, 0, chart.canvas.width, chart.canvas.height);
    }
    oval(chart, me.x, me.y, 7, 7, '#000');
    oval(chart, me.x, me.y, 5, 5, '#ffe9a8');
  }

  /** Animates a strike, and a change of health. */
  #show(now, before) {
    const player = this.#world.players.find(({ id }) => id === now.id);
    if (!player) return;
    if (now.strikes !== before.strikes) this.#lookOf(player).struckAt = performance.now();
    const damage = before.health - now.health;
    if (damage <= 0 || Math.hypot(player.x - this.#world.me.x, player.y - this.#world.me.y) > HALF_VIEW) return;
    const [x, y, colour] = [player.x + Math.random() - 0.5, player.y, now.kind === 'Hero' ? '#ff7a68' : '#fff3c4'];
    this.#play(700, (pen, t) => label(pen, damage, x, y - 1.5 - 1.5 * t, colour, 1.4));
  }

  #lookOf(player) {
    if (!this.#looks.has(player)) this.#looks.set(player, { x: player.x, y: player.y, facing: 1, struckAt: -Infinity });
    return this.#looks.get(player);
  }

  /** Calls `paint` in each frame for a while, with the elapsed fraction. A hidden tab draws no frames. */
  #play(ms, paint) {
    if (!document.hidden) this.#effects.push({ start: performance.now(), ms, paint });
  }
}

function landAt(y) {
  return LANDS.findLast(([first]) => y >= first) ?? LANDS[0];
}

function label(pen, text, x, y, colour, size = 1) {
  pen.save();
  pen.translate(x, y);
  pen.scale(size / 32, size / 32);
  Object.assign(pen, { font: '600 14px system-ui', fillStyle: colour, strokeStyle: '#000b', lineWidth: 3 });
  pen.strokeText(text, 0, 0);
  pen.fillText(text, 0, 0);
  pen.restore();
}
