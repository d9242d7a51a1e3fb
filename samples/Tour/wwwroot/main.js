// Shows the scene that the address names. Each scene is a page load of its own, so leaving one stops everything in it.
import { hasKey } from './host.js';
import { $, fail, until } from './ui.js';

const HIDDEN_MS_MAX = 30_000;

const links = [...document.querySelectorAll('nav a')];
const link = links.find(({ search }) => search === location.search) ?? links[0];
const name = new URLSearchParams(link.search).get('scene');
const next = link.nextElementSibling ?? links[0];
const scene = await import(`./scenes/${name}.js`);

link.ariaCurrent = 'page';
$('h1').textContent = scene.title;
$('#intro').textContent = scene.intro;
$('#scene').innerHTML = scene.html;
$('#guide').href = `guide/docs/${scene.guide}`;
$('#next').href = next.href;
$('#next').textContent = next === links[0] ? 'Back to the start' : `Next: ${next.textContent} →`;

addEventListener('unhandledrejection', ({ reason }) => fail(reason.message));
addEventListener('pageshow', ({ persisted }) => persisted && location.reload());

// A tab that stays hidden reloads, which ends its scene, and then waits here.
await until(() => !document.hidden);
let timer;
document.onvisibilitychange = () => {
  clearTimeout(timer);
  if (document.hidden) timer = setTimeout(() => location.reload(), HIDDEN_MS_MAX);
};

if (hasKey) {
  scene.start().then(() => ($('#scene').disabled = false));
} else {
  fail('Only the person who started this tour can use it. Open the whole link that ./run has printed.');
}
