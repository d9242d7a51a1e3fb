import { get, poll, press, runScene } from '../host.js';
import { COLOURS, Picture } from '../picture.js';
import { $, onPress, percent, setText, until } from '../ui.js';

export const title = 'The players are an immune system';
export const intro = `Five players exchange their moves directly, and check each other against the server. Add one whose
  clock runs twice as fast, or a liar who tells them one move and the server another.`;
export const guide = 'concepts/immunity.md';

/** Each step's outcome is false until the engine has taken it. */
const STEPS = [
  {
    name: 'Detect',
    hint: 'Neighbours check every move.',
    outcome: ({ stages, accusers }) => stages.includes('Detected') && `${accusers.length} of 5 players saw it cheat.`,
  },
  {
    name: 'Agree',
    hint: 'They vote, weighted by trust.',
    outcome: ({ stages }) => stages.includes('Outvoted') && 'A weighted majority has outvoted it.',
  },
  {
    name: 'Correct softly',
    hint: 'They stop believing the cheater.',
    outcome: () => correctors.size > 0 && `${correctors.size} of 5 switched to the server’s version.`,
  },
  {
    name: 'Escalate',
    hint: 'The server acts only on evidence.',
    outcome: ({ stages, isProved }) =>
      stages.includes('Isolated') &&
      (isProved ? 'A witness sent the signed lie. Isolated.' : 'The server timed its inputs. Isolated.'),
  },
  {
    name: 'Remember',
    hint: 'A conviction costs trust.',
    outcome: ({ stages, trust }) => stages.includes('Isolated') && `Its trust has fallen to ${percent(trust)}.`,
  },
];

export const html = `
  <figure>
    <canvas></canvas>
    <figcaption><span class="green">━ direct link</span>&emsp;<span class="red">╍ vote against</span></figcaption>
  </figure>
  <aside>
    <div class="buttons">
      <button id="speed" class="primary">Add a speed hacker</button>
      <button id="liar" class="primary">Add a liar</button>
    </div>
    <p id="status" role="status">Five players are joining…</p>
    <ol class="steps">${STEPS.map(({ name, hint }) => `<li><b>${name}</b><small>${hint}</small></li>`).join('')}</ol>
  </aside>`;

const UNSUSPECTED = { stages: [], accusers: [] };

export let scene;
let suspect = UNSUSPECTED;
/** The players who have drawn the cheater from the server's snapshots. */
const correctors = new Set();

export async function start() {
  const picture = new Picture($('canvas'), 32, 22);
  scene = await runScene('cheater');
  picture.animate(draw);
  await until(() => scene.players.every(({ at }) => at));
  for (const cheat of ['speed', 'liar']) onPress($(`#${cheat}`), () => addCheater(cheat));
  poll(`api/console/rooms/${scene.room}`, readRoom);
}

async function addCheater(cheat) {
  const previous = scene.cheater?.id;
  await press(cheat);
  await until(() => scene.cheater?.id !== previous);
  suspect = UNSUSPECTED;
  correctors.clear();
  show();
}

async function readRoom({ suspects, incidents }) {
  const found = suspects.find(({ peer }) => peer === scene.cheater?.id);
  if (found) {
    const { entry } = await get(`api/console/players/${found.peer}`);
    const steps = incidents.filter(({ peer }) => peer === found.peer).flatMap((incident) => incident.steps);
    const isProved = steps.some(({ type }) => type === 'Proved');
    if (found.peer === scene.cheater.id) suspect = { ...found, isProved, trust: entry.trust };
    for (const { id, hasCorrected } of scene.players) if (hasCorrected) correctors.add(id);
  }
  show();
}

function show() {
  setText('#status', describe());
  STEPS.forEach(({ hint, outcome }, i) => {
    const item = $('.steps').children[i];
    item.classList.toggle('done', !!outcome(suspect));
    setText('small', outcome(suspect) || hint, item);
  });
}

function describe() {
  if (!scene.cheater) return 'Everyone plays fair.';
  if (!scene.cheater.isCheating) return 'A sixth player joins and links up…';
  if (suspect.stages.includes('Removed')) return 'It kept cheating, so the server has removed it.';
  if (suspect.stages.includes('Isolated')) return 'Nobody takes its direct moves any more.';
  return suspect.stages.includes('Outvoted') ? 'The server is collecting evidence…' : 'It is cheating now…';
}

function draw(picture) {
  const cheater = scene.cheater?.at ? scene.cheater : null;
  const players = scene.players.filter(({ at }) => at);
  for (const { id, at, links } of players) {
    for (const other of [...players, cheater])
      if (links.includes(other?.id)) picture.line([at, other.at], `${COLOURS.green}50`);
    if (cheater && suspect.accusers.includes(id)) picture.line([at, cheater.at], COLOURS.red, { isDashed: true });
  }
  for (const { at, name } of players) picture.player(at, name, COLOURS.blue);
  if (!cheater) return;
  const isIsolated = suspect.stages.includes('Isolated');
  if (isIsolated) picture.dot(cheater.at, 2.8, '#3a1d26');
  picture.player(cheater.at, cheater.name, cheater.isCheating ? COLOURS.red : COLOURS.gold);
}
