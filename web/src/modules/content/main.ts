import './studio.css';
import { ByteBuffer } from 'flatbuffers';
import type { Module, World } from '../../client/main';
import { Creation } from './content_generated';
import { draw } from './draw';
import { beginMeeting } from './meet';
import { keepPage } from './offline';
import { OwnKernels } from './own';
import { afterPress } from './press';
import {
  adopt,
  appeal,
  appeals,
  browse,
  decide,
  KINDS,
  make,
  profile,
  readAnswer,
  rename,
  review,
  share,
  type Reply,
  type Thing,
} from './wire';

/** `Standing` in sharing.fbs. */
const [DRAFT, VOTING, ACCEPTED, REFUSED, TAKEN_OUT] = [0, 1, 2, 3, 4];
/** `ContentGenerator.Themes`. */
const THEMES = ['forest', 'ruins', 'sea', 'desert', 'mountains', 'city'];
const SHOWN = 60;
const STORY_MAX = 1200;
const NAME_MAX = 80;
const OBJECTION_MAX = 300;

declare global {
  interface Window {
    /** For tests: players with a direct link. */
    workshop?: { direct(): number };
  }
}

const status = element('status');
const drafts = element('drafts');
const library = element('library');
const asks = element('asks');
/** The server's language model. */
const PROSE = 'api/prose';
let canTell = false;
const own = new OwnKernels();
let kept: Promise<void> | undefined;
let content: Module;
/** Puts a thing into the world, in games that have a reducer for it (docs/guides/content.md). */
let putThing: ((creation: Uint8Array) => Promise<unknown>) | undefined;

void begin();

function makerName(): string {
  try {
    return localStorage.getItem('egregore.name') ?? 'Maker';
  } catch {
    // The browser blocks storage.
    return 'Maker';
  }
}

async function begin(): Promise<void> {
  try {
    const client = new URL('egregore.js', location.href).href;
    const { join } = (await import(/* @vite-ignore */ client)) as { join: (options: object) => Promise<World> };
    const world = await join({
      name: makerName(),
      early: true,
      onStatus: showStatus,
    });
    if (!world.modules.includes('content')) {
      say('This game has no workshop.', 'lost');
      return;
    }
    content = await world.module('content').load();
    putThing = world.reducers['putThing'];
    beginMeeting(world, element('meet'));
    if (!location.search.includes('identity=') && /^tab:(?!1$)/.test(tabName()))
      showNotice('This tab is another player than the first tab of this browser, with a library and taste of its own.');
    world.onNotice(showNotice);
    window.workshop = { direct: () => world.figures().direct };
  } catch (error) {
    say(error instanceof Error ? error.message : String(error), 'lost');
    return;
  }
  // Only where the server has a language model.
  void fetch(PROSE).then(
    ({ status }) => (canTell = status === 204),
    () => {},
  );
  content.onEvent((news) => {
    const { things, text } = readAnswer(news);
    things.forEach(take);
    if (text) showNotice(text);
  });
  element('kinds').append(...KINDS.map(choice));
  element('theme').append(new Option('Any', ''), ...THEMES.map((theme) => new Option(capital(theme), theme)));
  element('kind').append(new Option('All kinds', '0'), ...KINDS.map((kind, i) => new Option(kind, String(i + 1))));
  const level = element<HTMLInputElement>('level');
  level.addEventListener('input', () => (element('make').querySelector('output')!.value = level.value));
  element('make').addEventListener('submit', (event) => {
    event.preventDefault();
    const kind = Number(element('kinds').querySelector<HTMLInputElement>(':checked')!.value);
    const theme = element<HTMLSelectElement>('theme').value;
    const { things, generatorInput } = asked(make({ kind, theme, level: Number(level.value), count: 4 }));
    drafts.replaceChildren(...things.map((thing) => show(thing)));
    void makeOwn(generatorInput);
  });
  beginTaste();
  await beginOwn();
  for (const type of ['input', 'submit'])
    element('browse').addEventListener(type, (event) => {
      event.preventDefault();
      showLibrary();
    });
  document.querySelector('main')!.hidden = false;
  showLibrary();
  showAppeals();
}

/** The player's taste is theirs: they can take it along, or have it forgotten. */
function beginTaste(): void {
  const file = element<HTMLInputElement>('taste-file');
  element('taste-save').addEventListener('click', () => {
    const link = document.createElement('a');
    const bytes = new Blob([asked(profile()).profile as Uint8Array<ArrayBuffer>]);
    Object.assign(link, { href: URL.createObjectURL(bytes), download: 'taste.bin' });
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
  });
  // What was kept comes a moment after the page.
  element('taste').addEventListener('toggle', () => showTaste(asked(profile())));
  element('taste-add').addEventListener('click', () => file.click());
  file.addEventListener('change', async () => {
    const [chosen] = file.files ?? [];
    if (chosen) showTaste(asked(profile(new Uint8Array(await chosen.arrayBuffer()))));
    file.value = '';
  });
  element('taste-erase').addEventListener('click', () => showTaste(asked(profile(undefined, true))));
  showTaste(asked(profile()));
}

/** What the player has added themselves: it runs on this machine alone. */
async function beginOwn(): Promise<void> {
  const file = element<HTMLInputElement>('own-file');
  let isRule = false;
  for (const [id, adds] of [
    ['own-generator', false],
    ['own-rule', true],
  ] as const)
    element(id).addEventListener('click', () => {
      isRule = adds;
      file.click();
    });
  file.addEventListener('change', async () => {
    const [chosen] = file.files ?? [];
    file.value = '';
    if (!chosen) return;
    const name = chosen.name.replace(/(\.metered)?\.wasm$/, '');
    const adding = own.add(name, isRule, new Uint8Array(await chosen.arrayBuffer()));
    element('own-text').textContent = await adding.then(
      () => (isRule ? 'It judges what you see from now on.' : 'Make something: its things come after the others.'),
      (error: Error) => error.message,
    );
    showOwn();
  });
  await own.restore();
  showOwn();
}

function showOwn(): void {
  element('own-list').replaceChildren(
    ...own.all.map(({ name, isRule }) => {
      const item = document.createElement('li');
      const remove = button('Remove', () => void own.remove(name).then(showOwn));
      item.append(`${name} (${isRule ? 'a rule' : 'a generator'}) `, remove);
      return item;
    }),
  );
  showLibrary();
}

/** One thing of each own generator that makes such things. */
async function makeOwn(input: Uint8Array): Promise<void> {
  const shown = drafts.firstElementChild;
  for (const generator of own.all.filter(({ isRule }) => !isRule)) {
    const made = await own.run(generator, input).catch((error: Error) => error.message);
    // Something else was made meanwhile.
    if (drafts.firstElementChild !== shown) return;
    if (typeof made !== 'string' && made.length === 0) continue;
    const { things, text } = typeof made === 'string' ? { things: [], text: made } : asked(adopt(input, made));
    drafts.append(...things.map((thing) => show(thing)));
    element('own-text').textContent = text && `“${generator.name}”: ${text}`;
  }
}

/** Hides what one of the player's own rules refuses. A rule that fails hides nothing. */
async function judge(card: HTMLElement, thing: Thing): Promise<void> {
  for (const rule of own.all.filter(({ isRule }) => isRule)) {
    const verdict = await own.run(rule, thing.creation).catch((error: Error) => {
      element('own-text').textContent = error.message;
      return null;
    });
    if (!verdict?.length) continue;
    card.hidden = true;
    const count = library.querySelectorAll(':scope > [hidden]').length;
    element('hidden').hidden = count === 0;
    element('hidden').textContent = `Your own rules hide ${count === 1 ? 'one thing' : `${count} things`}.`;
    return;
  }
}

function showTaste({ wishes, text }: Reply): void {
  element('taste-text').textContent =
    text ||
    (wishes.length
      ? `You seem to like ${wishes.slice(0, 6).map(plain).join(', ')}.`
      : 'Rate what others have made, and what you make comes closer to your taste.');
}

function showStatus({ status: now, text }: { status: string; text: string }): void {
  if (now === 'live') {
    say('The others see what you share.', 'live');
    // A new version of the server loads this page anew, so this is the one that it has now.
    kept ??= keepPage().catch((error: Error) => {
      // That the disk is full may be said already, by what matters more.
      if (element('notice').hidden)
        showNotice(`This page cannot be kept for times without a server (${error.message}).`);
    });
  } else say(now === 'refused' ? text : `${text} You can go on: players judge and share without the server.`, 'lost');
}

/** Something that was lost, or is not kept. */
function tabName(): string {
  try {
    return sessionStorage.getItem('egregore.identity') ?? '';
  } catch {
    return '';
  }
}

function showNotice(text: string): void {
  element('notice').hidden = false;
  element('notice').textContent = text;
}

function say(text: string, state: string): void {
  status.textContent = text;
  document.documentElement.dataset['state'] = state;
}

function asked(question: Uint8Array): Reply {
  return readAnswer(content.request(question));
}

function choice(kind: string, index: number): HTMLElement {
  const label = document.createElement('label');
  const input = document.createElement('input');
  Object.assign(input, { type: 'radio', name: 'make', value: String(index + 1), checked: index === 0 });
  label.append(input, kind);
  return label;
}

function showLibrary(): void {
  const { things, total } = asked(
    browse(
      element<HTMLInputElement>('search').value.trim(),
      Number(element<HTMLSelectElement>('kind').value),
      Number(element<HTMLSelectElement>('order').value),
      SHOWN,
    ),
  );
  library.replaceChildren(...things.map((thing) => show(thing)));
  element('total').textContent = total > things.length ? `${things.length} of ${total}` : total ? String(total) : '';
  element('empty').hidden = total > 0;
  element('hidden').hidden = true;
}

/** Things that people have to judge: machines cannot tell what is ugly, stolen or hurtful. */
function showAppeals(): void {
  const { things } = asked(appeals());
  asks.parentElement!.hidden = things.length === 0;
  asks.replaceChildren(
    ...things.map((thing) => {
      const card = picture(thing);
      describe(card, thing);
      const part = (selector: string) => card.querySelector<HTMLElement>(selector)!;
      const actions = part('.actions');
      if (thing.isAsked) {
        const isOut = thing.standing === TAKEN_OUT;
        part('.state').textContent = isOut
          ? `It was taken out. Its maker says: “${thing.objection}”`
          : `A player says: “${thing.objection}”`;
        const answer = (text: string, yes: boolean) =>
          button(text, () => {
            tell(card, asked(decide(thing.idBytes, yes)).text);
            showAppeals();
          });
        actions.append(
          answer(isOut ? 'Leave it out' : 'Keep it', false),
          answer(isOut ? 'Put it back' : 'Take it out', true),
        );
      } else {
        part('.state').textContent = `Players took out what you made: “${thing.objection}”`;
        actions.append(objector(card, thing, 'Ask to have it back', 'Why should it come back?'));
      }
      return card;
    }),
  );
}

/** A button that asks for a reason first. */
function objector(card: HTMLElement, thing: Thing, text: string, question: string): HTMLButtonElement {
  return button(text, () => {
    const input = document.createElement('input');
    Object.assign(input, { placeholder: question, maxLength: OBJECTION_MAX, ariaLabel: question });
    const done = button('Ask the others', () => {
      tell(card, asked(appeal(thing.idBytes, input.value)).text || 'The others are asked.');
    });
    input.addEventListener('keydown', (event) => {
      if (event.key === 'Enter') done.click();
      else if (event.key === 'Escape') fill(card, thing);
    });
    card.querySelector('.actions')!.replaceChildren(input, done);
    input.focus();
  });
}

/** Something has changed: its card, and the library, if it is new there or taken out. */
function take(thing: Thing): void {
  if (afterPress(thing.id, () => take(thing))) return;
  const cards = [...document.querySelectorAll<HTMLElement>(`[data-thing="${thing.id}"]`)];
  for (const card of cards) if (!isTyping(card)) fill(card, thing);
  const isThere = cards.some((card) => library.contains(card));
  if (thing.standing === (isThere ? TAKEN_OUT : ACCEPTED) && !isTyping(library)) showLibrary();
  const isForPlayer = thing.objection || thing.standing === TAKEN_OUT || !asks.parentElement!.hidden;
  if (isForPlayer && !isTyping(asks)) showAppeals();
}

/** What somebody writes there is not to be lost to news. */
function isTyping(within: HTMLElement): boolean {
  return document.activeElement instanceof HTMLInputElement && within.contains(document.activeElement);
}

function show(thing: Thing): HTMLElement {
  const card = picture(thing);
  card.dataset['thing'] = thing.id;
  fill(card, thing);
  void judge(card, thing);
  return card;
}

function picture(thing: Thing): HTMLElement {
  const card = element<HTMLTemplateElement>('thing').content.firstElementChild!.cloneNode(true) as HTMLElement;
  if (thing.texts.length > 0 || thing.tags.length > 0)
    draw(card.querySelector('canvas')!, thing.idBytes, Creation.getRootAsCreation(new ByteBuffer(thing.creation)));
  return card;
}

/** People write it: text only, never markup. */
function describe(card: HTMLElement, thing: Thing): void {
  const part = (selector: string) => card.querySelector<HTMLElement>(selector)!;
  const [name = '', story = '', ...more] = thing.texts;
  part('h3').textContent = name || (thing.tags.includes('kind:map') ? 'A map' : 'Something');
  part('.tags').textContent = thing.tags.map(plain).join(' · ');
  part('.story').textContent = story;
  part('details').hidden = more.length === 0;
  part('details div').replaceChildren(...more.map((text) => paragraph(text)));
}

function fill(card: HTMLElement, thing: Thing): void {
  describe(card, thing);
  const part = (selector: string) => card.querySelector<HTMLElement>(selector)!;
  const state = part('.state');
  state.dataset['standing'] = String(thing.standing);
  state.textContent = standing(thing);
  const actions = part('.actions');
  // Keyboard focus stays on these elements.
  const focus = [...actions.querySelectorAll('button')].indexOf(document.activeElement as HTMLButtonElement);
  // A refused thing can be changed, or shared again when more players answer.
  const isDraft = thing.standing === DRAFT || thing.standing === REFUSED;
  actions.replaceChildren(...(isDraft ? draftActions(card, thing) : []));
  if (thing.standing === ACCEPTED)
    actions.append(stars(thing), objector(card, thing, 'Object', 'What is wrong with it?'));
  if (putThing && (isDraft || thing.standing === ACCEPTED))
    actions.append(
      button('Put it into the world', () => {
        putThing!(thing.creation).then(
          () => tell(card, 'It is in the world, where you stand. Play to see it.'),
          (error: Error) => tell(card, error.message),
        );
      }),
    );
  actions.querySelectorAll('button')[focus]?.focus();
}

function standing({
  standing: now,
  yes,
  no,
  weight,
  reasons,
  stars: mean,
  reviews,
  expected,
  objection,
}: Thing): string {
  if (now === DRAFT) return '';
  if (now === VOTING) return `The others judge it: ${yes} of ${weight} votes say yes${no ? `, ${no} no` : ''}.`;
  if (now === ACCEPTED) {
    const liked = reviews
      ? `${mean.toFixed(1)} of 5 stars by ${reviews} ${reviews === 1 ? 'player' : 'players'}.`
      : `Let in: ${yes} of ${weight} votes said yes.`;
    if (objection) return `Players are asked whether it stays: “${objection}”`;
    return expected >= 3.5 ? `${liked} You may like it.` : liked;
  }
  if (now === TAKEN_OUT) return `Players took it out: “${objection}”`;
  return reasons.length ? `Refused: ${reasons.join(' ')}` : 'Refused: too few of the others answered.';
}

function draftActions(card: HTMLElement, thing: Thing): HTMLElement[] {
  return [
    button('Share', () => tell(card, asked(share(thing.creation)).text)),
    ...(canTell ? [button('Better words', () => void retell(card, thing))] : []),
    // A map has no words.
    ...(thing.texts.length > 0 ? [button('Edit', () => edit(card, thing))] : []),
  ];
}

/** The name, and the story of all but dialogs. Enter in the name keeps both, and Escape keeps neither. */
function edit(card: HTMLElement, thing: Thing): void {
  const name = document.createElement('input');
  Object.assign(name, { value: thing.texts[0], maxLength: NAME_MAX, ariaLabel: 'Name', required: true });
  const story = document.createElement('textarea');
  story.hidden = thing.tags.includes('kind:dialog');
  Object.assign(story, { value: thing.texts[1] ?? '', maxLength: STORY_MAX, ariaLabel: 'Story', rows: 5 });
  const form = Object.assign(document.createElement('form'), { className: 'edit' });
  form.append(name, story, Object.assign(document.createElement('button'), { textContent: 'Done' }));
  const leave = (edited: Thing) => {
    const next = show(edited);
    card.replaceWith(next);
    next.querySelector('button')?.focus();
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const { things, text } = asked(rename(thing.creation, name.value, story.value.trim().replace(/\s+/g, ' ')));
    if (things[0]) leave(things[0]);
    else tell(card, text);
  });
  form.addEventListener('keydown', ({ key }) => key === 'Escape' && leave(thing));
  card.querySelector('.actions')!.replaceChildren(form);
  name.select();
}

/** The same thing in other words, by the server's language model. */
async function retell(card: HTMLElement, thing: Thing): Promise<void> {
  tell(card, 'The server thinks of better words…');
  const type = 'application/octet-stream';
  const body = thing.creation as Uint8Array<ArrayBuffer>;
  const response = await fetch(PROSE, { method: 'POST', headers: { 'content-type': type }, body }).catch(() => null);
  const told = response?.status === 200 && asked(rename(new Uint8Array(await response.arrayBuffer()), '')).things[0];
  if (told) card.replaceWith(show(told));
  else tell(card, response?.status === 429 ? 'Too many ask for words. Wait a minute.' : 'It found none. Try again.');
}

function tell(card: HTMLElement, text: string): void {
  if (text) card.querySelector('.state')!.textContent = text;
}

function stars(thing: Thing): HTMLElement {
  const group = document.createElement('div');
  group.className = 'stars';
  group.role = 'group';
  group.ariaLabel = 'Your stars';
  for (let count = 1; count <= 5; count++) {
    const star = button('★', () => {
      asked(review(thing.idBytes, count));
      showTaste(asked(profile()));
    });
    star.ariaLabel = `${count} ${count === 1 ? 'star' : 'stars'}`;
    star.ariaPressed = String(count <= thing.ownStars);
    group.append(star);
  }
  return group;
}

function button(text: string, press: () => void): HTMLButtonElement {
  const made = document.createElement('button');
  made.type = 'button';
  made.textContent = text;
  made.addEventListener('click', press);
  return made;
}

function paragraph(text: string): HTMLElement {
  const made = document.createElement('p');
  made.textContent = text;
  return made;
}

/** A tag as people say it. */
function plain(tag: string): string {
  return tag.slice(tag.indexOf(':') + 1);
}

function capital(text: string): string {
  return text[0]!.toUpperCase() + text.slice(1);
}

function element<T extends HTMLElement = HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}
