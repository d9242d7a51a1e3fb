import { AssetStatus, drawAsset } from '../content.js';
import { press, runScene } from '../host.js';
import { routes, showRoutes } from '../routes.js';
import { $, bar, onPress, openClient, percent, setBar, setText, sleep, until } from '../ui.js';

export const title = 'Players make content, and share it without a server';
export const intro = `You are Ada: your browser generates items, and learns from your ratings. Cut the server off and share
  one with Bob, whose client checks it against the rules and votes.`;
export const guide = 'concepts/sharing.md';

const THEMES = ['sea', 'forest', 'ruins', 'desert', 'mountains', 'city'];

export const html = `
  <section>
    <div class="buttons">
      <select id="theme" aria-label="Theme">
        ${THEMES.map((theme) => `<option value="${theme}">Theme: ${theme}</option>`).join('')}
        <option value="">Follow my taste</option>
      </select>
      <button id="generate">Generate more</button>
    </div>
    <div id="drafts"></div>
    <h2 id="learned">Like or dislike five items, and watch the mix of new drafts change</h2>
    <div class="themes">${THEMES.map((theme) => bar(theme, theme)).join('')}</div>
  </section>
  <aside>
    ${routes}
    <div class="buttons">
      <button id="cut" class="primary">Cut the server off</button>
      <button id="cheat">Share an overpowered item</button>
    </div>
    <p id="status" role="status">Starting two clients…</p>
    <h2>Offered to Bob</h2>
    <div id="offers"></div>
  </aside>`;

const DRAFT_BUTTONS = `
  <div class="buttons">
    <button class="like">Like</button><button class="dislike">Dislike</button><button class="share">Share</button>
  </div>`;

const LEVEL = 5;
const DRAFTS_SHOWN = 6;
const BATCH = 12;
const BATCHES_COUNTED = 8;
const RATINGS_MIN = 5;

export let ada, bob;
let isCut = false;
const rated = new Set();
/** The cards of shared items, by the assets' ids. */
const offers = new Map();

const themeOf = ({ tags }) => THEMES.find((theme) => tags.includes(`theme:${theme}`));

export async function start() {
  const { room, overpowered } = await runScene('content');
  [ada, bob] = await Promise.all([joinAs('Ada', room), joinAs('Bob', room)]);
  bob.client.onAssetChanged(bob.content, showAcceptance);
  ada.client.onAssetChanged(ada.content, showRefusal);
  ada.world.onFrame(showConnections);
  $('#theme').onchange = showDrafts;
  onPress($('#generate'), showDrafts);
  onPress($('#cut'), toggleServer);
  onPress($('#cheat'), () => shareForged(overpowered));
  showDrafts();
  await countThemes();
}

async function joinAs(name, room) {
  const client = await openClient(name);
  const world = await client.join({ name, room });
  const content = await world.module('content').load();
  const ask = (...request) => {
    const answer = client.requestContent(content, ...request);
    if (answer.text) throw new Error(answer.text);
    return answer;
  };
  return { client, world, content, ask };
}

function generate(theme) {
  const [seed] = crypto.getRandomValues(new Uint32Array(1));
  return ada.ask('Generate', 'item', theme, LEVEL, BigInt(seed), BATCH, false).assets;
}

function showDrafts() {
  const byName = new Map(generate($('#theme').value).map((draft) => [draft.texts[0], draft]));
  $('#drafts').replaceChildren(...[...byName.values()].slice(0, DRAFTS_SHOWN).map(draftCard));
}

function card(bytes, name, detail, footer) {
  const item = document.createElement('article');
  item.innerHTML = `<canvas></canvas><div><b></b><small></small></div>${footer}`;
  setText('b', name, item);
  setText('small', `Power ${ada.world.powerOf(bytes)} · ${detail}`, item);
  drawAsset($('canvas', item), bytes);
  return item;
}

function draftCard(draft) {
  const item = card(draft.bytes, draft.texts[0], themeOf(draft), DRAFT_BUTTONS);
  onPress($('.like', item), () => rate(draft, item, 5));
  onPress($('.dislike', item), () => rate(draft, item, 1));
  onPress($('.share', item), () => {
    ada.ask('Share', draft.bytes);
    showOffer(draft.id, draft.bytes, draft.texts[0], themeOf(draft));
    Object.assign($('.share', item), { disabled: true, textContent: 'Sent' });
  });
  return item;
}

async function rate(draft, item, stars) {
  ada.ask('AssetRating', draft.idBytes, stars);
  $('.like', item).ariaPressed = stars === 5;
  $('.dislike', item).ariaPressed = stars === 1;
  const total = rated.add(draft.id).size;
  setText('#learned', total < RATINGS_MIN ? `Rate ${RATINGS_MIN - total} more, and the mix changes` : 'Learning…');
  if (total < RATINGS_MIN) return;
  await countThemes();
  setText('#learned', `The mix of new drafts after your ${total} ratings. Choose “Follow my taste” to see some.`);
}

/** Shows what the generator makes when it may choose the theme. */
async function countThemes() {
  const themes = [];
  for (let i = 0; i < BATCHES_COUNTED; i++) {
    await sleep(0);
    themes.push(...generate('').map(themeOf));
  }
  for (const theme of THEMES) {
    const share = themes.filter((one) => one === theme).length / themes.length;
    setBar(theme, 2 * share, percent(share));
  }
}

async function toggleServer() {
  // The server introduces the peers to each other.
  if (!isCut) await until(() => ada.world.figures().direct > 0);
  await press('cut', isCut ? 0 : 1);
  isCut = !isCut;
  setText('#cut', isCut ? 'Bring the server back' : 'Cut the server off');
}

/** Does what a modified client would: it skips its own check, and votes for its item. */
async function shareForged(base64) {
  const bytes = ada.client.decodeBase64(base64);
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
  const id = Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('');
  ada.ask('Share', bytes, true);
  showOffer(id, bytes, 'Overpowered sword', 'forged');
}

function showOffer(id, bytes, name, detail) {
  if (!offers.has(id)) offers.set(id, card(bytes, name, detail, '<p>Waiting for Bob’s vote…</p>'));
  $('#offers').prepend(offers.get(id));
  offers.get(id).scrollIntoView({ block: 'nearest' });
}

function showAcceptance({ id, status, isGroup }) {
  if (status !== AssetStatus.Accepted) return;
  showVerdict(id, 'green', isGroup ? 'Bob has it, by the peers’ own vote.' : 'Bob has it, and so has the server.');
}

/** Only the author is sure to get every vote. */
function showRefusal({ id, status, yes, no, reasons }) {
  if (status !== AssetStatus.Refused) return;
  showVerdict(id, 'red', `Voted down: ${yes} for, ${no} against; it needs two thirds. ${reasons[0] ?? ''}`);
}

function showVerdict(id, className, textContent) {
  if (offers.has(id)) Object.assign($('p', offers.get(id)), { className, textContent });
}

function showConnections() {
  const server = [ada, bob].some(({ world }) => world.status === 'live');
  const direct = ada.world.figures().direct > 0;
  showRoutes({ server, direct });
  if (!direct) setText('#status', 'Linking…');
  else if (isCut) setText('#status', server ? 'Cutting both connections…' : 'No server. Press Share on an item.');
  else setText('#status', server ? 'Both are online, and linked.' : 'Reconnecting…');
}
