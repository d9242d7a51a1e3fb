import { press, runScene } from '../host.js';
import { COLOURS, Picture } from '../picture.js';
import { routes, showRoutes } from '../routes.js';
import { $, bar, openClient, setBar, setText, sleep } from '../ui.js';

export const title = 'Moves take the short way';
export const intro = `Ada and Bob live near each other, and far from the server. Over a direct link, Bob sees Ada turn
  sooner, while the server still checks every step.`;
export const guide = 'concepts/movement.md#the-exchange-of-inputs';
export const html = `
  <section>
    <div class="pair">
      <figure><figcaption>Ada’s screen</figcaption><canvas id="ada"></canvas></figure>
      <figure><figcaption>Bob’s screen</figcaption><canvas id="bob"></canvas></figure>
    </div>
    ${routes}
  </section>
  <aside>
    <label>Round trip to the server: <b id="round-trip">160 ms</b>
      <input id="distance" type="range" min="0" max="300" step="20" value="160" />
    </label>
    <label class="switch"><input id="link" type="checkbox" role="switch" checked /> Direct link</label>
    <p id="status" role="status">Starting two clients…</p>
    <h2>From Ada’s turn until Bob sees it</h2>
    ${bar('direct', 'Over the direct link')} ${bar('server', 'Through the server')}
    <small>Measured from her input to his screen. Both players are on this computer; between two homes, add the time
      that a packet takes from one to the other.</small>
  </aside>`;

const LANE = { left: 4, right: 10, y: 4.5 };
const STICK_MAX = 127;
const SAMPLES = { min: 3, max: 9 };
const BAR_MS_MAX = 500;

export const worlds = { ada: null, bob: null };
export const samples = { direct: [], server: [] };

const clients = {};
let isBobHidden = false;
let needsRoom = true;

const wantedWay = () => ($('#link').checked ? 'direct' : 'server');
const adaOn = (world) => world?.players.find(({ name }) => name === 'Ada');
/** Ada's input carries the number of her turn in its field `aim`, so each screen can tell which turn it shows. */
const directionOf = (turn) => (turn % 2 === 0 ? 1 : -1);

export async function start() {
  for (const name of ['ada', 'bob']) new Picture($(`#${name}`), 14, 12).animate((picture) => draw(picture, name));
  await runScene('latency');
  [clients.ada, clients.bob] = await Promise.all([openClient('ada'), openClient('bob')]);
  $('#distance').oninput = () => setText('#round-trip', `${$('#distance').value} ms`);
  $('#distance').onchange = () => measureAgain('direct', 'server');
  $('#link').onchange = () => measureAgain(wantedWay());
  follow();
}

function measureAgain(...ways) {
  for (const way of ways) samples[way] = [];
  needsRoom = true;
  show();
}

async function follow() {
  for (;;) {
    show();
    if (needsRoom) await enterNewRoom();
    await sleep(100);
  }
}

/** Each setting gets a new room, so that the clients need not adapt to a sudden change of the delay. */
async function enterNewRoom() {
  needsRoom = false;
  for (const world of Object.values(worlds)) world?.leave();
  worlds.ada = worlds.bob = null;
  await press('distance', $('#distance').value);
  // A client that hides its address opens no direct links, and stays hidden for good.
  const hideAddress = wantedWay() === 'server';
  if (isBobHidden && !hideAddress) clients.bob = await openClient('bob');
  isBobHidden = hideAddress;
  const room = `latency-${Date.now()}`;
  [worlds.ada, worlds.bob] = await Promise.all([
    clients.ada.join({ name: 'Ada', room, runtime: 'first' }),
    clients.bob.join({ name: 'Bob', room, hideAddress, runtime: 'first' }),
  ]);
  walkAndMeasure(worlds);
}

/** Ada runs to and fro. Each turn is timed from her input until Bob's client shows it. */
function walkAndMeasure({ ada, bob }) {
  let turn = { number: 0, isSeen: true };
  ada.move(() => {
    const isAtEnd = directionOf(turn.number) > 0 ? ada.me.x > LANE.right : ada.me.x < LANE.left;
    if (isAtEnd) turn = { number: (turn.number + 1) % 256, atMs: performance.now(), way: adaOn(bob)?.way };
    return { x: STICK_MAX * directionOf(turn.number), aim: turn.number };
  });
  bob.onFrame(() => {
    const seen = adaOn(bob);
    if (needsRoom || turn.isSeen || seen?.aim !== turn.number) return;
    turn.isSeen = true;
    if (turn.way === wantedWay() && seen.way === turn.way)
      samples[turn.way] = [...samples[turn.way], performance.now() - turn.atMs].slice(-SAMPLES.max);
  });
}

function show() {
  const way = needsRoom ? null : adaOn(worlds.bob)?.way;
  showRoutes({ server: !!way, direct: way === 'direct' });
  setText('#status', describe(way));
  for (const [id, times] of Object.entries(samples)) {
    const medianMs = times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)];
    if (times.length >= SAMPLES.min) setBar(id, medianMs / BAR_MS_MAX, `${Math.round(medianMs)} ms`);
    else setBar(id, 0, id === way && way === wantedWay() ? 'measuring…' : '–');
  }
}

function describe(way) {
  if (wantedWay() === 'server') return way === 'server' ? 'Every move goes through the server.' : 'Reconnecting…';
  if (way === 'direct' && samples.direct.length < SAMPLES.min) return 'Linked. Measuring…';
  if (way === 'direct') return 'Linked. Switch the link off to compare.';
  return 'Linking…';
}

function draw(picture, screen) {
  for (const x of [LANE.left, LANE.right]) {
    const ends = [-1.5, 1.5].map((offset) => ({ x, y: LANE.y + offset }));
    picture.line(ends, `${COLOURS.grey}60`, { isDashed: true });
  }
  if (screen === 'bob' && worlds.ada) {
    picture.dot(worlds.ada.me, 0.85, `${COLOURS.white}30`);
    picture.label({ x: worlds.ada.me.x, y: worlds.ada.me.y - 2.7 }, 'on her screen', COLOURS.grey);
  }
  for (const player of worlds[screen]?.players ?? []) {
    if (player.name === 'Ada') picture.player(player, 'Ada', COLOURS.gold, directionOf(player.aim));
    else picture.player(player, player.name, COLOURS.blue);
  }
}
