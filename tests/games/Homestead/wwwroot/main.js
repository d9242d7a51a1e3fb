// Uses each module once, in a room on the device. The title says what the page waits for.
import { newestAssets, requestContent } from './content.js';
import { join } from './egregore.js';
import { Voice } from './modules/voice.js';

const world = await join({ name: 'Ada', host: 'device' });
const tally = (name) => world.tallies.get(name)?.value ?? 0;
const player = (name) => world.players.find((one) => one.name === name);

async function until(what, isDone) {
  document.title = what;
  while (!(await isDone())) await new Promise((resolve) => setTimeout(resolve, 250));
}

async function play() {
  await world.drop(1);
  await until('a body', () => tally('contacts') > 0 && Math.abs(world.bales.get(1).body.at.y - 19.5) < 0.1);
  await until('a ray', async () => (await world.look()) === 1);

  await until('an NPC', () => tally('eggs') > 0 && player('Mira'));
  await world.startDialog(player('Mira').id);
  await world.chooseOption(world.conversations.get(world.self).turn, 0);
  await until('a dialog', () => tally('apples') === 3);

  await world.survey();
  await until('tasks', () => tally('cells') === 4 && tally('heat') === 7 && tally('failures') === 1);

  const voice = new Voice(world);
  voice.join({ microphone: false });
  await until('voice', () => voice.status === 'on');

  const content = await world.module('content').load();
  requestContent(content, 'Share', await world.forge());
  const wield = ({ id }) => world.wield(id).catch(() => {});
  await until('an asset', () => Promise.all(newestAssets(content, 1).map(wield)).then(() => tally('power') > 0));

  world.shared.set('weather', 'fair');
  await until('shared state', () => world.shared.get('weather') === 'fair');
  document.title = 'played';
}

async function resume() {
  const eggs = tally('eggs');
  await world.drop(2);
  await until('a stack', () => world.bales.get(2).body.isAsleep && world.bales.get(2).body.at.y < 19);
  await until('a restored NPC', () => tally('eggs') > eggs);
  document.title = 'resumed';
}

await (world.bales.size ? resume() : play());
