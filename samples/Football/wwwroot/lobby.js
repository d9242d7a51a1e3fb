// Asks for the player's name, and where to play.
import { listHosts, resumed } from './egregore.js';

const $ = (selector) => document.querySelector(selector);
const [session, local] = ['sessionStorage', 'localStorage'].map(storage);

/** By the value of their button. `join` reads an invitation from the address by itself. */
const WAYS = {
  invited: {},
  match: { match: true },
  rated: { match: true, options: { rated: true } },
  create: { private: true },
  device: { host: 'device' },
  friends: { host: 'friends' },
};

/** Resolves to the options for `join`. Somebody who reloads the page goes straight back in. */
export async function askPlayer() {
  if (resumed()) return resumed();
  const query = new URLSearchParams(location.search);
  const isInvited = query.has('room') || location.hash.startsWith('#join=');
  const way = isInvited ? 'invited' : query.get('host');
  const known = query.has('at') ? 'Guest' : (query.get('name') ?? (way && session.playerName));
  const choice = known ? { name: known, ...WAYS[way ?? 'match'] } : await showLobby(isInvited);
  session.playerName = choice.name;
  return choice;
}

async function showLobby(isInvited) {
  const [lobby, name, code] = [$('#lobby'), $('[name=name]'), $('[name=code]')];
  const offered = isInvited ? ['invited'] : await listHosts();
  for (const part of lobby.querySelectorAll('[data-for]'))
    if (!part.dataset.for.split(' ').every((need) => offered.includes(need))) part.remove();
  if (offered[0] === 'device') $('#lobby .egregore-links').remove();
  const first = $('#lobby button');
  first.className = 'primary';
  name.value = local.playerName ?? '';
  // Enter would press the first button.
  code.addEventListener('keydown', ({ key }) => key === 'Enter' && $('[value=code]').focus());
  lobby.showModal();
  await new Promise((resolve) => (lobby.onclose = resolve));
  local.playerName = name.value.trim();
  const way = WAYS[lobby.returnValue || first.value] ?? { invitation: code.value };
  return { name: local.playerName || 'Guest', ...way };
}

/** A portal's sandboxed frame has no storage. */
function storage(name) {
  try {
    return window[name];
  } catch {
    return {};
  }
}
