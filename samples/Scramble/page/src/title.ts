import { join, linkWithStrangers, load, resumed, type EgregoreError, type StatusChange, type World } from 'egregore';
import { $, local, session, toast, write } from './dom';

/** Shows the title screen until the player is in a room. `ready` resolves when the courses have loaded. */
export async function enter(ready: Promise<unknown>): Promise<World> {
  const [form, field, bar] = [$('#title'), $<HTMLInputElement>('#name'), $<HTMLProgressElement>('#loading')];
  const consent = $<HTMLInputElement>('#strangers input');
  consent.checked = linkWithStrangers();
  consent.onchange = () => linkWithStrangers(consent.checked);
  const onProgress = (value: number) => Object.assign(bar, { value, hidden: value === 1 });
  // Somebody who reloads the page goes straight back in.
  let name = resumed()?.name ?? query('name') ?? (query('room') && session.playerName);
  field.value = name || local.playerName || '';
  for (let way = 'match'; ; name = '') {
    write('#play', query('room') ? 'Join' : 'Play');
    $('#friends').hidden = Boolean(query('room'));
    if (!name) {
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
    write('#problem', query('room') || way === 'private' ? 'Joining…' : 'Finding racers…');
    try {
      const onStatus = ({ text }: StatusChange) => text && write('#problem', text);
      const world = await join({ name, onStatus, ...(resumed() ?? (query('room') ? {} : { [way]: true })) });
      session.playerName = name;
      if (way === 'match' && !query('room')) session.match = world.room ?? '';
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

function showMenu(world: World) {
  history.replaceState(null, '', `?room=${world.room}`);
  $('#invite').hidden = $('#leave').hidden = false;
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
