import { join } from '../egregore.js';
import { describeHelp, isHelping, offerHelp } from '../help.js';
import { runScene } from '../host.js';
import { COLOURS, Picture } from '../picture.js';
import { $, bar, setBar, setText } from '../ui.js';

export const title = 'NPCs think in your tab';
export const intro = `In every thought, each bee compares 11,880 routes through its flowers. Help, and your tab does that
  thinking for the server; stop, and the bees fly on.`;
export const guide = 'guides/npcs.md';
export const html = `
  <figure class="meadow"><canvas></canvas></figure>
  <aside>
    <div class="buttons"><button id="help" class="primary">Help with this tab</button></div>
    <p id="status" role="status">Joining the meadow…</p>
    <h2>Where the bees think</h2>
    ${bar('tab', 'In your tab')} ${bar('server', 'On the server')}
    <dl>
      <dt>Tasks that your tab has computed</dt><dd id="tasks">0</dd>
      <dt>Flowers visited</dt><dd id="visits">0</dd>
    </dl>
    <small>The server keeps each bee’s position and memory, and repeats some of its thoughts to check your tab.</small>
  </aside>`;

const PETALS = [COLOURS.gold, COLOURS.pink, COLOURS.violet, COLOURS.blue];
const TRAIL_FRAMES = 45;

export let world;
let scene, help;
const trails = new Map();

const isInTab = (bee) => scene.hosts[bee]?.startsWith('player');

export async function start() {
  const picture = new Picture($('canvas'), 32, 22);
  [scene, help] = await Promise.all([runScene('npcs'), offerHelp($('#help'))]);
  world = await join({ name: 'You', room: scene.room });
  help.host(world.module('npcs'));
  picture.animate(draw);
  world.onFrame(show);
}

function show() {
  const bees = [...world.harvests];
  const inTab = bees.filter(({ bee }) => isInTab(bee)).length;
  const visits = bees.reduce((sum, bee) => sum + bee.visits, 0);
  setBar('tab', inTab / bees.length, inTab);
  setBar('server', 1 - inTab / bees.length, bees.length - inTab);
  setText('#tasks', help.tasks);
  setText('#visits', visits);
  setText('#status', describe(inTab));
}

function describe(inTab) {
  if (!isHelping(help))
    return inTab > 0 ? 'The bees are moving back to the server…' : 'The server thinks for all bees.';
  if (help.status === 'paused' || help.status === 'connecting') return describeHelp(help);
  if (inTab > 0) return 'Your tab is thinking for the bees.';
  return 'The bees move over to your tab as soon as it answers in time…';
}

function draw(picture) {
  const colours = new Map([...world.harvests].map(({ bee }, i) => [bee, PETALS[i % PETALS.length]]));
  for (const { at, bee } of world.flowers) drawFlower(picture, at, colours.get(bee));
  for (const bee of world.players) if (colours.has(bee.id)) drawBee(picture, bee, colours.get(bee.id));
}

function drawFlower(picture, { x, y }, colour) {
  for (let petal = 0; petal < 5; petal++) {
    const angle = x + (petal * 2 * Math.PI) / 5;
    picture.dot({ x: x + 0.25 * Math.cos(angle), y: y + 0.25 * Math.sin(angle) }, 0.17, `${colour}b0`);
  }
  picture.dot({ x, y }, 0.12, COLOURS.white);
}

function drawBee(picture, { id, x, y }, colour) {
  const at = (right, down) => ({ x: x + right, y: y + down });
  trails.set(id, [...(trails.get(id) ?? []), { x, y }].slice(-TRAIL_FRAMES));
  picture.line(trails.get(id), `${colour}70`, { isDashed: true });
  if (isInTab(id)) picture.dot({ x, y }, 1.4, `${COLOURS.green}50`);
  const flap = 0.1 * Math.sin(performance.now() / 25);
  for (const side of [-1, 1]) picture.dot(at(0.6 * side, flap - 0.5), 0.42, `${COLOURS.white}b0`);
  picture.dot({ x, y }, 0.7, colour);
  for (const side of [-1, 1]) picture.dot(at(0.22 * side, -0.25), 0.1, COLOURS.dark);
  for (const down of [0.1, 0.42])
    picture.line([at(down / 3 - 0.72, down), at(0.72 - down / 3, down)], COLOURS.dark, { widthPx: picture.unitPx / 6 });
  picture.label(at(0, 1.4), isInTab(id) ? 'your tab' : 'server', isInTab(id) ? COLOURS.green : COLOURS.white);
}
