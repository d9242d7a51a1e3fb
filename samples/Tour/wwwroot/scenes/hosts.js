import { COLOURS, Picture } from '../picture.js';
import { $, onPress, openClient, setText, sleep, until } from '../ui.js';

export const title = 'The room outlives its host';
export const intro = `This room runs in Ada’s browser, and the server has only introduced her friends. Unplug her:
  a friend who has a copy of the room takes over, and no answered call is lost.`;
export const guide = 'guides/hosts.md#when-the-host-leaves';
export const html = `
  <section><figure><figcaption id="screen"></figcaption><canvas></canvas></figure></section>
  <aside>
    <div class="buttons">
      <button id="unplug" class="primary">Unplug the host</button>
      <button id="return" disabled>Plug it in again</button>
    </div>
    <p id="status" role="status">Starting the room in Ada’s browser…</p>
    <dl>
      <dt>Points that the host has confirmed</dt><dd id="confirmed">–</dd>
      <dt>Points that were lost or doubled</dt><dd id="wrong">–</dd>
      <dt>Pause after the last unplugging</dt><dd id="pause">–</dd>
    </dl>
    <small>Each player calls a reducer for a point twice a second, and compares the answer with its own count. The
      three browsers are frames of this page. Unplugging destroys one without a goodbye.</small>
  </aside>`;

const FIELD = { width: 32, height: 22 };
const RING = { radius: 6.5, radiansPerMs: 0.0004 };
const STICK_PER_UNIT = 40;
const POINT_MS = 500;

export const friends = [
  { name: 'Ada', colour: COLOURS.gold },
  { name: 'Bob', colour: COLOURS.blue },
  { name: 'Cay', colour: COLOURS.pink },
].map((friend) => ({ ...friend, identity: crypto.randomUUID(), id: null, world: null, answeredBy: null }));
export const points = { confirmed: 0, wrong: 0 };

const online = () => friends.filter(({ world }) => world);
const withId = (id) => friends.find((friend) => id && friend.id === id);

export async function start() {
  new Picture($('canvas'), FIELD.width, FIELD.height).animate(draw);
  for (const friend of friends) await enter(friend);
  onPress($('#unplug'), unplug);
  onPress($('#return'), () => enter(friends.find(({ world }) => !world)));
  show();
  setInterval(show, 100);
}

/** The first friend hosts, and the others follow the invitation. */
async function enter(friend) {
  const { name, identity } = friend;
  const client = await openClient(name, { identity, runtime: 'never' });
  const invitation = online()[0]?.world.host.invitation.code;
  const world = await client.join({ name, host: 'friends', invitation, hostUi: 'none', runtime: 'never' });
  Object.assign(friend, { world, id: world.self });
  world.move(() => {
    const angle = Date.now() * RING.radiansPerMs + (2 * Math.PI * friends.indexOf(friend)) / friends.length;
    return {
      x: STICK_PER_UNIT * (FIELD.width / 2 + RING.radius * Math.cos(angle) - world.me.x),
      y: STICK_PER_UNIT * (FIELD.height / 2 + RING.radius * Math.sin(angle) - world.me.y),
    };
  });
  collectPoints(friend, world);
}

async function collectPoints(friend, world) {
  const stored = () => world.tallies.get(world.self)?.points ?? 0;
  for (let expected = stored() + 1; friend.world === world; await sleep(POINT_MS)) {
    await world.addPoint();
    points.confirmed++;
    points.wrong += Math.abs(stored() - expected);
    expected = stored() + 1;
    friend.answeredBy = world.host.player;
  }
}

async function unplug() {
  const host = withId(online()[0].world.host.player);
  const frame = $(`iframe[name=${host.name}]`);
  const startMs = performance.now();
  host.world = null;
  frame.contentWindow.isUnplugged = true;
  frame.remove();
  await until(() => online().every(({ answeredBy }) => answeredBy !== host.id));
  setText('#pause', `${((performance.now() - startMs) / 1000).toFixed(1)} s`);
}

function show() {
  const { host, status } = online()[0].world;
  const [current, next] = [withId(host.player), withId(host.successor)];
  const isRunning = status === 'live' && !!current?.world && !!next?.world;
  const isComplete = online().length === friends.length;
  setText('#status', isRunning ? `${current.name} hosts, and ${next.name} keeps a copy.` : 'Changing the host…');
  setText('#confirmed', points.confirmed);
  setText('#wrong', points.wrong);
  $('#unplug').disabled = !isRunning || !isComplete;
  $('#return').disabled = !isRunning || isComplete;
}

function draw(picture) {
  const { name, world } = online()[0] ?? {};
  if (!world) return;
  setText('#screen', `${name}’s screen`);
  const players = world.players.filter(({ id }) => withId(id));
  const host = players.find(({ id }) => id === world.host.player && withId(id).world);
  for (const guest of players) if (host && withId(guest.id).world) picture.line([host, guest], `${COLOURS.green}90`);
  for (const player of players) {
    const friend = withId(player.id);
    const role = { [world.host.player]: 'host', [world.host.successor]: 'successor' }[player.id] ?? '';
    const label = `${friend.name}: ${world.tallies.get(player.id)?.points ?? 0}`;
    const above = { x: player.x, y: player.y - 2.3 };
    picture.player(player, label, friend.world ? friend.colour : COLOURS.grey);
    picture.label(above, friend.world ? role : 'unplugged', friend.world ? COLOURS.green : COLOURS.red);
  }
}
