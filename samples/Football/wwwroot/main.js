import { join } from './egregore.js';
import { withTouch } from './input.js';
import { askPlayer } from './lobby.js';
import { localPlayers } from './modules/seats.js';
import { linkSwitch } from './modules/ui.js';
import { Pitch } from './pitch.js';
import { Replays } from './replays.js';

const $ = (selector) => document.querySelector(selector);
const TEAMS = ['Blue', 'Red'];
const query = new URLSearchParams(location.search);
const pitch = new Pitch($('canvas'));
pitch.draw([], new Map());

// The lobby asks, and the same switch then moves below the pitch.
const consent = linkSwitch();
$('[name=name]').after(consent);
const { name, ...way } = await askPlayer();
$('#pings').after(consent);
announce(way.host ? 'Starting the match…' : 'Finding a match…', Infinity);
const world = await join({
  name,
  ...way,
  hostUi: 'dialogs',
  // A link to a moment of a match joins as a spectator.
  spectate: query.has('at'),
}).catch((error) => {
  announce(error.message, Infinity);
  showEnd('No match', error.message);
  throw error;
});
const ownSeat = () => world.members.get(world.self)?.seat;
const replays = new Replays(world, { announce, share, showKick });
if (world.isSpectator) {
  announce('', 0);
  for (const control of document.querySelectorAll('footer > :not(#pings)')) control.style.display = 'none';
  replays.open({ atMs: Number(query.get('at')) });
} else {
  // Among friends, the engine has put the invitation into the address.
  const address = { device: '?host=device', friends: location.pathname + location.hash }[world.host?.kind];
  history.replaceState(null, '', address ?? `?room=${world.room}`);
  const [own, other] = ownSeat() % 2 ? ['red', 'blue'] : ['blue', 'red'];
  announce(`You are ${own}. Score in the ${other} goal!`, 4);
}

const usePower = (player) => player.usePower().catch((error) => announce(error.message, 2));
$('#power').onclick = () => usePower(world);
const isPractice = world.host?.kind === 'device';
$('#invite').textContent = isPractice ? 'Pause' : 'Invite';
$('#invite').onclick = () => (world.host ? world.host.openPanel() : share(`?room=${world.room}`));
$('#leave').hidden = !world.host;
$('#leave').onclick = () => {
  world.leave();
  location.assign(location.pathname);
};
if (world.host) consent.style.visibility = 'hidden';
// The script for voice chat loads only when a player asks for it.
$('#voice').hidden = world.isSpectator || isPractice;
$('#voice').onclick = async () => {
  const { voiceControl } = await import('./modules/voice.js');
  if ($('#voice').hidden) return;
  $('#voice').hidden = true;
  voiceControl(world, { parent: $('main'), isOpen: true });
};
// Enter adds a player, unless a button has the focus.
addEventListener('click', ({ target, detail }) => detail && target.closest('button')?.blur());

/** The ids of the players on this device. */
const locals = new Set([world.self]);
const controller = localPlayers(world, {
  onJoin(seat, controller) {
    locals.add(seat.id);
    seat.ended.then(() => locals.delete(seat.id));
    announce(`${world.nameOf(seat.id)} plays for ${TEAMS[world.members.get(seat.id).seat % 2].toLowerCase()}.`, 3);
    control(seat, controller);
  },
  onError: (error) => announce(error.message, 3),
});
control(world, withTouch(controller, $('#stick'), $('#kick')));

// The same code draws the live match and a replay.
world.onFrame(() => {
  const shown = replays.shown ?? world;
  const names = new Map([...shown.members].map(({ seat, player }) => [seat, shown.nameOf(player)]));
  pitch.draw(
    [...shown.discs],
    names,
    [...locals].map((id) => shown.members.get(id)?.seat),
  );
});

// A kick plays as soon as it is predicted. A goal waits for the server.
world.onKick((kick) => replays.shown || showKick(kick));
world.onGoal(({ team }) => {
  const { blue, red } = world.scores.get(0);
  announce(
    Math.max(blue, red) === 3 ? `${TEAMS[team]} wins ${blue} : ${red}` : `Goal for ${TEAMS[team].toLowerCase()}!`,
    2.5,
  );
  const notes = team === ownSeat() % 2 ? [523, 659, 784, 1047] : [392, 330, 262];
  notes.forEach((hz, i) => beep(hz, hz, 0.25, i * 0.11));
  setTimeout(() => replays.shown || replays.open({ seconds: 3.5 }), 800);
});

setInterval(showPanels, 250);

/** `player` is the world for the first player, and a seat for the others. */
function control(player, controller) {
  let wasPowerPressed = false;
  player.move(() => {
    const pad = controller();
    if (pad.b && !wasPowerPressed) usePower(player);
    wasPowerPressed = pad.b;
    const [x, y] = pitch.toPitch(pad.x, pad.y);
    return { move: { x, y }, kick: pad.a };
  });
}

function showKick({ seat }) {
  pitch.kicks.set(seat, performance.now());
  beep(170, 60, 0.12);
}

function showPanels() {
  const { blue = 0, red = 0 } = (replays.shown ?? world).scores.get(0) ?? {};
  [$('#score .blue').textContent, $('#score .red').textContent] = [blue, red];
  const career = world.careers.get(world.self);
  $('#you').textContent = career ? `${name} · ${career.wins} won · rating ${Math.round(40 * career.rating.mu)}` : name;
  showDuel();
  const { power = 'None' } = world.powerUps.get(world.self) ?? {};
  const isSpent = power === 'None';
  Object.assign($('#power'), { disabled: isSpent, textContent: isSpent ? 'No power-up' : `Use ${power}` });

  const ms = (time) => (time === null ? '…' : `${Math.round(time)} ms`);
  const { serverMs, viaServerMs } = world.figures();
  const hub = world.host ? 'Host' : 'Server';
  const via = `via ${hub.toLowerCase()}`;
  const lines = world.players
    .filter((player) => !locals.has(player.id) && !world.botPlays(player.id))
    .map(({ name, way, latencyMs }) =>
      way === 'direct' ? `${name}: ${ms(latencyMs)} direct, ${ms(viaServerMs)} ${via}` : `${name}: ${via}`,
    );
  for (const { player, power } of world.powerUps)
    if (player !== world.self && power !== 'None') lines.push(`${world.nameOf(player)} has ${power}`);
  $('#pings').replaceChildren(
    ...[`${hub}: ${ms(serverMs)}`, ...lines].map((textContent) =>
      Object.assign(document.createElement('li'), { textContent }),
    ),
  );
}

function showDuel() {
  const duel = world.duels.get(0);
  if (!duel || world.isSpectator) return;
  $('#invite').hidden = $('#couch').hidden = true;
  if (duel.winner !== null) showEnd(duel.winner === ownSeat() ? 'You win' : 'You lose', $('#you').textContent);
  else if (world.status === 'refused') showEnd('The match is over', '');
  else if (!duel.isPlaying) announce('Waiting for your rival…', 0.5);
  else if (world.players.filter(({ id }) => !world.botPlays(id)).length < 2)
    announce('Your rival is away, and will forfeit soon.', 0.5);
}

function showEnd(title, text) {
  $('#end h2').textContent = title;
  $('#end p').textContent = text;
  $('#end').onclose = () => location.assign(location.pathname);
  $('#end').showModal();
}

function announce(text, seconds) {
  const banner = $('#banner');
  banner.textContent = text;
  clearTimeout(banner.timer);
  if (seconds < Infinity) banner.timer = setTimeout(() => (banner.textContent = ''), seconds * 1000);
}

async function share(search) {
  const { href } = new URL(search, location.href);
  try {
    await navigator.clipboard.writeText(href);
    announce('The link is copied. Send it to a friend.', 3);
  } catch {
    prompt('Send this link to a friend:', href);
  }
}

function beep(fromHz, toHz, seconds, delay = 0) {
  // Browsers allow sound only after a gesture.
  if (!navigator.userActivation?.hasBeenActive || document.hidden) return;
  const audio = (beep.audio ??= new AudioContext());
  const [tone, volume, start] = [
    new OscillatorNode(audio, { type: 'triangle' }),
    new GainNode(audio),
    audio.currentTime + delay,
  ];
  tone.frequency.setValueAtTime(fromHz, start).exponentialRampToValueAtTime(toHz, start + seconds);
  volume.gain.setValueAtTime(0.3, start).exponentialRampToValueAtTime(0.001, start + seconds);
  tone.connect(volume).connect(audio.destination);
  tone.start(start);
  tone.stop(start + seconds);
}
