import { button, download, element, fileButton, plain } from './dom';
import { request } from './session';

/** Players can export, import and erase their preference profile. */
export function initPreferences(): void {
  element('preferences')
    .querySelector('.actions')!
    .append(
      button('Save to a file', () => download('preferences.bin', showPreferences())),
      fileButton('Add from a file', '', element('preferences-text'), (bytes) => showPreferences(bytes)),
      button('Erase', () => showPreferences(undefined, true)),
    );
  // The stored profile loads a moment after the page.
  element('preferences').addEventListener('toggle', () => showPreferences());
  showPreferences();
}

/** Optionally changes the profile, then shows and returns it. */
export function showPreferences(add = new Uint8Array(), erase = false): Uint8Array<ArrayBuffer> {
  const { likedTags, text, profile } = request('EditProfile', add, erase);
  element('preferences-text').textContent =
    text ||
    (likedTags.length
      ? `You seem to like ${likedTags.slice(0, 6).map(plain).join(', ')}.`
      : 'Rate five drafts or assets, and new drafts will follow your preferences.');
  return profile;
}
