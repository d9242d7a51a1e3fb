// /modules/hosts/start.js: the start screen's further choices in a game that players can host.
import { button, h } from '@web/src/ui/dom';
import type { OfferHosts } from '@web/src/widgets/start';
import { dropInvitation, setFragment } from './address';
import { FRAGMENT, parseSecret } from './secret';

export const offerHosts: OfferHosts = (hosts, play, lobby, choose) => {
  const hasServer = hosts.includes('server');
  const code = h('input', { placeholder: "Friend's code", ariaLabel: "A friend's code", spellcheck: false });
  const join = () => {
    // The screen repeats its choice after a reload, when the address may have another invitation.
    setFragment(FRAGMENT + (parseSecret(code.value) ?? ''));
    choose({ host: 'friends' });
  };
  code.autocomplete = 'off';
  code.onkeydown = (event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    join();
  };
  const practice = button('Practice', () => choose({ host: 'device' }), { value: 'device' });
  const friends = button('Host for friends', () => choose({ host: 'friends' }), { value: 'friends' });
  const choices = h('div', { className: 'rooms' }, hasServer && practice, friends, code, button('Use code', join));
  code.style.gridColumn = 'auto';
  if (!hasServer) {
    friends.style.gridColumn = '1 / -1';
    // There are no strangers.
    play.form!.querySelector('.egregore-links')?.remove();
  }
  if (hosts.includes('friends')) lobby.after(choices);
  const ignore = button('Ignore the invitation', dropInvitation);
  choices.after(ignore);

  const adapt = () => {
    const isInvited = location.hash.startsWith(FRAGMENT);
    ignore.hidden = !isInvited;
    choices.hidden = isInvited || (hasServer && new URLSearchParams(location.search).has('room'));
    if (hasServer && !isInvited) return;
    // Without the lobby, the main button joins the default host.
    lobby.hidden = true;
    play.textContent = isInvited ? 'Join your friends' : 'Practice';
  };
  addEventListener('hashchange', adapt);
  adapt();
  return adapt;
};
