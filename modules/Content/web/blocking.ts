import { button, element, h, showNotice } from './dom';
import { world } from './session';
import { readStored, writeStored } from './storage';
import type { AssetInfo } from './wire';

/** For each blocked author, the name of one of their assets. The list stays in this browser. */
let blocked = new Map<string, string>();
let onChange: () => void;

export async function initBlocking(changed: () => void): Promise<void> {
  onChange = changed;
  const stored = await readStored(`blocked/${world.self}`).catch(() => null);
  if (stored instanceof Map) blocked = stored;
  render();
}

export function isBlocked({ author }: AssetInfo): boolean {
  return blocked.has(author);
}

export function block(author: string, assetName: string): void {
  blocked.set(author, assetName);
  save();
  element<HTMLDetailsElement>('blocked').open = true;
  element('blocked').querySelector('summary')!.focus();
}

function save(): void {
  writeStored(`blocked/${world.self}`, blocked).catch(() =>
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
