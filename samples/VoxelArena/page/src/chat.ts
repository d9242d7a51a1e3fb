import { element } from './hud';
import type { Input } from './input';

const LINES_MAX = 30;

/** The chat's log and its text field. Enter or the button opens the field; old lines fade while it is closed. */
export class Chat {
  private readonly box = element('chat');
  private readonly log = element('chat-log');
  private readonly form = element('chat-form');
  private readonly field = element('chat-text') as HTMLInputElement;
  private readonly input: Input;
  private readonly muted = new Set<string>();

  /** `send` returns whether the text was accepted. If not, the text stays in the field for the next attempt. */
  constructor(input: Input, send: (text: string) => boolean) {
    this.input = input;
    const { field } = this;
    element('open-chat').addEventListener('click', () => this.open());
    addEventListener('keydown', (event) => {
      const isInWorld = event.target === document.body || event.target === element('world');
      if (event.key === 'Escape' && this.box.contains(event.target as Node)) this.close();
      if (event.key !== 'Enter' || event.repeat || !isInWorld) return;
      event.preventDefault();
      this.open();
    });
    this.form.addEventListener('submit', (event) => {
      event.preventDefault();
      const text = field.value.trim();
      if (!text || send(text)) field.value = '';
      this.close();
    });
    // A tap on Send must not take the focus, or the form would be gone before the tap ends.
    this.form.querySelector('button')!.addEventListener('pointerdown', (event) => event.preventDefault());
    this.box.addEventListener(
      'focusout',
      ({ relatedTarget }) => this.box.contains(relatedTarget as Node) || this.close(),
    );
    // While the pointer is locked, the browser keeps Escape for itself.
    document.addEventListener('pointerlockchange', () => input.locked || this.close());
  }

  get isOpen(): boolean {
    return !this.form.hidden;
  }

  /** Players write the name and the text, so both become text and never markup. False: the speaker is muted. */
  add(name: string, text: string, speaker?: string): boolean {
    if (speaker && this.muted.has(speaker)) return false;
    const line = document.createElement('p');
    line.append(Object.assign(document.createElement('b'), { textContent: name }), ' ', text);
    if (speaker) line.append(' ', this.muteButton(speaker));
    this.log.append(line);
    if (this.log.childElementCount > LINES_MAX) this.log.firstElementChild!.remove();
    this.log.scrollTop = this.log.scrollHeight;
    return true;
  }

  private muteButton(speaker: string): HTMLElement {
    const button = Object.assign(document.createElement('button'), { textContent: 'Mute', value: speaker });
    button.addEventListener('pointerdown', (event) => event.preventDefault());
    button.addEventListener('click', () => {
      if (!this.muted.delete(speaker)) this.muted.add(speaker);
      for (const one of this.log.querySelectorAll('button'))
        one.textContent = this.muted.has(one.value) ? 'Unmute' : 'Mute';
    });
    return button;
  }

  private open(): void {
    if (this.input.menu) return;
    this.show(true);
    this.field.focus();
  }

  private close(): void {
    if (!this.isOpen) return;
    this.show(false);
    element('world').focus();
  }

  private show(isOpen: boolean): void {
    this.form.hidden = !isOpen;
    this.input.menu = isOpen;
    this.box.classList.toggle('open', isOpen);
    this.log.scrollTop = this.log.scrollHeight;
  }
}
