import { button, download, element, fileButton, plain } from './dom';
import { ask } from './session';
import { profile, type Reply } from './wire';

/** Players can export, import and erase their preference profile. */
export function beginTaste(): void {
  element('taste')
    .querySelector('.actions')!
    .append(
      button('Save to a file', () => download('taste.bin', ask(profile()).profile.slice())),
      fileButton('Add from a file', '', element('taste-text'), (bytes) => showTaste(ask(profile(bytes)))),
      button('Forget it', () => showTaste(ask(profile(undefined, true)))),
    );
  // The stored profile loads a moment after the page.
  element('taste').addEventListener('toggle', () => showTaste(ask(profile())));
  showTaste(ask(profile()));
}

export function showTaste({ wishes, text }: Reply): void {
  element('taste-text').textContent =
    text ||
    (wishes.length
      ? `You seem to like ${wishes.slice(0, 6).map(plain).join(', ')}.`
      : 'Rate five drafts or assets, and new drafts come closer to your taste.');
}
