import { join } from './egregore.js';

const askName = () => (sessionStorage.playerName ??= prompt('What is your name?') || 'Guest');
const world = await join({ name: new URLSearchParams(location.search).get('name') ?? askName() });
const [news, canvas, scores] = ['#news', 'canvas', '#scores'].map((selector) => document.querySelector(selector));
const field = Object.assign(canvas.getContext('2d'), { font: '26px system-ui', textAlign: 'center' });

const keys = new Set();
const held = (...codes) => codes.some((code) => keys.has(code));
addEventListener('keydown', (e) => keys.add(e.code));
addEventListener('keyup', (e) => keys.delete(e.code));
addEventListener('blur', () => keys.clear());
let finger = null; // where the field is pressed, in units
const inUnits = (pixels) => (40 * pixels) / canvas.clientWidth;
for (const type of ['pointerdown', 'pointermove', 'pointerup', 'pointercancel'])
  canvas.addEventListener(type, (e) => (finger = e.buttons ? { x: inUnits(e.offsetX), y: inUnits(e.offsetY) } : null));

world.onFrame(() => {
  const x = finger ? finger.x - world.me.x : held('KeyD', 'ArrowRight') - held('KeyA', 'ArrowLeft');
  const y = finger ? finger.y - world.me.y : held('KeyS', 'ArrowDown') - held('KeyW', 'ArrowUp');
  const length = Math.max(1, Math.hypot(x, y));
  world.move({ x: (127 * x) / length, y: (127 * y) / length });
  const near = world.coins.find((coin) => Math.hypot(coin.x - world.me.x, coin.y - world.me.y) < 1);
  if (near) world.take(near.id).catch(() => {});

  field.clearRect(0, 0, 800, 800);
  for (const coin of world.coins) dot(coin, 9, 'gold');
  for (const player of world.players) dot(player, 14, player === world.me ? 'tomato' : 'skyblue');
});
world.onWin(({ player }) => (news.textContent = `${world.nameOf(player)} won! New round: grab 10 coins.`));
world.scores.onChange(() => {
  const best = [...world.scores].sort((a, b) => b.coins - a.coins);
  scores.innerText = best.map((score) => `${world.nameOf(score.player)}: ${score.coins}`).join('\n');
});

function dot({ x, y, name = '' }, radius, colour) {
  field.fillStyle = colour;
  field.beginPath();
  field.arc(x * 20, y * 20, radius, 0, 7);
  field.fill();
  field.fillText(name, x * 20, y * 20 - 22);
}
