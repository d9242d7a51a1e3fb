import { showAll } from './actions';
import { isBlocked } from './blocking';
import { element, isTyping, labelOf } from './dom';
import { showHiddenCount } from './mods';
import { afterPress } from './press';
import { request, kinds, onAsset } from './session';
import { AssetStatus } from './sharing_generated';

const SHOWN_MAX = 60;
/** Browsing also queries the server. */
const REFRESH_MS = 5_000;
const library = element('library');

export function initLibrary(): void {
  element('kind').append(new Option('All kinds', ''), ...kinds.map(({ name }) => new Option(labelOf(name), name)));
  for (const type of ['input', 'submit'])
    element('browse').addEventListener(type, (event) => {
      event.preventDefault();
      showLibrary();
    });
  let timer = 0;
  onAsset(({ id, status }) => {
    const isShown = library.querySelector(`[data-asset="${id}"]`);
    if (status !== (isShown ? AssetStatus.Removed : AssetStatus.Accepted)) return;
    clearTimeout(timer);
    timer = window.setTimeout(refresh);
  });
  setInterval(refresh, REFRESH_MS);
  showLibrary();
}

export function showLibrary(rebuild = false): void {
  const value = (id: string) => element<HTMLInputElement>(id).value.trim();
  const { assets, total } = request('Browse', value('search'), value('kind'), Number(value('order')), SHOWN_MAX);
  const shown = assets.filter((asset) => !isBlocked(asset));
  if (rebuild) library.replaceChildren();
  showAll(library, shown);
  element('total').textContent = total > shown.length ? `${shown.length} of ${total}` : String(total || '');
  element('empty').hidden = total > 0;
  showHiddenCount();
}

function refresh(): void {
  if (!afterPress('library', refresh) && !isTyping(library)) showLibrary();
}
