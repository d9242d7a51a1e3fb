import { assetsIn } from './actions';
import { isBlocked } from './blocking';
import { createCard, nameOf } from './card';
import { button, element, h, labelOf, reconcile, row, setStatus } from './dom';
import { validDraft } from './editor/editor';
import { afterPress } from './press';
import { request, kinds, world } from './session';
import { ContestPhase } from './sharing_generated';
import type { AssetInfo, Contest, Request } from './wire';

const POLL_MS = 1_000;
const PODIUM = 3;
const UINT_MAX = 2 ** 32 - 1;

export function initContests(): void {
  const value = (id: string) => element<HTMLInputElement>(`contest-${id}`).value;
  const seconds = (id: string) => Math.min(Math.round(Number(value(id)) * 60), UINT_MAX);
  element('contest-kind').append(...kinds.map(({ name }) => new Option(labelOf(name), name)));
  element('contest-form').onsubmit = (event) => {
    event.preventDefault();
    const details = element<HTMLDetailsElement>('contest-new');
    details.open = !send(
      details,
      'StartContest',
      value('theme').trim(),
      value('kind'),
      seconds('entry'),
      seconds('vote'),
    );
  };
  setInterval(refresh, POLL_MS);
  refresh();
}

function send(view: HTMLElement, ...args: Request): boolean {
  const { text } = request(...args);
  setStatus(view, text);
  refresh();
  return !text;
}

function refresh(): void {
  if (afterPress('contests', refresh)) return;
  const { contests, isEstablished, voterCount } = request('ListContests');
  element('voters').textContent = `Established players: ${voterCount}.`;
  element('newcomer').hidden = isEstablished;
  element('contest-new').hidden = !isEstablished;
  reconcile(
    element('contests'),
    contests.map((contest) => render(contest, isEstablished)),
  );
}

/** Rebuilds a contest's body only when that has changed, so that polling does not disturb the player. */
function render(contest: Contest, isEstablished: boolean): HTMLElement {
  const { key, phase, entries } = contest;
  const id = `contest-${key}`;
  const view =
    document.getElementById(id) ??
    h(
      'article',
      { id, tabIndex: -1 },
      h('h3', {}, contest.theme),
      h('p', { className: 'tags' }),
      h('p', { className: 'state', role: 'status' }),
      h('div'),
    );
  view.querySelector('.tags')!.textContent = summary(contest);
  const choices = phase === ContestPhase.Entering ? candidates(contest.kind) : [];
  const version = [
    phase,
    isEstablished,
    choices.map((asset) => asset.id),
    entries.map((entry) => [entry.key, entry.wins, entry.losses, isBlocked(entry.asset)]),
  ].join();
  if (view.dataset['version'] === version) return view;
  view.dataset['version'] = version;
  if (view.contains(document.activeElement)) view.focus({ preventScroll: true });
  const body = view.lastElementChild!;
  if (phase === ContestPhase.Ended) body.replaceChildren(...ranking(contest));
  else if (!isEstablished) body.replaceChildren();
  else if (phase === ContestPhase.Voting) body.replaceChildren(ballot(view, contest));
  else
    body.replaceChildren(
      entryForm(view, contest, choices),
      cards(entries.map(({ asset }) => captioned(asset, 'Your entry'))),
    );
  return view;
}

function summary({ kind, phase, secondsLeft, entryCount, voteCount }: Contest): string {
  const [unit, size] = (
    [
      ['day', 86_400],
      ['hour', 3_600],
      ['minute', 60],
    ] as const
  ).find(([, seconds]) => secondsLeft >= 2 * seconds) ?? ['second', 1];
  const when = new Intl.RelativeTimeFormat('en').format(Math.floor(secondsLeft / size), unit);
  const state = [`Entries close ${when}`, `Voting ends ${when}`, 'Ended'][phase];
  return `${labelOf(kind)} · ${state} · Entries: ${entryCount} · Votes: ${voteCount}`;
}

/** The player's drafts, and their own assets among those that the library shows. */
function candidates(kind: string): AssetInfo[] {
  const assets = [
    ...(validDraft ? [validDraft] : []),
    ...assetsIn(element('drafts')),
    ...assetsIn(element('library')).filter(({ author }) => author === world.self),
  ];
  return [...new Map(assets.filter((asset) => asset.kind === kind).map((asset) => [asset.id, asset])).values()];
}

function entryForm(view: HTMLElement, { key, entries }: Contest, choices: AssetInfo[]): HTMLElement {
  if (choices.length === 0) return h('p', {}, 'To enter, make a draft of this kind.');
  const select = h('select', { ariaLabel: 'Asset to enter' }, ...choices.map((asset) => new Option(nameOf(asset))));
  return row(
    select,
    button(entries.length ? 'Replace the entry' : 'Enter', () =>
      send(view, 'EnterContest', key, choices[select.selectedIndex]!.bytes),
    ),
  );
}

function ballot(view: HTMLElement, { key, entries }: Contest): HTMLElement {
  if (entries.length < 2) return h('p', {}, 'No pair is left for you to vote on.');
  return cards(
    entries.map((entry, i) => {
      const card = createCard(entry.asset);
      const vote = () => send(view, 'VoteInContest', key, entry.key, entries[1 - i]!.key);
      card.querySelector('.actions')!.append(button('Vote for this', vote));
      return card;
    }),
  );
}

function ranking({ entries, voteCount }: Contest): HTMLElement[] {
  const ranks = (from: number, to?: number) =>
    cards(
      entries.slice(from, to).flatMap(({ asset, wins, losses }, i) => {
        const place = from + i === 0 && voteCount > 0 ? 'Winner' : `Place ${from + i + 1}`;
        return isBlocked(asset) ? [] : captioned(asset, `${place}: ${wins} won, ${losses} lost.`);
      }),
    );
  const rest = h('details', { hidden: entries.length <= PODIUM }, h('summary', {}, 'The other entries'));
  rest.addEventListener('toggle', () => rest.append(ranks(PODIUM)), { once: true });
  return [ranks(0, PODIUM), rest];
}

function captioned(asset: AssetInfo, caption: string): HTMLElement {
  const card = createCard(asset);
  setStatus(card, caption);
  return card;
}

function cards(items: HTMLElement[]): HTMLElement {
  return h('ol', { className: 'assets' }, ...items);
}
