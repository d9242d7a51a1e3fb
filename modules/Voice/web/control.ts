import { button, h } from '@web/src/ui/dom';
import css from './control.css?inline';
import type { VoiceControlOptions, VoiceWorld } from './public/modules/voice';
import { linkSwitch } from '@web/src/ui/strangers';
import { Voice } from './voice';

const CONSENT = 'Talk to other players. They can record you, and may learn your IP address.';

export function voiceControl(world: VoiceWorld, options: VoiceControlOptions = {}) {
  const { parent = document.body, key = 'KeyV', isOpen = false } = options;
  const voice = new Voice(world, options);
  const talk = h('button', { type: 'button', className: 'talk' }, 'Talk ', h('kbd', {}, key.replace(/^Key/, '')));
  const toggle = button('Voice', () => show(!panel.hidden));
  const note = h('p');
  const problem = h('p', { role: 'alert' });
  const speakers = h('p', { className: 'speakers' });
  const list = h('ul');
  const isAlwaysOn = h('input', { type: 'checkbox', onchange: () => hold(false) });
  const openMicrophone = h('label', {}, isAlwaysOn, 'Open microphone');
  const join = button('', () => (voice.status === 'off' ? voice.join() : voice.leave()));
  const panel = h('div', { className: 'panel' }, note, list, openMicrophone, join);
  const bar = h('div', { className: 'bar' }, talk, toggle);
  const box = h('section', { className: 'egregore-voice', ariaLabel: 'Voice chat' }, bar, problem, panel, speakers);
  const style = h('style', { textContent: css });
  // A row stays the same element, so that it keeps the focus.
  const rows = new Map<string, HTMLLIElement>();
  const hold = (isHeld: boolean) => void (voice.isTalking = isHeld || isAlwaysOn.checked);

  let consent: HTMLElement | undefined;
  const listening = new AbortController();
  const onKey = (event: KeyboardEvent) => {
    const target = event.target as HTMLElement;
    const isPress = event.code === 'Space' || event.code === 'Enter';
    const isTyping = target.isContentEditable || target.matches?.('textarea, input:not([type=checkbox], [type=range])');
    const isDown = event.type === 'keydown';
    if (isDown && (isTyping || event.ctrlKey || event.metaKey)) return;
    if (event.code === key || (isPress && target === talk)) hold(isDown);
  };
  for (const type of ['keydown', 'keyup'] as const)
    addEventListener(type, onKey, { capture: true, signal: listening.signal });
  addEventListener('blur', () => hold(false), { signal: listening.signal });
  talk.onpointerdown = ({ pointerId }) => (talk.setPointerCapture(pointerId), hold(true));
  talk.onlostpointercapture = talk.onblur = () => hold(false);
  // A long touch would open a menu, and a click would take the focus, and with it the game's space bar.
  talk.oncontextmenu = box.onmousedown = (event) => event.preventDefault();
  isAlwaysOn.onclick = ({ detail }) => void (detail > 0 && isAlwaysOn.blur());
  // The game must not also see these.
  box.onkeydown = (event) => void (/^(Space|Enter)$/.test(event.code) && event.stopPropagation());
  for (const type of ['pointerdown', 'mousedown', 'touchstart', 'click', 'wheel'])
    box.addEventListener(type, (event) => event.stopPropagation(), { passive: true });

  // First, so that the page's own rules win.
  document.head.prepend(style);
  parent.append(box);
  voice.onChange(() => show(!!panel.hidden));
  show(!isOpen);
  return {
    voice,
    dispose() {
      voice.leave();
      listening.abort();
      style.remove();
      box.remove();
    },
  };

  function show(isClosed: boolean): void {
    const { status, partners, blocked } = voice;
    [panel.hidden, speakers.hidden, toggle.ariaExpanded] = [isClosed, !isClosed, `${!isClosed}`];
    talk.hidden = openMicrophone.hidden = !voice.hasMicrophone;
    talk.ariaPressed = `${voice.isTalking}`;
    isAlwaysOn.checked &&= status !== 'off';
    toggle.textContent = status === 'on' ? `Voice · ${partners.length}` : 'Voice';
    join.textContent = status === 'off' ? 'Join voice' : 'Leave voice';
    note.textContent = { off: CONSENT, joining: 'Joining…', on: partners.length ? '' : 'Nobody can hear you.' }[status];
    // A missing microphone is reported only in the open panel, or the message would stay for the whole game.
    const text = isClosed && !voice.hasMicrophone ? '' : voice.problem;
    if (text.includes('strangers')) consent ??= panel.insertBefore(linkSwitch(), join);
    if (problem.textContent !== text) problem.textContent = text;
    speakers.textContent = partners.flatMap(({ name, isSpeaking }) => (isSpeaking ? name : [])).join(', ');

    const ids = [...partners.map(({ id }) => id), ...blocked.keys()];
    for (const [id, row] of rows) if (!ids.includes(id) && rows.delete(id)) row.remove();
    for (const id of ids) {
      const partner = partners.find((one) => one.id === id);
      const row = rows.get(id) ?? addRow(id);
      const [name, mute, block] = row.children as unknown as [HTMLElement, HTMLElement, HTMLElement];
      const state = !partner ? '' : partner.isMutedByServer ? ' (muted)' : partner.isConnected ? '' : ' (connecting)';
      name.textContent = (partner?.name ?? blocked.get(id)) + state;
      row.className = !partner ? 'blocked' : partner.isSpeaking ? 'speaking' : '';
      [mute.hidden, mute.textContent] = [!partner, partner?.isMuted ? 'Unmute' : 'Mute'];
      block.textContent = partner ? 'Block' : 'Unblock';
      for (const one of [mute, block]) one.ariaLabel = `${one.textContent} ${name.textContent}`;
    }
  }

  function addRow(id: string): HTMLLIElement {
    const mute = button('', () => voice.mute(id, !voice.partners.find((one) => one.id === id)?.isMuted));
    const block = button('', () => voice.block(id, !voice.blocked.has(id)));
    const row = h('li', {}, h('span'), mute, block);
    rows.set(id, row);
    list.insertBefore(row, list.querySelector('.blocked'));
    return row;
  }
}
