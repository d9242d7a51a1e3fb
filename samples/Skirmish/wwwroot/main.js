import { readInput } from './input.js';
import { chatBox, pingBadge } from './modules/ui.js';
import { enter, initMenu } from './rooms.js';
import { play } from './sound.js';
import { COLOURS, View } from './view.js';

// The values of TopDownButtons.
const BUTTONS = { rifle: 1, rocket: 2, grenade: 4 };

const $ = (selector) => document.querySelector(selector);
const world = await enter();
// From balance.json. The rules enforce it; the page uses it to draw shots and to time its presses.
const { tuning } = world.data;
const { tiles, goal } = await world.brief();
const view = new View(world, tiles);
const rifle = world.loadouts.get(0);
const RELOAD_MS = { rifle: rifle.reloadMs, rocket: tuning.rocket.reloadMs, grenade: rifle.reloadMs };
const poses = new Map(); // by seat: what the page remembers of a fighter between frames
let figures = []; // the living fighters, as last drawn
let lastFrameMs = performance.now();
let reloadedAtMs = 0;
let wantsRocket = false;
let wantsGrenade = false;
let briefingUntilMs = 0;
let killer = '';

const myself = () => world.fighters.find((fighter) => fighter.player === world.self);
const nameOf = ({ player }) => world.nameOf(player) ?? 'Guest';
const playAt = (sound, { x, y }) => play(sound, x - world.me.x, y - world.me.y);
const angleTo = (from, to) => Math.atan2(to.y - from.y, to.x - from.x);
const turnBetween = (from, to) => Math.atan2(Math.sin(to - from), Math.cos(to - from));
const poseOf = (seat) => poses.get(seat) ?? poses.set(seat, { x: 0, y: 0, angle: seat * Math.PI }).get(seat);

initMenu(world);
chatBox(world, $('main'));
pingBadge(world, $('nav'));
$('main').hidden = false;

world.onFrame(() => {
  const now = performance.now();
  const seconds = Math.min(0.1, (now - lastFrameMs) / 1000);
  lastFrameMs = now;
  const [me, round] = [myself(), world.rounds.get(0)];
  const input = readInput(view.toScreen(world.me));
  const direction = view.unrotate(input.move);
  const move = { x: 127 * direction.x, y: 127 * direction.y };
  world.move(move);
  if (!me || !round) return;

  figures = [...world.fighters].flatMap((fighter) => figureOf(fighter, now, seconds));
  const mine = figures.find((figure) => figure.seat === me.seat);
  if (mine) {
    const enemies = figures.filter((figure) => figure.team !== me.team);
    const ahead = me.team === 'Blue' ? 0 : Math.PI; // towards the other team
    const angle = input.angle === null ? ahead : input.angle - view.rotation;
    mine.angle = input.hasMouse ? angle : assist(angle, enemies);
    if (!round.winner && world.status === 'live') fire(input, move, mine, now);
  }
  view.draw(figures, me, seconds);
  showStatus(me, round, input, now);
});

/** A living fighter with its position. It faces its last shot for a moment, and otherwise where it walks. */
function figureOf(fighter, now, seconds) {
  const at = world.players.find(({ id }) => id === fighter.player);
  if (!at || fighter.health === 0) return [];
  const pose = poseOf(fighter.seat);
  if (Math.hypot(at.x - pose.x, at.y - pose.y) > seconds && !(now < pose.shotAtMs + 700)) {
    pose.angle += turnBetween(pose.angle, angleTo(pose, at)) * Math.min(1, 12 * seconds);
  }
  Object.assign(pose, { x: at.x, y: at.y });
  // Only people are labelled, which keeps a brawl readable.
  const label = fighter.team === 'Monsters' || at.name.endsWith('(bot)') ? '' : nameOf(fighter);
  return [{ ...fighter, ...pose, label, isFlashing: now < pose.hitAtMs + 80 }];
}

/** A thumb is less precise than a mouse, so it snaps to an enemy within 15 degrees. */
function assist(angle, enemies) {
  const turns = enemies
    .filter(({ x, y }) => Math.hypot(x - world.me.x, y - world.me.y) < rifle.range)
    .map((enemy) => turnBetween(angle, angleTo(world.me, enemy)))
    .filter((turn) => Math.abs(turn) < Math.PI / 12);
  return angle + (turns.sort((a, b) => Math.abs(a) - Math.abs(b))[0] ?? 0);
}

function fire(input, move, mine, now) {
  // A rocket requested while the rifle reloads is fired once the reload ends.
  wantsRocket = mine.ammo > 0 && (wantsRocket || (input.rocket && reloadedAtMs - now <= RELOAD_MS.rifle));
  wantsGrenade = mine.grenadeAtMs <= world.timeMs && (wantsGrenade || input.grenade);
  if (now < reloadedAtMs || !(wantsRocket || wantsGrenade || input.rifle)) return;
  const weapon = wantsRocket ? 'rocket' : wantsGrenade ? 'grenade' : 'rifle';
  [reloadedAtMs, wantsRocket, wantsGrenade] = [now + RELOAD_MS[weapon], false, false];
  // A press lasts one tick, and only that tick has an aim. So moving the mouse causes no traffic and no rollback.
  world.move({ ...move, aim: Math.round((mine.angle / (2 * Math.PI)) * 256) & 0xff, buttons: BUTTONS[weapon] });
  world.move(move);
  if (weapon !== 'rifle') play('launch');
  view.shake(0.08);
}

world.onShot((shot) => {
  const shooter = figures.find(({ seat }) => seat === shot.seat);
  if (!shooter) return;
  const angle = (shot.angle / 65536) * 2 * Math.PI;
  let range = rifle.range;
  for (const enemy of figures.filter(({ team }) => team !== shooter.team)) {
    const turn = turnBetween(angle, angleTo(shooter, enemy));
    const distance = Math.hypot(enemy.x - shooter.x, enemy.y - shooter.y);
    const across = Math.abs(Math.sin(turn)) * distance;
    if (Math.cos(turn) > 0 && across < tuning.bullet.hitRadius) range = Math.min(range, distance);
  }
  Object.assign(poseOf(shot.seat), { angle, shotAtMs: performance.now() });
  view.tracer(shooter, view.trace(shooter, angle, range), COLOURS[shooter.team]);
  playAt('shot', shooter);
});

world.onBlast(({ seat }) => {
  const at = world.craters.get(seat)?.at;
  if (!at) return;
  view.wave(at, COLOURS.Rockets, tuning.blast.radius);
  view.sparks(at, '#ffe9a8', 30, 2.2);
  view.shake(0.8 - Math.hypot(at.x - world.me.x, at.y - world.me.y) / 12);
  playAt('blast', at);
});

world.onClank(({ seat }) => {
  const at = world.grenades.find((grenade) => grenade.seat === seat)?.body.at;
  if (!at) return;
  view.sparks(at, 'white', 3, 0.4);
  playAt('hit', at);
});

world.onHit(async ({ by, seat, damage, isKill }, confirmed) => {
  const [attacker, victim] = [world.fighters.get(by), world.fighters.get(seat)];
  if (!attacker || !victim) return;
  const at = Object.assign(poseOf(seat), { hitAtMs: performance.now() });
  view.sparks(at, COLOURS[victim.team], isKill ? 30 : 6, isKill ? 1.8 : 0.8);
  if (attacker.player === world.self) {
    const scores = isKill && victim.team !== 'Monsters';
    view.float(at, scores ? '+1 KILL' : `${damage}`, scores ? '#ffd45e' : 'white');
    play(isKill ? 'kill' : 'hit');
  }
  if (victim.player === world.self) {
    if (isKill) killer = nameOf(attacker);
    view.shake(0.4);
    play('hurt');
  }
  if (!isKill) return;
  view.wave(at, COLOURS[victim.team], 1.3);
  playAt('death', at);
  // A rollback can undo a kill, so the feed waits for the server.
  if (victim.team !== 'Monsters' && (await confirmed)) announce(attacker, victim);
});

world.onDesertion(({ by }) => {
  if (by !== myself()?.seat) return;
  view.float(world.me, '+1 KILL: your target fled', '#ffd45e');
  play('kill');
});

function announce(attacker, victim) {
  const entry = element(
    'li',
    '',
    element('b', attacker.team, nameOf(attacker)),
    ' ▸ ',
    element('b', victim.team, nameOf(victim)),
  );
  $('#feed').append(entry);
  setTimeout(() => entry.remove(), 5000);
}

world.onGain(({ seat, item }) => {
  view.wave(poseOf(seat), COLOURS[item], 1);
  if (seat !== myself()?.seat) return;
  const labels = { Health: 'Full health', Rockets: `+${tuning.pickup.rockets} rockets`, Speed: 'Speed!' };
  view.float(world.me, labels[item], COLOURS[item]);
  play('gain');
});

world.rounds.onChange((round, before) => {
  if (round?.endsAtMs === before?.endsAtMs) return;
  if (round?.winner) play(round.winner === myself()?.team ? 'win' : 'lose');
  else briefingUntilMs = performance.now() + 5000;
});

function showStatus(me, round, input, now) {
  const left = Math.max(0, Math.ceil((Number(round.endsAtMs) - world.timeMs) / 1000));
  const clock = `${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')}`;
  setText('#blue', round.blue);
  setText('#red', round.red);
  setText('#clock', left > 0 || round.winner ? clock : 'Next kill');
  setText('#goal', `first to ${goal} kills`);
  setText('#ammo', me.ammo);
  $('#rocket').classList.toggle('empty', me.ammo === 0);
  const grenadeInS = Math.ceil((Number(me.grenadeAtMs) - world.timeMs) / 1000);
  setText('#fuse', grenadeInS > 0 ? `${grenadeInS} s` : 1);
  $('#grenade').classList.toggle('empty', grenadeInS > 0);
  const percent = (100 * me.health) / tuning.player.health;
  Object.assign($('#health i').style, { width: `${percent}%`, background: percent > 40 ? '' : COLOURS.Red });

  if (me.health > 0) killer = '';
  // A player who joins a running round waits for the first spawn, and reads the briefing meanwhile.
  const [isDead, isJoining] = [me.health === 0 && me.deaths > 0, me.health === 0 && me.deaths === 0];
  let [title, text] = ['', ''];
  if (round.winner) [title, text] = [`${round.winner} wins`, `Next round in ${left}`];
  else if (isDead) [title, text] = [killer ? `${killer} got you` : 'You were away', 'Back in a moment…'];
  else if (isJoining || now < briefingUntilMs) {
    [title, text] = [
      isJoining ? `Joining ${me.team}…` : `You are ${me.team}`,
      `Shoot the ${me.team === 'Blue' ? 'red' : 'blue'} team. First to ${goal} kills wins.`,
    ];
  }
  $('footer').classList.toggle('briefing', now < briefingUntilMs + 5000 || me.health === 0 || !$('#scores').hidden);
  setText('#banner h2', title);
  setText('#banner p', text);
  $('#banner h2').className = round.winner ?? (isDead ? '' : me.team);
  $('#scores').hidden = !round.winner && !input.scoreboard;
  if (!$('#scores').hidden) showScores(me);
}

function showScores(me) {
  const rows = [...world.fighters]
    .filter(({ team }) => team !== 'Monsters')
    .sort((a, b) => a.team.localeCompare(b.team) || b.kills - a.kills)
    .map((fighter) => {
      const wins = world.careers.get(fighter.player)?.wins ?? '';
      const cells = [nameOf(fighter), fighter.kills, fighter.deaths, wins].map((value) => element('td', '', value));
      return element('tr', `${fighter.team} ${fighter === me ? 'me' : ''}`, ...cells);
    });
  $('#scores tbody').replaceChildren(...rows);
}

function setText(selector, value) {
  if ($(selector).textContent !== `${value}`) $(selector).textContent = value;
}

function element(tag, className, ...children) {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...children);
  return created;
}
