import { button, download, element, fileButton, plain } from './dom';
import { request } from './session';
import type { Reply } from './wire';

const RATINGS_MIN = 5;
const TAGS_MAX = 6;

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
  const reply = request('EditProfile', add, erase);
  element('preferences-text').textContent = reply.text || describe(reply);
  return reply.profile;
}

function describe({ likedTags, dislikedTags, total }: Reply): string {
  if (total < RATINGS_MIN)
    return `Rate five drafts or assets, high or low, and new drafts will follow. You have rated ${total}.`;
  const sentence = (verb: string, tags: readonly string[]) =>
    tags.length ? `You seem to ${verb} ${tags.slice(0, TAGS_MAX).map(plain).join(', ')}.` : '';
  const opinions = `${sentence('like', likedTags)} ${sentence('dislike', dislikedTags)}`.trim();
  return opinions || `Your ${total} ratings show no clear preference yet.`;
}
