import { preview, statusOf } from '../card';
import { Asset } from '../content_generated';
import { button, element, labelOf, showNotice, setStatus } from '../dom';
import { leaves, withDefaults, writeFields, type Fields } from '../fields';
import { play } from '../publish';
import { request, fieldsOf, kindOf, onAsset, world } from '../session';
import { readStored, writeStored } from '../storage';
import type { AssetInfo, Kind } from '../wire';
import type { Host } from './binding';
import { focusField, showBudgets, showProblems } from './feedback';
import { recordFields } from './form';
import { History } from './history';

interface Draft {
  kind: string;
  theme: string;
  level: number;
  seed: bigint;
  original: Uint8Array;
  fields: Fields;
}

const section = element('editor');
/** It spans drafts, so undo also brings back a draft that another has replaced. */
const history = new History<Draft>();
const undo = button('Undo', () => moveInHistory(-1));
const redo = button('Redo', () => moveInHistory(1));
const playButton = button(
  'Play',
  ifValid((asset) => void play(asset, section)),
);
let draft: Draft;
let host: Host;
/** The card that the draft came from. */
let source: HTMLElement | undefined;
/** The draft as an asset, while it has no problems. */
export let validDraft: AssetInfo | undefined;

/** Restores the stored draft. `show` makes the card for a finished one. */
export async function initEditor(show: (asset: AssetInfo) => HTMLElement): Promise<void> {
  const shareDraft = ({ bytes }: AssetInfo) => {
    const { text } = request('Share', bytes);
    if (text) setStatus(section, text);
  };
  section.querySelector('.actions')!.append(
    undo,
    redo,
    button('Share', ifValid(shareDraft)),
    button(
      'Done',
      ifValid((asset) => finish(show(asset))),
    ),
    button('Close', close),
  );
  section.onkeydown = onKey;
  element('resume').onclick = () => {
    setOpen(true);
    focusField('');
  };
  onAsset((asset) => asset.id === validDraft?.id && setStatus(section, statusOf(asset)));
  const stored = (await readStored(`draft/${world.self}`).catch(() => null)) as {
    draft?: Draft;
    isOpen: boolean;
  } | null;
  if (stored?.draft && kindOf(stored.draft.kind)) start(stored.draft, stored.isOpen);
}

export function editNew({ name, themes }: Kind, theme: string, level: number): void {
  start({
    kind: name,
    theme: theme || (themes[0] ?? ''),
    level: themes.length ? level : 1,
    seed: 0n,
    original: new Uint8Array(),
    fields: {},
  });
}

export function editAsset(asset: AssetInfo, card: HTMLElement, isRemix: boolean): void {
  const fields = fieldsOf(asset);
  if (!fields) return setStatus(card, 'This version of the game cannot open it.');
  const { theme, level, seed, original } = Asset.read(asset.bytes);
  start({ kind: asset.kind, theme, level, seed, original: isRemix ? asset.idBytes : original, fields });
  if (!isRemix) source = card;
}

function start(next: Draft, isOpen = true): void {
  draft = { ...next, fields: withDefaults(kindOf(next.kind)!.form, next.fields) as Fields };
  source = undefined;
  history.push(draft);
  setOpen(isOpen);
  render('');
}

function render(focus?: string): void {
  const { form, playUrl, themes } = kindOf(draft.kind)!;
  host = {
    form,
    draft,
    commit,
    render,
    onValidated: [],
    reveal: new Map(),
    views: host?.form === form ? host.views : new Map(),
  };
  element('editor-title').textContent =
    `${labelOf(draft.kind)} ${draft.original.length ? 'remix' : 'draft'}` +
    (themes.length ? ` (${draft.theme}, level ${draft.level})` : '');
  element('editor-fields').replaceChildren(recordFields(host, form, draft.fields));
  element('editor-preview').replaceChildren();
  if (playUrl) redo.after(playButton);
  else playButton.remove();
  validate();
  if (focus !== undefined) focusField(focus);
}

function commit(group?: string): void {
  history.push(draft, group);
  store();
  validate();
}

function validate(): void {
  const { kind, theme, level, seed, original } = draft;
  const fields = writeFields(host.form, draft.fields);
  const { assets, problems, budgets, text } = request('Edit', kind, fields, theme, level, seed, original);
  if (text && problems.length === 0) problems.push({ message: text, path: '' });
  validDraft = problems.length === 0 ? assets[0] : undefined;
  showProblems(host, problems);
  showBudgets(budgets);
  setStatus(section, validDraft ? 'No problems.' : '');
  if (validDraft) element('editor-preview').replaceChildren(preview(validDraft, leaves(host.form, draft.fields)));
  undo.ariaDisabled = String(!history.canMove(-1));
  redo.ariaDisabled = String(!history.canMove(1));
}

function moveInHistory(step: -1 | 1): void {
  const state = history.move(step);
  if (!state) return;
  draft = state;
  store();
  render(document.activeElement?.closest<HTMLElement>('[data-path]')?.dataset['path']);
}

/** While the draft has problems, the action leads to the first one instead. */
function ifValid(action: (asset: AssetInfo) => void): () => void {
  return () => (validDraft ? action(validDraft) : element('problems').querySelector('button')?.click());
}

function finish(card: HTMLElement): void {
  if (source?.isConnected) source.replaceWith(card);
  else element('drafts').prepend(card);
  source = card;
  close();
}

function close(): void {
  setOpen(false);
  ((source?.isConnected && source.querySelector<HTMLElement>('.actions button')) || element('resume')).focus();
}

function setOpen(isOpen: boolean): void {
  section.hidden = !isOpen;
  element('resume').hidden = isOpen;
  store();
}

function store(): void {
  writeStored(`draft/${world.self}`, { draft, isOpen: !section.hidden }).catch(() =>
    showNotice('The browser cannot store your draft. Share or export it before you leave.'),
  );
}

function onKey(event: KeyboardEvent): void {
  const shortcut = event.ctrlKey || event.metaKey ? event.key.toLowerCase() : '';
  if (event.key === 'Escape') close();
  else if (shortcut === 'z' || shortcut === 'y') moveInHistory(shortcut === 'y' || event.shiftKey ? 1 : -1);
  else return;
  event.preventDefault();
}
