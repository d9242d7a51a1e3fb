import {
  join,
  linkWithStrangers,
  listHosts,
  load,
  resumed,
  type EgregoreError,
  type JoinOptions,
  type StatusChange,
  type World,
} from 'egregore';
import { $, local, session, toast, write } from './dom';

/** Shows the title screen until the player is in a room. `ready` resolves when the courses have loaded. */
export async function enter(ready: Promise<unknown>): Promise<World> {
  const [form, field, bar] = [$('#title'), $<HTMLInputElement>('#name'), $<HTMLProgressElement>('#loading')];
  const consent = $<HTMLInputElement>('#strangers input');
  consent.checked = linkWithStrangers();
  consent.onchange = () => linkWithStrangers(consent.checked);
  const onProgress = (value: number) => Object.assign(bar, { value, hidden: value === 1 });
  // Somebody who reloads the page goes straight back in.
  let name = resumed()?.name ?? query('name') ?? (isInvited() || query('host') ? session.playerName : '');
  field.value = name || local.playerName || '';
  // Enter would press the first button.
  $('#code').addEventListener('keydown', ({ key }) => key === 'Enter' && $('[value=code]').focus());
  for (let way = query('host') ?? 'match'; ; name = '') {
    if (!name) {
      await offerWays();
      // .NET loads while the player types, but after the courses. `join` does not wait for it.
      ready.then(() => load({ onProgress })).catch(() => {});
      form.querySelector('fieldset')!.disabled = false;
      // On a phone, the keyboard would cover the screen.
      if (matchMedia('(pointer: fine)').matches) field.focus();
      const event = await new Promise<SubmitEvent>((resolve) => (form.onsubmit = (event) => (resolve(event), false)));
      way = (event.submitter as HTMLButtonElement).value;
      name = (local.playerName = field.value.trim()) || 'Guest';
    }
    form.querySelector('fieldset')!.disabled = true;
    write('#problem', isInvited() || way !== 'match' ? 'Joining…' : 'Finding racers…');
    try {
      const onStatus = ({ text }: StatusChange) => text && write('#problem', text);
      const world = await join({ name, onStatus, hostUi: 'dialogs', ...(resumed() ?? optionsFor(way)) });
      session.playerName = name;
      if (way === 'match' && !isInvited()) session.match = world.room ?? '';
      form.hidden = true;
      showMenu(world);
      return world;
    } catch (error) {
      const { code = '', message } = error as EgregoreError;
      write('#problem', message);
      // An invitation to a room that is gone or full must not block the other choices.
      if (code.includes('room')) history.replaceState(null, '', location.pathname);
    }
  }
}

const query = (name: string) => new URLSearchParams(location.search).get(name);

const isInvited = () => Boolean(query('room')) || location.hash.startsWith('#join=');

/** Without a server, the main button starts a practice race. */
async function offerWays() {
  const hosts = isInvited() ? [] : await listHosts();
  const isPracticeFirst = hosts[0] === 'device';
  write('#play', isInvited() ? 'Join' : isPracticeFirst ? 'Practice' : 'Play');
  $<HTMLButtonElement>('#play').value = isPracticeFirst ? 'device' : 'match';
  $('#friends').hidden = $('#serverless [value=device]').hidden = !hosts.includes('server');
  $('#strangers').hidden = isPracticeFirst;
  $('#serverless').hidden = !hosts.includes('friends');
}

/** `way` is the value of a button. `join` reads an invitation from the address by itself. */
function optionsFor(way: string): JoinOptions {
  if (isInvited()) return {};
  if (way === 'code') return { invitation: $<HTMLInputElement>('#code').value };
  return way === 'device' || way === 'friends' ? { host: way } : { [way]: true };
}

function showMenu(world: World) {
  const { host, room } = world;
  history.replaceState(null, '', host ? (host.invitation?.link ?? '?host=device') : `?room=${room}`);
  $(host?.kind === 'device' ? '#pause' : '#invite').hidden = $('#leave').hidden = false;
  $('#pause').onclick = () => host?.openPanel();
  let askedMs = -Infinity;
  $('#leave').onclick = () => {
    // A thumb can hit the button by accident.
    const isSure = performance.now() - askedMs < 3000;
    askedMs = performance.now();
    if (!isSure) return toast('Press again to leave the race.', 3);
    stop();
    world.leave();
    location.assign(location.pathname);
  };
  world.onNotice((text) => toast(text, 6));
  const stop = world.onStatus(({ status, text, end }) => {
    toast(status === 'connecting' ? text || 'Reconnecting…' : '');
    if (!end) return;
    write('#end-title', end.title);
    write('#end-text', end.text);
    write('#retry', end.button);
    $('#retry').onclick = () => location.reload();
    $<HTMLDialogElement>('#end').showModal();
  });
}
