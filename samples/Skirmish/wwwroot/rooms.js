// Rooms with maps and weapons from the studio. The address ?map=ID&weapon=ID creates one.
const KINDS = { map: 'battle-map', weapon: 'weapon' };

/** What `join` needs to create the room that the address asks for, if it does. */
export function pickedRoom() {
  const query = new URLSearchParams(location.search);
  if (!query.has('map') && !query.has('weapon')) return {};
  return { create: true, options: { map: query.get('map') ?? '', weapon: query.get('weapon') ?? '' } };
}

export function offerRooms(world, name) {
  // The address becomes an invitation.
  if (pickedRoom().create) history.replaceState(null, '', `?room=${world.room}`);
  const dialog = document.querySelector('#picker');
  const { elements } = dialog.querySelector('form');
  const button = document.querySelector('#new-room');
  elements.namedItem('name').value = name;
  for (const type of ['keydown', 'pointerdown']) dialog.addEventListener(type, (event) => event.stopPropagation());
  addEventListener('keydown', ({ code }) => code === 'KeyN' && button.click());
  button.onclick = async () => {
    dialog.showModal();
    const [{ newestAssets }, content] = await Promise.all([import('./content.js'), world.module('content').load()]);
    while (dialog.open) {
      for (const [field, kind] of Object.entries(KINDS)) {
        const listed = [...elements[field].options].map((option) => option.value);
        const added = newestAssets(content, 50, kind).filter(({ id }) => !listed.includes(id));
        elements[field].append(...added.map((asset) => new Option(asset.name, asset.id)));
      }
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  };
}
