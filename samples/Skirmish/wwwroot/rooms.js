// The start screen with its room list, and the menu. The address ?map=ID&weapon=ID creates a room with those assets.
import { join } from './egregore.js';
import { startScreen } from './modules/ui.js';

const KINDS = { map: 'battle-map', weapon: 'weapon' };
const $ = (selector) => document.querySelector(selector);

/** Resolves to the world that the player has chosen. */
export async function enter() {
  const query = new URLSearchParams(location.search);
  const hasPicks = query.has('map') || query.has('weapon');
  const picks = { create: true, options: { map: query.get('map') ?? '', weapon: query.get('weapon') ?? '' } };
  const world = await startScreen((choice) => join(hasPicks ? { name: choice.name, ...picks } : choice), {
    rooms: !hasPicks,
    mainWorld: 'Main arena',
    describe: ({ listing: { host, picks } }) => `${host}'s room${picks && `: ${picks}`}`,
  });
  // The address becomes an invitation.
  if (world.room) history.replaceState(null, '', `?room=${world.room}`);
  return world;
}

export function initMenu(world) {
  const [menu, { elements }] = [$('#menu'), $('#picker')];
  elements.namedItem('name').value = world.nameOf(world.self);
  $('#invitation').value = location.href;
  $('#invitation').parentElement.hidden = !world.room;
  $('#invitation').onfocus = () => $('#invitation').select();
  $('#leave').onclick = () => {
    world.leave();
    location.assign('./');
  };
  menu.onkeydown = (event) => event.stopPropagation();
  // Otherwise the button would keep the focus, and with it Enter and the space bar.
  menu.onclose = () => $('#open-menu').blur();
  addEventListener('keydown', ({ code }) => code === 'KeyN' && $('#open-menu').click());
  $('#open-menu').onclick = async () => {
    menu.showModal();
    const [{ newestAssets }, content] = await Promise.all([import('./content.js'), world.module('content').load()]);
    while (menu.open) {
      for (const [field, kind] of Object.entries(KINDS)) {
        const listed = [...elements[field].options].map((option) => option.value);
        const added = newestAssets(content, 50, kind).filter(({ id, isGroup }) => !isGroup && !listed.includes(id));
        elements[field].append(...added.map((asset) => new Option(asset.name, asset.id)));
      }
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  };
}
