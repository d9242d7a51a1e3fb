import { join } from './egregore.js';

const SIDE = 21;
const COLOURS = { '.': '#e9dfc7', '@': '#e9dfc7', '#': '#4a4036', x: '#22c55e' };
const STEPS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

const [title, news, canvas, hint] = ['h3', '#news', 'canvas', 'button'].map((one) => document.querySelector(one));
const say = ({ message }) => (news.textContent = message);
const pen = canvas.getContext('2d');
pen.scale(canvas.width / SIDE, canvas.height / SIDE);

const maze = new URLSearchParams(location.search).get('maze');
join(maze ? { create: true, options: { maze } } : {}).then(play, say);

function play(world) {
  // The address becomes an invitation.
  if (maze) history.replaceState(null, '', `?room=${world.room}`);
  const step = (dx, dy) => world.step(dx, dy).catch(say);
  addEventListener('keydown', (event) => event.code in STEPS && (event.preventDefault(), step(...STEPS[event.code])));
  canvas.onpointerdown = ({ offsetX, offsetY }) => {
    const { x, y } = world.walkers.get(world.self);
    const tile = canvas.clientWidth / SIDE;
    const [dx, dy] = [offsetX / tile - x - 0.5, offsetY / tile - y - 0.5];
    return Math.abs(dx) > Math.abs(dy) ? step(Math.sign(dx), 0) : step(0, Math.sign(dy));
  };
  hint.onclick = () => world.hint().catch(say);
  hint.hidden = false;
  world.onChange(() => draw(world));
  draw(world);
}

function draw(world) {
  const [board, me] = [world.views.get(world.self), world.walkers.get(world.self)];
  if (!board || !me) return;
  title.textContent = `${board.name} · escapes: ${me.escapes}`;
  hint.textContent = `Show the way (${world.pouches.get(world.self)?.hints ?? 0} hints)`;
  pen.clearRect(0, 0, SIDE, SIDE);
  for (const [y, row] of board.tiles.split('\n').entries()) {
    for (const [x, tile] of [...row].entries()) {
      if (tile === ' ') continue;
      pen.globalAlpha = tile === 'x' ? 1 : Math.max(0, 1 - (Math.hypot(x - me.x, y - me.y) / me.sight) ** 2);
      pen.fillStyle = COLOURS[tile];
      pen.fillRect(x, y, 1, 1);
    }
  }
  pen.globalAlpha = 1;
  for (const step of world.trails.get(world.self)?.steps ?? []) dot(step, 0.12, 'orange');
  for (const walker of world.walkers) dot(walker, 0.35, walker === me ? 'tomato' : 'royalblue');
}

function dot({ x, y }, radius, colour) {
  pen.fillStyle = colour;
  pen.beginPath();
  pen.arc(Math.floor(x) + 0.5, Math.floor(y) + 0.5, radius, 0, 7);
  pen.fill();
}
