import { drawAsset } from '/content.js';
import type { Input } from './input';

/** An action that the panel offers. */
export interface Choice {
  text: string;
  /** An asset whose image is drawn before the text. */
  creation?: Uint8Array;
  /** Whether to style it as a secondary action. */
  aside?: boolean;
  choose(): void;
}

export interface Page {
  title: string;
  creation?: Uint8Array;
  /** The panel's text. Players write it, so it is inserted as text, never as markup. */
  lines: readonly string[];
  choices: readonly Choice[];
}

/** A panel over the world, for the library and the bag. Choices are made by mouse, touch or number key. */
export class AssetPanel {
  private readonly dialog = document.createElement('dialog');
  private readonly input: Input;

  constructor(input: Input) {
    this.input = input;
    this.dialog.className = 'things';
    this.dialog.addEventListener('close', () => {
      input.menu = false;
      input.lock();
    });
    // A click beside the panel is a click on the dialog itself.
    this.dialog.addEventListener('click', (event) => {
      if (event.target === this.dialog) this.dialog.close();
    });
    this.dialog.addEventListener('keydown', (event) => {
      event.stopPropagation();
      const button = /^[1-9]$/.test(event.key) && this.dialog.querySelectorAll('button')[Number(event.key) - 1];
      if (button) button.click();
    });
    // A pointer lock that the previous menu requested may be granted late.
    document.addEventListener('pointerlockchange', () => {
      if (this.isOpen) document.exitPointerLock();
    });
    document.body.append(this.dialog);
  }

  get isOpen(): boolean {
    return this.dialog.open;
  }

  close(): void {
    this.dialog.close();
  }

  show({ title, creation, lines, choices }: Page): void {
    const head = document.createElement('header');
    head.append(...pictureOf(creation), withText('h2', title));
    const panel = document.createElement('div');
    panel.className = 'panel';
    panel.append(
      head,
      ...lines.map((line) => withText('p', line)),
      ...choices.map(({ text, creation, aside, choose }, i) => {
        const button = withText('button', text);
        if (aside) button.className = 'aside';
        button.prepend(...(i < 9 ? [withText('kbd', String(i + 1)), ' '] : []), ...pictureOf(creation));
        button.addEventListener('click', choose);
        return button;
      }),
    );
    this.dialog.replaceChildren(panel);
    if (!this.isOpen) {
      this.input.menu = true;
      this.dialog.showModal();
      document.exitPointerLock?.();
    }
    panel.querySelector('button')?.focus();
  }
}

function pictureOf(creation: Uint8Array | undefined): HTMLCanvasElement[] {
  if (!creation) return [];
  const picture = document.createElement('canvas');
  void drawAsset(picture, creation);
  return [picture];
}

export function withText<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, text: string): HTMLElementTagNameMap[Tag] {
  return Object.assign(document.createElement(tag), { textContent: text });
}
