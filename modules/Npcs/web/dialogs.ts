import css from './dialogs.css?inline';
import type { Conversation, DialogBox, DialogBoxOptions, DialogWorld } from './public/modules/dialogs';

/** The server's limit for what a player tells an NPC. */
const TEXT_LENGTH_MAX = 200;
const REFUSAL_MS = 2500;
const LABELS = { close: 'Close', send: 'Send', prompt: 'What do you say?', waiting: '…', nobody: 'Nobody is near.' };

/** The script `/modules/dialogs.js`; dialogs.d.ts documents it. */
export function dialogBox(world: DialogWorld, options: DialogBoxOptions = {}): DialogBox {
  if (!world.conversations) throw new Error("The game has no dialogs: add a DialogsModule to the game's Modules.");
  const labels = { ...LABELS, ...options.labels };
  const style = make('style', { textContent: css });
  const name = make('strong');
  const close = make('button', { type: 'button', textContent: labels.close, onclick: end });
  const header = make('header', {}, name, close);
  const lines = make('div', { className: 'lines', ariaLive: 'polite' });
  const list = make('ol');
  const input = make('input', {
    maxLength: TEXT_LENGTH_MAX,
    required: true,
    autocomplete: 'off',
    enterKeyHint: 'send',
  });
  const form = make('form', {}, input, make('button', { textContent: labels.send }));
  const content = make('div', { className: 'content' }, lines, list, form);
  const error = make('p', { role: 'alert' });
  const box = make('div', { className: 'egregore-dialog', role: 'dialog', tabIndex: -1 }, header, content, error);
  input.placeholder = input.ariaLabel = labels.prompt;

  let shown: Conversation | undefined;
  let focusBefore: Element | null = null;
  let isBusy = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Ends the current pause of `<<wait>>`. */
  let resume: (() => void) | undefined;

  form.onsubmit = (event) => {
    event.preventDefault();
    void act(() => world.tellNpc(shown!.turn, input.value));
  };
  // The game must not also see these. It still gets releases, so that no key or button sticks.
  for (const type of ['pointerdown', 'mousedown', 'touchstart', 'click', 'wheel'])
    box.addEventListener(type, (event) => event.stopPropagation(), { passive: true });
  content.onclick = ({ target }) => {
    if (target instanceof Element && !target.closest('button')) resume?.();
  };
  addEventListener('keydown', onKey, true);
  visualViewport?.addEventListener('resize', avoidKeyboard);
  // First, so that the page's own rules win.
  document.head.prepend(style);
  (options.parent ?? document.body).append(box);
  show(undefined);
  const unsubscribe = world.conversations.onChange((now) => show(now ?? undefined));

  return {
    get isOpen() {
      return shown !== undefined;
    },
    start: (npc = nearestNpc(world)) =>
      act(() => (npc ? world.startDialog(npc) : Promise.reject(Error(labels.nobody)))),
    dispose() {
      unsubscribe();
      clearTimeout(timer);
      removeEventListener('keydown', onKey, true);
      visualViewport?.removeEventListener('resize', avoidKeyboard);
      style.remove();
      box.remove();
    },
  };

  function show(now: Conversation | undefined): void {
    const before = shown;
    shown = now;
    resume = undefined;
    clearTimeout(timer);
    error.textContent = input.value = '';
    box.hidden = header.hidden = content.hidden = !now;
    if (!now) {
      if (before && focusBefore instanceof HTMLElement) focusBefore.focus();
      return;
    }
    if (!before) {
      focusBefore = document.activeElement;
      if (document.pointerLockElement) document.exitPointerLock();
    }
    const npc = world.npcs.get(now.npc ?? '')?.name ?? '';
    name.textContent = box.ariaLabel = npc;
    // A turn that only offers options keeps the question that they answer.
    if (now.lines.length > 0 || before?.npc !== now.npc || now.state === 'Over') lines.replaceChildren();
    lines.querySelector('.waiting')?.remove();
    list.replaceChildren();
    form.hidden = true;
    reveal(now, npc, 0, before?.turn === now.turn ? [] : [...now.waitsMs]);
    content.scrollTop = 0;
  }

  /** Shows the lines from `first` up to the next pause. After the last line, it shows what the player can do. */
  function reveal(now: Conversation, npc: string, first: number, waitsMs: number[]): void {
    for (let at = first; at <= now.lines.length; at++) {
      if (waitsMs[at]) {
        const dots = lines.appendChild(make('p', { className: 'waiting', textContent: labels.waiting }));
        resume = () => {
          clearTimeout(timer);
          dots.remove();
          [resume, waitsMs[at]] = [undefined, 0];
          reveal(now, npc, at, waitsMs);
          lines.lastElementChild?.scrollIntoView({ block: 'nearest' });
        };
        timer = setTimeout(resume, waitsMs[at]);
        return box.focus();
      }
      if (at < now.lines.length) lines.append(lineOf(now, at, npc));
    }
    if (now.state === 'Waiting') lines.append(make('p', { className: 'waiting', textContent: labels.waiting }));
    const buttons = now.options.map((text, at) =>
      make(
        'button',
        { type: 'button', onclick: () => act(() => world.chooseOption(now.turn, at)) },
        make('kbd', { textContent: `${at + 1}`, ariaHidden: 'true' }),
        text,
      ),
    );
    list.replaceChildren(...buttons.map((button) => make('li', {}, button)));
    form.hidden = now.state !== 'Listening';
    (buttons[0] ?? (now.state === 'Listening' ? input : now.state === 'Over' ? close : box)).focus();
  }

  /** Sends one call at a time, and shows why it was refused. */
  async function act(call: () => Promise<unknown>): Promise<void> {
    if (isBusy) return;
    isBusy = true;
    try {
      await call();
    } catch (refusal) {
      error.textContent = (refusal as Error).message;
      box.hidden = false;
      if (shown) return;
      clearTimeout(timer);
      timer = setTimeout(() => show(undefined), REFUSAL_MS);
    } finally {
      isBusy = false;
    }
  }

  /** Closes at once, also while the server is unreachable. The server ends an idle conversation by itself. */
  function end(): void {
    show(undefined);
    world.endDialog().catch(() => {});
  }

  function onKey(event: KeyboardEvent): void {
    const target = event.target as HTMLElement;
    if (!shown || event.isComposing || (!box.contains(target) && target.matches?.('input, textarea, select'))) return;
    const buttons = [...list.querySelectorAll('button')];
    const step = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
    const numbered = event.ctrlKey || event.metaKey || event.altKey ? undefined : buttons[Number(event.key) - 1];
    const isPress = target instanceof HTMLButtonElement && box.contains(target) && ['Enter', ' '].includes(event.key);
    if (event.key === 'Escape') end();
    else if (resume && !isPress && ['Enter', ' '].includes(event.key)) {
      if (!event.repeat) resume();
    } else if (step && buttons.length > 0)
      buttons.at((buttons.indexOf(target as HTMLButtonElement) + step) % buttons.length)!.focus();
    else if (numbered || isPress) {
      if (!event.repeat) (numbered ?? target).click();
    } else {
      if (target === input) event.stopPropagation();
      return;
    }
    event.preventDefault();
    event.stopPropagation();
  }

  function avoidKeyboard(): void {
    const { height, offsetTop, scale } = visualViewport!;
    box.style.setProperty('--keyboard', `${scale > 1 ? 0 : Math.max(0, innerHeight - height - offsetTop)}px`);
  }
}

function lineOf({ speakers, lines, tags }: Conversation, at: number, npc: string): HTMLElement {
  const speaker = speakers[at]!;
  const line = make('p', { className: speaker ? '' : 'narration' }, lines[at]!);
  if (speaker && (speaker !== npc || (at > 0 && speakers[at - 1] !== npc)))
    line.prepend(make('b', { textContent: `${speaker}: ` }));
  line.dataset['tags'] = tags[at];
  return line;
}

function nearestNpc({ players, me, npcs }: DialogWorld): string | undefined {
  const distance = ({ x, y, z = 0 }: DialogWorld['me']) => Math.hypot(x - me.x, y - me.y, z - (me.z ?? 0));
  return [...players].filter((player) => npcs.get(player.id)).sort((a, b) => distance(a) - distance(b))[0]?.id;
}

/** Strings among the children become text, never markup. */
function make<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]> = {},
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}
