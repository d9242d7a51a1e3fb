/** In `localStorage`. `npm/index.js` has a copy of this file. */
const KEY = 'egregore.strangers';

/** Each bundle has its own copy of this file, and storage may be blocked, so the choice is global. */
const page = globalThis as { egregoreStrangers?: boolean };

/** Whether the player has agreed to link with strangers, after setting and remembering that if it is given. */
export function linkWithStrangers(isAgreed?: boolean): boolean {
  try {
    if (isAgreed !== undefined) window.localStorage.setItem(KEY, `${(page.egregoreStrangers = isAgreed)}`);
    return (page.egregoreStrangers ??= window.localStorage.getItem(KEY) === 'true');
  } catch {
    return (page.egregoreStrangers = isAgreed ?? false);
  }
}

// Another tab may have changed it.
globalThis.addEventListener?.('storage', () => delete page.egregoreStrangers);
