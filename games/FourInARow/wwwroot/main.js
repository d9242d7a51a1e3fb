import { join } from './egregore.js';

const $ = (id) => document.getElementById(id);
const say = (text) => ($('status').textContent = text);
const name = new URLSearchParams(location.search).get('name') ?? 'Guest';
const world = await join({ name, match: true }).catch((error) => {
  say(error.message);
  throw error;
});

const colours = ['', 'red', 'yellow'];
const columns = [];
const holes = [];
for (let column = 0; column < 7; column++) {
  const button = document.createElement('button');
  button.ariaLabel = `Column ${column + 1}`;
  button.onclick = () => world.drop(column).catch((error) => say(error.message));
  for (let row = 0; row < 6; row++) button.append((holes[row * 7 + column] = document.createElement('i')));
  columns.push(button);
}
$('board').append(...columns);
$('again').onclick = () => world.again().catch(() => {});

world.onChange(() => {
  const own = world.seats.get(world.self)?.number;
  const match = world.matches.get(0);
  if (!own || !match) return;
  const other = [...world.seats].find((seat) => seat.player !== world.self);
  const isTurn = other && !match.winner && match.turn === own;
  holes.forEach((hole, place) => (hole.className = colours[world.discs.get(place)?.number ?? 0]));
  columns.forEach((button) => (button.disabled = !isTurn));
  $('again').hidden = !match.winner || !other;
  if (!other) say('Waiting for somebody to play with…');
  else if (match.winner === 3) say('Nobody has won.');
  else if (match.winner) say(match.winner === own ? 'You have won!' : `${world.nameOf(other.player)} has won.`);
  else say(isTurn ? `Your turn: you are ${colours[own]}.` : `${world.nameOf(other.player)} thinks…`);
});
