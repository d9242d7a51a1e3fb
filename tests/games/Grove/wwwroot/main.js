import { join } from './egregore.js';

const SCALE = 8;

const world = await join({ name: new URLSearchParams(location.search).get('name') ?? 'Guest' });
const canvas = document.querySelector('#land');
const land = canvas.getContext('2d');
const keys = new Set();
addEventListener('keydown', (e) => {
  if (e.key === ' ' && !e.repeat) world.plant().catch((error) => tell(error.message));
  if (e.key.startsWith('Arrow') || e.key === ' ') e.preventDefault();
  keys.add(e.key);
});
addEventListener('keyup', (e) => keys.delete(e.key));

world.move(() => ({
  x: 127 * (keys.has('ArrowRight') - keys.has('ArrowLeft')),
  y: 127 * (keys.has('ArrowDown') - keys.has('ArrowUp')),
}));

world.onFrame(() => {
  land.clearRect(0, 0, canvas.width, canvas.height);
  for (const tree of world.trees) dot(tree, 10, 'forestgreen');
  for (const player of world.players) dot(player, 8, player === world.me ? 'tomato' : 'steelblue');
});

// Twice a second, try to pick from a nearby tree.
setInterval(() => {
  const near = world.trees.find((tree) => tree.planter !== world.self && far(tree) < 3);
  if (near) world.pick(near.id).catch(() => {});
}, 500);

world.baskets.onChange(() => tell(`Apples: ${world.baskets.get(world.self)?.apples ?? 0}`));

function far({ x, y }) {
  return Math.hypot(x - world.me.x, y - world.me.y);
}

function tell(text) {
  document.querySelector('#basket').textContent = text;
}

/** The view scrolls, so that the local player stays in the centre. */
function dot({ x, y }, radius, colour) {
  land.fillStyle = colour;
  land.beginPath();
  land.arc((x - world.me.x) * SCALE + canvas.width / 2, (y - world.me.y) * SCALE + canvas.height / 2, radius, 0, 7);
  land.fill();
}
