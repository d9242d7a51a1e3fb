import { drawPile } from '../cubes.js';
import { describeHelp, offerHelp } from '../help.js';
import { poll, press, request, runScene } from '../host.js';
import { COLOURS, Picture } from '../picture.js';
import { $, bar, onPress, setBar, setText, sleep, until } from '../ui.js';

export const title = 'Players’ machines compute the physics';
export const intro = `Each frame of each pile is a task, drawn in the colour of the machine that computed it. Set off
  the blasts, then unplug the machines one by one, or make one lie: the blocks keep falling.`;
export const guide = 'concepts/work.md';

/** The first four are those of PhysicsScene.cs. The server knows a helping tab as `player`. */
const MACHINES = [
  { name: 'Gaming PC', colour: COLOURS.blue },
  { name: 'Laptop', colour: COLOURS.gold },
  { name: 'Old PC', colour: COLOURS.pink },
  { name: 'Cloud worker', colour: COLOURS.violet },
  { name: 'player', colour: COLOURS.green, label: 'Your tab' },
];
const TAB = MACHINES.length - 1;
const LEVELS = [
  '1. A player’s machine',
  '2. Another player, if that one fails',
  '3. The cloud, if no player can',
  '4. The server, if nobody can',
];

const machineHtml = ({ name, colour, label = name }, i) => `
  <div class="machine" id="machine-${i}" style="--colour: ${colour}">
    <b>${label}</b>
    <div class="buttons">
      ${i === TAB ? '<button id="help">Help with this tab</button>' : '<button class="plug">Unplug</button>'}
      ${i === TAB || name === 'Cloud worker' ? '' : '<button class="lie">Make it lie</button>'}
    </div>
    <small><span class="state">Connecting…</span> <span class="earned"></span></small>
  </div>`;

export const html = `
  <section>
    <figure><canvas></canvas></figure>
    <h2>Frames computed so far; the bars show who works now</h2>
    <div class="pair">${LEVELS.map((label, i) => bar(`level-${i}`, label)).join('')}</div>
  </section>
  <aside>
    <div class="buttons"><button id="blast" class="primary">Set off the blasts</button><small id="blast-error" role="alert"></small></div>
    ${MACHINES.map(machineHtml).join('')}
    <small id="lies"></small>
  </aside>`;

const FRAME_MS = 100;
const REPORTS_PER_BAR = 5;
const RETRY_MS = 1000;
const GRID = { columns: 4, rows: 3, width: 15, height: 10 };

/** Each helper's machine, by its id. */
const machineOf = new Map();
let scene, help;
/** The server's totals when the scene began. */
let before;
let recentCounts = [];
let blasts = null;

export async function start() {
  const picture = new Picture($('canvas'), GRID.columns * GRID.width, GRID.rows * GRID.height + 2);
  [scene, help] = await Promise.all([runScene('physics'), offerHelp($('#help'))]);
  help.onChange(() => setText(`#machine-${TAB} .state`, describeTab()));
  onPress($('#blast'), toggleBlasts);
  scene.machines.forEach((_, i) => {
    onPress($(`#machine-${i} .plug`), () => change(i, scene.machines[i].kind === 'Honest' ? 'unplug' : 'plug'));
    if ($(`#machine-${i} .lie`)) onPress($(`#machine-${i} .lie`), () => change(i, 'lie'));
  });
  poll('api/work', showWork);
  poll('api/demo/blast', (piles) => draw(picture, piles), FRAME_MS);
}

async function change(i, button) {
  const { kind } = scene.machines[i];
  await press(button, i);
  await until(() => scene.machines[i].kind !== kind);
  showMachine(i);
}

function toggleBlasts() {
  blasts?.abort();
  blasts = blasts ? null : new AbortController();
  setText('#blast', blasts ? 'Stop the blasts' : 'Set off the blasts');
  if (blasts) keepBlasting(blasts.signal);
}

/** A series of blasts lasts as long as its request. */
async function keepBlasting(signal) {
  while (!signal.aborted) {
    setText('#blast-error', '');
    await request('POST', 'api/demo/blast', signal).catch(({ message }) => {
      if (!signal.aborted) setText('#blast-error', message);
      return sleep(RETRY_MS);
    });
  }
}

function showWork({ stats, helpers }) {
  before ??= stats;
  const counts = ['byPeers', 'byOtherPeers', 'byCloud', 'byServer'].map((level) => stats[level] - before[level]);
  recentCounts = [...recentCounts, counts].slice(-REPORTS_PER_BAR);
  const growth = counts.map((count, i) => count - recentCounts[0][i]);
  counts.forEach((count, i) => setBar(`level-${i}`, growth[i] / Math.max(...growth), count));
  setText('#lies', `False results caught and computed again: ${stats.wrong - before.wrong}`);
  MACHINES.forEach((machine, i) => {
    const helper = helpers.findLast(({ name }) => name === machine.name);
    showMachine(i, helper);
    if (!helper) return;
    machineOf.set(helper.peer, machine);
    setText(`#machine-${i} .earned`, `· ${helper.accepted} tasks and checks · ${helper.credits.toFixed(2)} credits`);
  });
}

function showMachine(i, helper) {
  const row = $(`#machine-${i}`);
  if (i === TAB) return setText('.state', describeTab(), row);
  const { kind } = scene.machines[i];
  row.dataset.kind = kind;
  setText('.state', describe(scene.machines[i], helper), row);
  setText('.plug', { Honest: 'Unplug', Silent: 'Plug in', Lying: 'Replace it' }[kind], row);
  $('.lie', row)?.toggleAttribute('hidden', kind !== 'Honest');
}

function describeTab() {
  const isWarmingUp = blasts && help.tasks === 0 && ['ready', 'computing'].includes(help.status);
  return isWarmingUp ? 'Warming up: compiling the physics engine…' : describeHelp(help);
}

function describe({ kind, isReady, problem }, helper) {
  if (kind === 'Silent') return 'Unplugged';
  if (helper?.bannedSeconds > 0) return 'Caught and banned';
  if (problem) return problem;
  if (kind === 'Lying') return 'Lies in its next frames';
  return isReady ? 'Online' : 'Warming up…';
}

function draw(picture, piles) {
  picture.clear();
  piles.forEach(({ helper, bodies }, i) => {
    const x = GRID.width * ((i % GRID.columns) + 0.5);
    const y = GRID.height * (Math.floor(i / GRID.columns) + 0.5);
    const { name, label = name, colour = COLOURS.grey } = machineOf.get(helper) ?? { name: helper ? '' : 'Server' };
    drawPile(picture, { x, y }, bodies, colour);
    if (bodies.length > 0) picture.label({ x, y: y + 4 }, label, colour);
  });
  if (!blasts) picture.label({ x: picture.width / 2, y: 0.5 }, 'Set off the blasts to give the machines work.');
}
