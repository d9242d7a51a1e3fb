import { send } from '../../edge/http';
import { block } from './blocking';
import { createCard, nameOf } from './card';
import { button, h, isTyping, link, reconcile, tell } from './dom';
import { editAsset } from './editor/editor';
import { applyRules, install } from './mods';
import { play } from './publish';
import { ask, kindOf, world } from './session';
import { Standing } from './sharing_generated';
import { standing } from './standing';
import { showTaste } from './taste';
import { appeal, open, profile, report, review, share, type Thing } from './wire';

const REASON_MAX = 300;
/** The server's language model. */
const PROSE = 'api/prose';
const PROSE_MS_MAX = 120_000;
let hasProse = false;
const shown = new WeakMap<Element, Thing>();

export async function findProse(): Promise<void> {
  hasProse = await send(PROSE)
    .then(async (answer) => (await answer.text()) === 'true')
    .catch(() => false);
}

/** A card with buttons, which follows its asset's state. */
export function show(thing: Thing): HTMLElement {
  const card = createCard(thing);
  card.dataset['thing'] = thing.id;
  fill(card, thing);
  void applyRules(card, thing);
  return card;
}

export function assetsIn(list: HTMLElement): Thing[] {
  return [...list.children].flatMap((card) => shown.get(card) ?? []);
}

/** Shows assets in a list, and reuses the cards that it has. */
export function showAll(list: HTMLElement, things: Thing[]): void {
  things.forEach(updateCards);
  reconcile(
    list,
    things.map((thing) => list.querySelector(`[data-thing="${thing.id}"]`) ?? show(thing)),
  );
}

export function updateCards(thing: Thing): void {
  const state = (one: Thing) => `${standing(one)} ${one.ownStars} ${one.isPending}`;
  for (const card of document.querySelectorAll<HTMLElement>(`[data-thing="${thing.id}"]`))
    if (!isTyping(card) && state(shown.get(card)!) !== state(thing)) fill(card, thing);
}

function fill(card: HTMLElement, thing: Thing): void {
  shown.set(card, thing);
  card.querySelector<HTMLElement>('.state')!.dataset['standing'] = String(thing.standing);
  tell(card, standing(thing));
  const actions = card.querySelector('.actions')!;
  const focus = [...actions.querySelectorAll('button')].indexOf(document.activeElement as HTMLButtonElement);
  // A refused asset can be changed, or shared again when more players answer.
  if (thing.standing === Standing.Draft || thing.standing === Standing.Refused)
    actions.replaceChildren(...draftActions(card, thing), ...uses(card, thing), stars(thing));
  else if (thing.standing === Standing.Accepted)
    actions.replaceChildren(
      stars(thing),
      ...uses(card, thing),
      button('Remix', () => editAsset(thing, card, true)),
      links(card, thing),
    );
  else actions.replaceChildren();
  actions.querySelectorAll('button')[focus]?.focus();
}

function draftActions(card: HTMLElement, thing: Thing): HTMLElement[] {
  return [
    button('Share', () => {
      const { text } = ask(share(thing.creation));
      if (text) tell(card, text);
    }),
    ...(hasProse && kindOf(thing.kind)?.themes.length ? [button('Better words', () => void retell(card, thing))] : []),
    button('Edit', () => editAsset(thing, card, false)),
  ];
}

function uses(card: HTMLElement, thing: Thing): HTMLElement[] {
  const action = (text: string, run: () => Promise<unknown>, done: string) =>
    button(text, () =>
      run().then(
        () => tell(card, done),
        (error: Error) => tell(card, error.message),
      ),
    );
  if (thing.kind === 'mod') return [action('Install', () => install(thing), 'Installed.')];
  // Games opt in with this reducer (docs/guides/content.md).
  const putThing = world.reducers['putThing'];
  return [
    ...(kindOf(thing.kind)?.playUrl ? [button('Play', () => play(thing, card))] : []),
    ...(putThing
      ? [
          action(
            'Put it into the world',
            () => putThing(thing.creation),
            'It is in the world, where you stand. Play to see it.',
          ),
        ]
      : []),
  ];
}

function links(card: HTMLElement, thing: Thing): HTMLElement {
  const copy = link(`Copy id ${thing.id.slice(0, 8)}`, () => {
    // Where the clipboard is unavailable, the player copies it from the card.
    tell(card, thing.id);
    navigator.clipboard?.writeText(thing.id).then(
      () => tell(card, `Copied: ${thing.id}`),
      () => {},
    );
  });
  const send = (reason: string) => ask(report(thing.idBytes, reason)).text || 'Sent to the server.';
  return h(
    'div',
    { className: 'links' },
    copy,
    objector(card, thing, 'Object', 'What is wrong with it?'),
    thing.author !== world.self &&
      link('Report', () => askReason(card, 'Why do you report it?', 'Send the report', send)),
    thing.author !== world.self && link('Block author', () => block(thing.author, nameOf(thing))),
  );
}

export function objector(card: HTMLElement, thing: Thing, text: string, question: string): HTMLElement {
  const send = (reason: string) => ask(appeal(thing.idBytes, reason)).text || 'The others are asked.';
  return link(text, () => askReason(card, question, 'Ask the others', send));
}

function askReason(card: HTMLElement, question: string, submit: string, send: (reason: string) => string): void {
  const actions = card.querySelector('.actions')!;
  const before = [...actions.children];
  const close = () => {
    actions.replaceChildren(...before);
    actions.querySelector('button')?.focus();
  };
  const input = h('input', { placeholder: question, maxLength: REASON_MAX, ariaLabel: question });
  const done = button(submit, () => {
    close();
    tell(card, send(input.value));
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

/** The same thing in other words, by the server's language model. */
async function retell(card: HTMLElement, thing: Thing): Promise<void> {
  tell(card, 'The server thinks of better words…');
  const type = 'application/octet-stream';
  const body = thing.creation as Uint8Array<ArrayBuffer>;
  try {
    const init = { method: 'POST', headers: { 'content-type': type }, body, timeoutMs: PROSE_MS_MAX };
    const response = await send(PROSE, init);
    const told = response.status === 200 && ask(open(new Uint8Array(await response.arrayBuffer()))).things[0];
    if (told) card.replaceWith(show(told));
    else tell(card, response.status === 429 ? 'Too many ask for words. Wait a minute.' : 'It found none. Try again.');
  } catch {
    tell(card, 'The server does not answer. Try again.');
  }
}

function stars(thing: Thing): HTMLElement {
  const group = document.createElement('div');
  group.className = 'stars';
  group.role = 'group';
  group.ariaLabel = 'Your stars';
  for (let count = 1; count <= 5; count++) {
    const star = button('★', () => {
      const isDraft = thing.standing !== Standing.Accepted;
      // The module can rate only the drafts that it has seen lately, and it sends no event for them.
      if (isDraft) ask(open(thing.creation));
      ask(review(thing.idBytes, count));
      if (isDraft) updateCards({ ...thing, ownStars: count });
      showTaste(ask(profile()));
    });
    star.ariaLabel = `${count} ${count === 1 ? 'star' : 'stars'}`;
    star.ariaPressed = String(count <= thing.ownStars);
    group.append(star);
  }
  return group;
}
