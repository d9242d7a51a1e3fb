import { showAll } from './actions';
import { isBlocked } from './blocking';
import { element, isTyping, labelOf } from './dom';
import { showHiddenCount } from './mods';
import { afterPress } from './press';
import { ask, kinds, onAsset } from './session';
import { Standing } from './sharing_generated';
import { browse } from './wire';

const SHOWN_MAX = 60;
/** Browsing also queries the server. */
const REFRESH_MS = 5_000;
const library = element('library');

export function beginLibrary(): void {
  element('kind').append(new Option('All kinds', ''), ...kinds.map(({ name }) => new Option(labelOf(name), name)));
  for (const type of ['input', 'submit'])
    element('browse').addEventListener(type, (event) => {
      event.preventDefault();
      showLibrary();
    });
  let timer = 0;
  onAsset(({ id, standing }) => {
    const isShown = library.querySelector(`[data-thing="${id}"]`);
    if (standing !== (isShown ? Standing.TakenOut : Standing.Accepted)) return;
    clearTimeout(timer);
    timer = window.setTimeout(refresh);
  });
  setInterval(refresh, REFRESH_MS);
  showLibrary();
}

export function showLibrary(rebuild = false): void {
  const value = (id: string) => element<HTMLInputElement>(id).value.trim();
  const { things, total } = ask(browse(value('search'), value('kind'), Number(value('order')), SHOWN_MAX));
  const shown = things.filter((thing) => !isBlocked(thing));
  if (rebuild) library.replaceChildren();
  showAll(library, shown);
  element('total').textContent = total > shown.length ? `${shown.length} of ${total}` : String(total || '');
  element('empty').hidden = total > 0;
  showHiddenCount();
}

function refresh(): void {
  if (!afterPress('library', refresh) && !isTyping(library)) showLibrary();
}
