// A click is lost if its button is replaced or moved between press and release. So updates wait for the release.

/** A release can get lost, for instance to a context menu. */
const PRESS_MS_MAX = 10_000;

let waiting: Map<string, () => void> | null = null;
let timer = 0;

/** While a button is pressed, defers the newest work of each key, and returns true. */
export function afterPress(key: string, work: () => void): boolean {
  waiting?.set(key, work);
  return waiting !== null;
}

function releaseIn(ms: number): void {
  clearTimeout(timer);
  timer = window.setTimeout(() => {
    const due = waiting;
    waiting = null;
    due?.forEach((work) => work());
  }, ms);
}

addEventListener('pointerdown', ({ target, button }) => {
  if (button !== 0 || !(target instanceof Element) || !target.closest('button')) return;
  waiting ??= new Map();
  releaseIn(PRESS_MS_MAX);
});
// The click follows the release.
for (const type of ['pointerup', 'pointercancel']) addEventListener(type, () => releaseIn(0));
