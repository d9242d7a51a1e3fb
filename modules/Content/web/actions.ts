import { send } from '@web/src/interop/http';
import { block } from './blocking';
import { createCard, nameOf, statusOf } from './card';
import { button, h, isTyping, link, reconcile, setStatus } from './dom';
import { editAsset } from './editor/editor';
import { applyValidators, install } from './mods';
import { showPreferences } from './preferences';
import { play } from './publish';
import { request, kindOf, world } from './session';
import { AssetStatus } from './sharing_generated';
import type { AssetInfo } from './wire';

const REASON_MAX = 300;
/** The server's language model. */
const LLM_TEXT_URL = 'api/prose';
const LLM_TEXT_MS_MAX = 120_000;
let hasLlmText = false;
const shown = new WeakMap<Element, AssetInfo>();

export async function detectLlmText(): Promise<void> {
  hasLlmText = await send(LLM_TEXT_URL)
    .then(async (answer) => (await answer.text()) === 'true')
    .catch(() => false);
}

/** A card with buttons, which follows its asset's state. */
export function show(asset: AssetInfo): HTMLElement {
  const card = createCard(asset);
  card.dataset['asset'] = asset.id;
  fill(card, asset);
  void applyValidators(card, asset);
  return card;
}

export function assetsIn(list: HTMLElement): AssetInfo[] {
  return [...list.children].flatMap((card) => shown.get(card) ?? []);
}

/** Shows assets in a list, and reuses the cards that it has. */
export function showAll(list: HTMLElement, assets: AssetInfo[]): void {
  assets.forEach(updateCards);
  reconcile(
    list,
    assets.map((asset) => list.querySelector(`[data-asset="${asset.id}"]`) ?? show(asset)),
  );
}

export function updateCards(asset: AssetInfo): void {
  const state = (one: AssetInfo) => `${statusOf(one)} ${one.ownStars} ${one.isPending}`;
  for (const card of document.querySelectorAll<HTMLElement>(`[data-asset="${asset.id}"]`))
    if (!isTyping(card) && state(shown.get(card)!) !== state(asset)) fill(card, asset);
}

function fill(card: HTMLElement, asset: AssetInfo): void {
  shown.set(card, asset);
  card.querySelector<HTMLElement>('.state')!.dataset['status'] = String(asset.status);
  setStatus(card, statusOf(asset));
  const actions = card.querySelector('.actions')!;
  const focus = [...actions.querySelectorAll('button')].indexOf(document.activeElement as HTMLButtonElement);
  // A refused asset can be changed, or shared again when more players answer.
  if (asset.status === AssetStatus.Draft || asset.status === AssetStatus.Refused)
    actions.replaceChildren(...draftActions(card, asset), ...uses(card, asset), stars(asset));
  else if (asset.status === AssetStatus.Accepted)
    actions.replaceChildren(
      stars(asset),
      ...uses(card, asset),
      button('Remix', () => editAsset(asset, card, true)),
      links(card, asset),
    );
  else actions.replaceChildren();
  actions.querySelectorAll('button')[focus]?.focus();
}

function draftActions(card: HTMLElement, asset: AssetInfo): HTMLElement[] {
  return [
    button('Share', () => {
      const { text } = request('Share', asset.bytes);
      if (text) setStatus(card, text);
    }),
    ...(hasLlmText && kindOf(asset.kind)?.themes.length
      ? [button('Rewrite the text', () => void rewrite(card, asset))]
      : []),
    button('Edit', () => editAsset(asset, card, false)),
  ];
}

function uses(card: HTMLElement, asset: AssetInfo): HTMLElement[] {
  const action = (text: string, run: () => Promise<unknown>, done: string) =>
    button(text, () =>
      run().then(
        () => setStatus(card, done),
        (error: Error) => setStatus(card, error.message),
      ),
    );
  if (asset.kind === 'mod') return [action('Install', () => install(asset), 'Installed.')];
  // Games opt in with this reducer (docs/guides/content.md).
  const putThing = world.reducers['putThing'];
  const place = () => putThing!(asset.bytes);
  return [
    ...(kindOf(asset.kind)?.playUrl ? [button('Play', () => play(asset, card))] : []),
    ...(putThing
      ? [action('Put it into the world', place, 'It is in the world, where you stand. Play to see it.')]
      : []),
  ];
}

function links(card: HTMLElement, asset: AssetInfo): HTMLElement {
  const copy = link(`Copy id ${asset.id.slice(0, 8)}`, () => {
    // Where the clipboard is unavailable, the player copies it from the card.
    setStatus(card, asset.id);
    navigator.clipboard?.writeText(asset.id).then(
      () => setStatus(card, `Copied: ${asset.id}`),
      () => {},
    );
  });
  const send = (reason: string) => request('AssetReport', asset.idBytes, reason).text || 'Sent to the server.';
  return h(
    'div',
    { className: 'links' },
    copy,
    objector(card, asset, 'Object', 'What is wrong with it?'),
    asset.author !== world.self &&
      link('Report', () => promptForReason(card, 'Why are you reporting it?', 'Send the report', send)),
    asset.author !== world.self && link('Block author', () => block(asset.author, nameOf(asset))),
  );
}

export function objector(card: HTMLElement, asset: AssetInfo, text: string, question: string): HTMLElement {
  const send = (reason: string) => request('Appeal', asset.idBytes, reason).text || 'The vote is open.';
  return link(text, () => promptForReason(card, question, 'Start a vote', send));
}

function promptForReason(card: HTMLElement, question: string, submit: string, send: (reason: string) => string): void {
  const actions = card.querySelector('.actions')!;
  const before = [...actions.children];
  const close = () => {
    actions.replaceChildren(...before);
    actions.querySelector('button')?.focus();
  };
  const input = h('input', { placeholder: question, maxLength: REASON_MAX, ariaLabel: question });
  const done = button(submit, () => {
    close();
    setStatus(card, send(input.value));
  });
  input.onkeydown = (event) => {
    if (event.key === 'Enter') done.click();
    else if (event.key === 'Escape') close();
    else return;
    event.preventDefault();
  };
  actions.replaceChildren(input, done, button('Cancel', close));
  input.focus();
}

/** Has the server's language model rewrite a draft's name and story. */
async function rewrite(card: HTMLElement, { bytes }: AssetInfo): Promise<void> {
  setStatus(card, 'Rewriting…');
  try {
    const headers = { 'content-type': 'application/octet-stream' };
    const response = await send(LLM_TEXT_URL, { method: 'POST', headers, body: bytes, timeoutMs: LLM_TEXT_MS_MAX });
    const draft = response.status === 200 && request('Open', new Uint8Array(await response.arrayBuffer())).assets[0];
    if (draft) card.replaceWith(show(draft));
    else setStatus(card, response.status === 429 ? 'Too many requests. Wait a minute.' : 'That failed. Try again.');
  } catch {
    setStatus(card, 'The server does not answer. Try again.');
  }
}

function stars(asset: AssetInfo): HTMLElement {
  const rate = (count: number) => {
    const isDraft = asset.status !== AssetStatus.Accepted;
    // The module can rate only the drafts that it has seen lately, and it sends no event for them.
    if (isDraft) request('Open', asset.bytes);
    request('AssetRating', asset.idBytes, count);
    if (isDraft) updateCards({ ...asset, ownStars: count });
    showPreferences();
  };
  const buttons = [1, 2, 3, 4, 5].map((count) =>
    button('★', () => rate(count), {
      ariaLabel: `${count} ${count === 1 ? 'star' : 'stars'}`,
      ariaPressed: String(count <= asset.ownStars),
    }),
  );
  return h('div', { className: 'stars', role: 'group', ariaLabel: 'Your stars' }, ...buttons);
}
