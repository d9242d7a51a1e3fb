import { join, load } from './egregore.js';
import { linkSwitch } from './modules/ui.js';
import { voiceControl } from './modules/voice.js';
import { Scene } from './scene.js';

const $ = (id) => document.getElementById(id);
$('name').parentElement.after(linkSwitch());
const keys = new Set();
let target = null; // the monster that the hero attacks
let pressed = null; // where the pointer is held down, in pixels
let tapped = null; // a destination that no step has taken yet, in tiles
let isSteering = false;
let strikeAt = 0;
let newsTimer = 0;

const world = await enter();
const { tuning } = world.data; // balance.json
const scene = new Scene(world, $('land'), $('chart'));
const skills = {
  whirl: () => world.whirl(),
  bolt: () => world.bolt(target ?? nearestMonster() ?? scene.ahead()),
  eat: () => world.eat(),
  forge: () => world.forge().then(() => tell('The smith hands you a better sword.')),
  home: () => world.goHome().then(() => (target = null)),
  dash: () => world.dash(scene.ahead()),
};
voiceControl(world);
for (const [name, { level }] of Object.entries(tuning.skills)) buttonOf(name).title += ` (level ${level})`;

world.move(() => {
  const [x, y] = [axis('ArrowRight KeyD', 'ArrowLeft KeyA'), axis('ArrowDown KeyS', 'ArrowUp KeyW')];
  const isChasing = target && distanceTo(target) > tuning.strike.reach - 0.3;
  const steered = x || y ? { x: world.me.x + 2 * x, y: world.me.y + 2 * y } : isChasing ? target : null;
  // An order to the hero's own position stops it.
  const goal = tapped ?? (pressed && scene.tileAt(pressed)) ?? steered ?? (isSteering ? world.me : null);
  [tapped, isSteering] = [null, steered !== null];
  return goal ? { rawX: Math.round(goal.x * 256), rawY: Math.round(goal.y * 256) } : { rawX: 0, rawY: 0 };
});

$('land').addEventListener('pointerdown', (event) => {
  const at = scene.tileAt(event);
  target = nearestMonster(at, 1.6);
  if (!target) [pressed, tapped] = [event, scene.mark(at)];
  $('land').setPointerCapture(event.pointerId);
});
$('land').addEventListener('pointermove', (event) => (pressed &&= event));
$('land').addEventListener('lostpointercapture', () => (pressed = null));
for (const button of $('skills').children) button.addEventListener('click', () => use(button.dataset.skill));

addEventListener('keydown', (event) => {
  if (event.target.closest('input, .egregore-voice') || event.ctrlKey || event.metaKey) return;
  keys.add(event.code);
  const skill = event.code === 'KeyQ' ? 'dash' : Object.keys(skills)[event.key - 1];
  if (skill) use(skill);
  else if (event.code === 'Space') target = nearestMonster();
  else if (event.code === 'Enter' && event.target === document.body) $('text').focus();
  else return;
  event.preventDefault();
});
addEventListener('keyup', (event) => keys.delete(event.code));
addEventListener('blur', () => keys.clear());

$('say').addEventListener('submit', (event) => {
  event.preventDefault();
  if ($('text').value) world.say($('text').value);
  $('text').value = '';
  $('text').blur();
});
world.onSay(({ name, text }) => {
  const line = Object.assign(document.createElement('li'), { textContent: `${name}: ${text}` });
  $('said').replaceChildren(...[...$('said').children].slice(-4), line);
  setTimeout(() => line.remove(), 20_000);
});
world.onNews(({ text }) => tell(text));
world.onNotice(tell);

world.onFrame(() => {
  const [hero, fighter] = [world.heroes.get(world.self), world.fighters.get(world.self)];
  if (!world.players.includes(target) || distanceTo(target) > 20) target = null;
  if (target && distanceTo(target) <= tuning.strike.reach && performance.now() >= strikeAt) {
    strikeAt = performance.now() + tuning.strike.waitMs;
    world.strike(target.id).catch(() => (target = null));
  }
  scene.draw(target);
  if (hero && fighter) showHero(hero, fighter);
});
// The hero strikes back, unless the player is busy with something else.
world.fighters.onChange((now, before) => {
  if (now?.id === world.self && now.health < before?.health && !world.me.wayX) target ??= nearestMonster(world.me, 4);
});

/** Shows the title screen until the player has joined. A reloaded tab skips it. */
async function enter() {
  $('name').value = localStorage.heroName ?? '';
  for (let name = new URLSearchParams(location.search).get('name') ?? sessionStorage.heroName; ; name = null) {
    name ??= await new Promise((resolve) => {
      load().catch(() => {});
      $('title').onsubmit = (event) => (event.preventDefault(), resolve($('name').value));
    });
    $('problem').textContent = 'Loading…';
    try {
      const joined = await join({ name });
      localStorage.heroName = sessionStorage.heroName = name;
      [$('title').hidden, $('hud').hidden] = [true, false];
      return joined;
    } catch (error) {
      $('problem').textContent = error.message;
    }
  }
}

function showHero(hero, { level, health, healthMax }) {
  const xpOf = (n) => tuning.hero.xpScale * (n - 1) ** 2;
  $('who').textContent = `${world.me.name}, level ${level}`;
  $('health').style.width = `${(100 * health) / healthMax}%`;
  $('health-text').textContent = `${health} / ${healthMax}`;
  $('xp').style.width = `${Math.min(100, (100 * (hero.xp - xpOf(level))) / (xpOf(level + 1) - xpOf(level)))}%`;
  $('wealth').textContent = `${hero.gold} gold, sword of grade ${hero.sword}`;
  $('apples').textContent = `Eat (${hero.apples})`;
  $('quest').textContent =
    hero.prey === 'Rotking'
      ? 'Defeat the Rotking in the cave.'
      : `Follow the road south. ${{ Wolf: 'Wolves' }[hero.prey] ?? `${hero.prey}s`} to defeat: ${hero.left}`;
  for (const [name, skill] of Object.entries(tuning.skills)) {
    const button = buttonOf(name);
    const leftMs = Math.max(0, Number(hero[`${name}Ms`]) - world.timeMs);
    button.style.setProperty('--wait', `${(100 * leftMs) / skill.waitMs}%`);
    button.ariaDisabled = level < skill.level || leftMs > 0;
  }
}

function buttonOf(skill) {
  return $('skills').querySelector(`[data-skill=${skill}]`);
}

function use(skill) {
  skills[skill]().catch((error) => tell(error.message));
}

function tell(text) {
  $('news').textContent = text;
  clearTimeout(newsTimer);
  newsTimer = setTimeout(() => ($('news').textContent = ''), 3500);
}

function axis(more, less) {
  const isHeld = (codes) => codes.split(' ').some((code) => keys.has(code));
  return isHeld(more) - isHeld(less);
}

function distanceTo({ x, y }, from = world.me) {
  return Math.hypot(x - from.x, y - from.y);
}

function nearestMonster(to = world.me, within = tuning.skills.bolt.range) {
  const monsters = world.players.filter(({ id }) => (world.fighters.get(id)?.kind ?? 'Hero') !== 'Hero');
  const [nearest] = monsters.sort((a, b) => distanceTo(a, to) - distanceTo(b, to));
  return nearest && distanceTo(nearest, to) <= within ? nearest : null;
}
