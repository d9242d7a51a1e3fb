import { button, element, h, showNotice } from './dom';
import { world } from './session';
import { shelfRead, shelfWrite } from './shelf';
import type { Thing } from './wire';

/** For each blocked author, the name of one of their assets. The list stays in this browser. */
let blocked = new Map<string, string>();
let onChange: () => void;

export async function beginBlocking(changed: () => void): Promise<void> {
  onChange = changed;
  const stored = await shelfRead(`blocked/${world.self}`).catch(() => null);
  if (stored instanceof Map) blocked = stored;
  render();
}

export function isBlocked({ author }: Thing): boolean {
  return blocked.has(author);
}

export function block(author: string, assetName: string): void {
  blocked.set(author, assetName);
  save();
  element<HTMLDetailsElement>('blocked').open = true;
  element('blocked').querySelector('summary')!.focus();
}

function save(): void {
  shelfWrite(`blocked/${world.self}`, blocked).catch(() =>
    showNotice('The browser cannot store your blocked authors.'),
  );
  render();
  onChange();
}

function render(): void {
  element('blocked').hidden = blocked.size === 0;
  const items = [...blocked].map(([author, name]) =>
    h(
      'li',
      {},
      `The author of “${name}” `,
      button('Unblock', () => blocked.delete(author) && save()),
    ),
  );
  element('blocked')
    .querySelector('ul')!
    .replaceChildren(...items);
}
