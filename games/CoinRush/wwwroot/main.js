import { join } from './egregore.js';

const world = await join({ name: new URLSearchParams(location.search).get('name') ?? 'Guest' });
const field = document.querySelector('#field').getContext('2d');
const keys = new Set();
addEventListener('keydown', (e) => keys.add(e.key));
addEventListener('keyup', (e) => keys.delete(e.key));

world.onFrame(() => {
  world.move({
    x: 127 * (keys.has('ArrowRight') - keys.has('ArrowLeft')),
    y: 127 * (keys.has('ArrowDown') - keys.has('ArrowUp')),
  });
  field.clearRect(0, 0, 800, 800);
  for (const coin of world.coins) dot(coin, 6, 'gold');
  for (const player of world.players) dot(player, 10, player === world.me ? 'tomato' : 'steelblue');
  const near = world.coins.find((coin) => Math.hypot(coin.x - world.me.x, coin.y - world.me.y) < 1);
  if (near) world.take(near.id).catch(() => {});
});

world.scores.onChange(() => {
  const best = [...world.scores].sort((a, b) => b.coins - a.coins);
  document.querySelector('#scores').replaceChildren(
    ...best.map((score) => {
      const line = document.createElement('li');
      line.textContent = `${world.nameOf(score.player)}: ${score.coins}`;
      return line;
    }),
  );
});

function dot({ x, y }, radius, colour) {
  field.fillStyle = colour;
  field.beginPath();
  field.arc(x * 20, y * 20, radius, 0, 7);
  field.fill();
}
