// Shows the game's page in one frame for each player. The settings are in the address, so a reload keeps them.
const [form, main] = [document.querySelector('#all'), document.querySelector('main')];
const settings = new URLSearchParams(location.search);
const dev = window.egregoreDev;

/** Stands in for a frame's `sessionStorage`, whose items are also its properties. */
class PlayerStorage {
  get length() {
    return Object.keys(this).length;
  }
  key(index) {
    return Object.keys(this)[index] ?? null;
  }
  getItem(key) {
    return Object.hasOwn(this, key) ? String(this[key]) : null;
  }
  setItem(key, value) {
    this[key] = String(value);
  }
  removeItem(key) {
    delete this[key];
  }
  clear() {
    for (const key of Object.keys(this)) delete this[key];
  }
}

dev.onState = (state, show) => {
  if (document.activeElement !== form.bots) form.bots.value = state.bots;
  show(state);
};
addEventListener('submit', (event) => event.preventDefault());
remember(form.players, 'players', showPlayers);
remember(form.room, 'room', () => (main.replaceChildren(), showPlayers()));
remember(form.line, 'line', () => {
  for (const frame of main.querySelectorAll('iframe')) frame.dataset.line = form.line.value;
});
showPlayers();
// Bots go where the first player is.
form.bots.onchange = () => {
  const room = frames[0].egregoreDev?.world?.room ?? form.room.value;
  dev.send({ bots: form.bots.valueAsNumber || 0, room });
};
// A frame that gets the focus raises no event here.
setInterval(() => {
  for (const section of main.children)
    section.classList.toggle('focused', document.activeElement === section.lastElementChild);
}, 200);

function remember(input, key, apply) {
  input.value = settings.get(key) ?? input.value;
  input.onchange = () => {
    settings.set(key, input.value);
    history.replaceState(null, '', `?${settings}`);
    apply();
  };
}

function showPlayers() {
  while (main.children.length > Number(form.players.value)) main.lastElementChild.remove();
  while (main.children.length < Number(form.players.value)) main.append(createPlayer(main.children.length + 1));
}

function createPlayer(number) {
  const section = document.querySelector('template').content.firstElementChild.cloneNode(true);
  const [frame, name] = [section.querySelector('iframe'), `Player ${number}`];
  section.querySelector('b').textContent = frame.title = name;
  // The engine's simulated network follows these attributes.
  frame.dataset.line = form.line.value;
  for (const input of section.querySelectorAll('input')) {
    const apply = () => (frame.dataset[input.name] = input.value);
    remember(input, `${input.name}${number}`, apply);
    apply();
  }
  frame.playerStorage = new PlayerStorage();
  frame.src = `../../?${new URLSearchParams({ name, ...(form.room.value && { room: form.room.value }) })}`;
  return section;
}
