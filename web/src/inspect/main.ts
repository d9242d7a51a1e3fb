import './inspect.css';
import { camelCase, type GameDescription } from '../client/description';
import type { World } from '../client/main';
import { importScript, send } from '../edge/http';
import { fetchAsOperator, storeKey, needsKey, readKeyFromUrl } from '../dashboard/key';
import type { SessionInfo } from '../dashboard/types';
import { formatCount, formatMs } from '../dashboard/model';
import { argumentOf, controlFor, exampleOf } from './calls';
import { visibleRange, matching, Rows, textOf, type Row } from './rows';

/** `InspectedWorld` in src/Server/Egregore.Server/Api/InspectApi.cs. */
interface InspectedWorld {
  transaction: number;
  tables: InspectedTable[];
  players: SessionInfo[];
}

interface InspectedTable {
  name: string;
  key: string;
  columns: string[];
  isPrivate: boolean;
  hasHiddenRows: boolean;
  rows: number;
  /** The number of rows that the chosen player can see. */
  visible?: number;
}

const POLL_MS = 500;
/** The maximum number of rows that the server sends per table. */
const ROWS_MAX = 10_000;
/** Large tables are polled less often: the pause after a poll is this multiple of its duration, up to a maximum. */
const REST = 4;
const REST_MS_MAX = 2000;
const ROW_PX = 32;
const CALLS_MAX = 20;
/** The tables and the reducer that the engine adds to a game. */
const BUILT_IN = /^(kept_|leaderboard_views$|watch_leaderboard$)/;
const DISTANCES = [
  ['Another country', 60, 10, 0],
  ['Another continent', 150, 40, 2],
  ['A train', 400, 300, 10],
] as const;

const room = new URLSearchParams(location.search).get('room');
const scroll = element('scroll');
const filter = element<HTMLInputElement>('filter');
const reducer = element<HTMLSelectElement>('reducer');
const viewer = element<HTMLSelectElement>('viewer');
let game: GameDescription;
let world: InspectedWorld = { transaction: 0, tables: [], players: [] };
let table = '';
let rows = new Rows('');
/** The transaction at which the rows were read; -1 before the first read. */
let readAt = -1;

readKeyFromUrl();
begin().catch((error: Error) => close(error.message));

async function begin(): Promise<void> {
  const answer = await send('_egregore/game.json', { cache: 'no-cache' });
  if (!answer.ok) {
    close('This page inspects only games that derive from Egregore.Game. For this game, use the ');
    const link = document.createElement('a');
    [link.href, link.textContent] = ['dashboard', 'dashboard'];
    element('why').append(link, '.');
    return;
  }
  game = (await answer.json()) as GameDescription;
  text('place', `${game.name} · ${room ? `room ${room}` : 'the main world'}`);
  element<HTMLAnchorElement>('play').href = playFrom({});
  const reducers = game.reducers.filter(({ name }) => !BUILT_IN.test(name));
  reducer.append(...reducers.map(({ name }) => new Option(camelCase(name), name)));
  element('call-card').hidden = reducers.length === 0;
  reducer.addEventListener('change', showArguments);
  element('call').addEventListener('submit', (event) => {
    event.preventDefault();
    void callReducer();
  });
  viewer.addEventListener('change', () => {
    document.documentElement.toggleAttribute('data-viewer', viewer.value !== '');
    table = '';
    choose();
    showRows();
  });
  filter.addEventListener('input', () => {
    scroll.scrollTop = 0;
    showRows();
  });
  scroll.addEventListener('scroll', showRows);
  new ResizeObserver(showRows).observe(scroll);
  window.addEventListener('hashchange', () => (readKeyFromUrl() ? location.reload() : void poll()));
  element('unlock').addEventListener('submit', (event) => {
    event.preventDefault();
    storeKey(element<HTMLInputElement>('key').value);
    location.reload();
  });
  list('far', DISTANCES, (item, [name, latency, jitter, loss]) => {
    const link = linkIn(item, playFrom({ latency, jitter, loss }), name);
    link.target = '_blank';
    item.append(` ${latency} to ${latency + jitter} ms${loss ? `, ${loss} % lost` : ''}`);
  });
  showArguments();
  while (await poll()) {
    // Poll until access is denied.
  }
}

/** Refreshes everything that the page shows. Returns false if access is denied. */
async function poll(): Promise<boolean> {
  const began = performance.now();
  try {
    const answer = await fetchApi('');
    if (needsKey(answer)) {
      close(await problemOf(answer));
      element('unlock').hidden = false;
      return false;
    }
    if (!answer.ok) throw new Error(await problemOf(answer));
    world = (await answer.json()) as InspectedWorld;
    element('closed').hidden = true;
    document.querySelector('main')!.hidden = false;
    choose();
    const [control, { transaction }] = [rows, world];
    // A player's view also changes without a transaction, as it moves.
    const isCurrent = transaction === readAt && !viewer.value;
    const [found, lobby] = await Promise.all([isCurrent ? null : fetchApi(`/${table}`), fetchApi('/rooms/all')]);
    if (found?.ok) {
      control.update((await found.json()) as Row[], performance.now());
      if (control === rows) readAt = transaction;
    }
    if (lobby.ok) showRooms((await lobby.json()) as { room: string; players: number; playersMax: number }[]);
    showTables();
    showRows();
    showPlayers();
    show('live', 'Live');
  } catch (error) {
    show('lost', error instanceof TypeError ? 'The server does not answer.' : (error as Error).message);
  }
  const restMs = Math.min(Math.max(POLL_MS, REST * (performance.now() - began)), REST_MS_MAX);
  await new Promise((resolve) => setTimeout(resolve, restMs));
  return true;
}

function fetchApi(path: string): Promise<Response> {
  const query = new URLSearchParams({ ...(room && { room }), ...(viewer.value && { as: viewer.value }) });
  return fetchAsOperator(`/api/inspect${path}?${query}`);
}

async function problemOf(answer: Response): Promise<string> {
  const problem = (await answer.json().catch(() => null)) as { detail?: string } | null;
  return problem?.detail ?? `The server answers ${answer.status}.`;
}

/** Selects the table named in the URL, or else the first one. */
function choose(): void {
  const wanted = decodeURIComponent(location.hash.slice(1));
  const { name, key } = world.tables.find((one) => one.name === wanted) ?? world.tables[0]!;
  if (name === table) return;
  table = name;
  rows = new Rows(key);
  readAt = -1;
  scroll.scrollTop = 0;
}

function showTables(): void {
  list('tables', world.tables, (item, { name, rows, visible, isPrivate, hasHiddenRows }) => {
    const link = linkIn(item, `#${name}`, camelCase(name));
    if (name === table) link.setAttribute('aria-current', 'true');
    if (BUILT_IN.test(name)) append(link, 'small', 'built-in').title = 'The engine maintains this table.';
    else if (isPrivate) append(link, 'small', 'private').title = 'Players do not see these rows.';
    else if (hasHiddenRows) append(link, 'small', 'hidden').title = 'Each player sees only some of these rows.';
    const share = visible !== undefined && visible < rows ? `${formatCount(visible)} of ` : '';
    append(link, 'span', share + formatCount(rows));
  });
}

/** Renders only the visible rows. Two spacer rows replace those above and below. */
function showRows(): void {
  const tableInfo = world.tables.find(({ name }) => name === table);
  if (!tableInfo) return;
  const found = matching(rows.all, filter.value, shown);
  const [first, end] = visibleRange(found.length, scroll.scrollTop, scroll.clientHeight, ROW_PX);
  const now = performance.now();
  const { tHead, tBodies } = element<HTMLTableElement>('rows');
  text('table-name', camelCase(table));
  const of = found.length < rows.all.length ? `${formatCount(found.length)} of ` : '';
  const count = tableInfo.visible ?? tableInfo.rows;
  const more =
    (count > ROWS_MAX ? `; there are ${formatCount(count)}` : '') +
    (count < tableInfo.rows ? `; ${formatCount(tableInfo.rows - count)} hidden from ${shown(viewer.value)}` : '');
  text('rows-note', `${of}${formatCount(rows.all.length)} ${rows.all.length === 1 ? 'row' : 'rows'}${more}`);
  fill(tHead!, [tableInfo.columns], (cell, column) => set(cell, column));
  const body = tBodies[0]!;
  fill(
    body,
    [null, ...found.slice(first, end), null].map((row) => tableInfo.columns.map((column) => ({ row, column }))),
    (cell, { row, column }) => {
      const value = row?.[column];
      set(cell, row ? shown(value) : '');
      cell.title = row ? textOf(value) : '';
      cell.className = row && rows.hasChanged(row, column, now) ? 'changed' : '';
    },
  );
  body.rows[0]!.style.height = `${first * ROW_PX}px`;
  body.rows[body.rows.length - 1]!.style.height = `${(found.length - end) * ROW_PX}px`;
}

function showPlayers(): void {
  const number = (value: number) => value.toFixed(1);
  fill(
    document.querySelector<HTMLTableSectionElement>('#players tbody')!,
    world.players.map(({ name, connected, x, y, z, rttMs }) => [
      connected ? name : `${name} (away)`,
      // A disconnected player has no position, and the server omits null fields.
      x == null ? '–' : (game.flat ? [x, y!] : [x, y!, z!]).map(number).join(', '),
      formatMs(rttMs),
    ]),
    set,
  );
  element('players-empty').hidden = world.players.length > 0;
  showViewers();
  for (const select of document.querySelectorAll<HTMLSelectElement>('#arguments select[data-peer]')) {
    const chosen = select.value;
    const field = argumentsNow().find(({ name }) => name === select.name)!;
    offer(select, controlFor(field, world.players));
    select.value = chosen;
  }
}

/** The chosen player stays in the list after leaving, so that a reload does not switch to all rows. */
function showViewers(): void {
  const chosen = viewer.value;
  const choices = world.players.map(({ peer }): [string, string] => [peer, shown(peer)]);
  if (chosen && !choices.some(([peer]) => peer === chosen)) choices.push([chosen, `${shown(chosen)} (has left)`]);
  offer(viewer, { kind: 'choice', choices: [['', 'The server (all rows)'], ...choices] });
  viewer.value = chosen;
}

function showRooms(rooms: readonly { room: string; players: number; playersMax: number }[]): void {
  const all = room ? [null, ...rooms] : rooms;
  list('rooms', all, (item, one) => {
    linkIn(item, one ? `inspect?room=${one.room}` : 'inspect', one?.room ?? 'The main world');
    if (one) item.append(` ${one.players} of ${one.playersMax} `);
  });
  element('rooms-empty').hidden = all.length > 0;
}

const argumentsNow = () => game.reducers.find(({ name }) => name === reducer.value)?.arguments ?? [];

function showArguments(): void {
  element('arguments').replaceChildren(
    ...argumentsNow().map((field) => {
      const label = document.createElement('label');
      const control = controlFor(field, world.players);
      const input = document.createElement(control.kind === 'choice' ? 'select' : 'input');
      input.name = field.name;
      if (input instanceof HTMLSelectElement) {
        offer(input, control);
        if (field.type === 'peer') input.dataset['peer'] = '';
      } else if (control.kind === 'check') input.type = 'checkbox';
      else if (control.kind === 'number') input.inputMode = 'decimal';
      else if (control.kind === 'json') input.placeholder = exampleOf(field.type);
      label.append(camelCase(field.name), input);
      return label;
    }),
  );
}

function offer(select: HTMLSelectElement, control: ReturnType<typeof controlFor>): void {
  if (control.kind !== 'choice') return;
  const options = control.choices.map(([value, name]) => new Option(name, value));
  const summary = (all: HTMLOptionElement[]) => all.map(({ value, text }) => value + text).join();
  if (summary(options) !== summary([...select.options])) select.replaceChildren(...options);
}

async function callReducer(): Promise<void> {
  const fields = argumentsNow();
  const name = camelCase(reducer.value);
  const texts = fields.map((field) => {
    const input = element<HTMLFormElement>('call').elements.namedItem(field.name) as HTMLInputElement;
    return input.type === 'checkbox' ? String(input.checked) : input.value;
  });
  const item = document.createElement('li');
  const line = append(item, 'code', `${name}(${texts.map(shown).join(', ')})`);
  const outcome = append(item, 'span', 'under way…');
  line.after(' ');
  const history = element('history');
  history.prepend(item);
  while (history.children.length > CALLS_MAX) history.lastChild!.remove();
  try {
    const values = fields.map((field, i) => argumentOf(field, texts[i]!));
    const player = await joined();
    const began = performance.now();
    const result: unknown = await player.reducers[name]!(...values);
    outcome.textContent = `done in ${formatMs(performance.now() - began)}`;
    if (result !== undefined) append(item, 'samp', `→ ${typeof result === 'string' ? quoted(result) : shown(result)}`);
    item.className = 'good';
  } catch (error) {
    outcome.textContent = (error as Error).message;
    item.className = 'bad';
  }
}

/**
 * A reducer call needs a sender, so the first call joins as a player. Until then, other players do not see this page.
 */
async function joined(): Promise<World> {
  const client = new URL('egregore.js', location.href).href;
  const { join } = await importScript<typeof import('../client/main')>(client);
  const player = await join({ name: 'Inspector' });
  text('caller', 'This page is a player named Inspector until you close it.');
  return player;
}

function playFrom(distance: Record<string, number>): string {
  const query = new URLSearchParams(Object.entries(distance).map(([name, value]) => [name, String(value)]));
  if (room) query.set('room', room);
  return query.size > 0 ? `./?${query}` : './';
}

/** Formats a value, replacing player ids with names. */
function shown(value: unknown): string {
  if (typeof value !== 'string' || !/^[0-9a-f]{32}$/.test(value)) return textOf(value);
  return world.players.find(({ peer }) => peer === value)?.name || `${value.slice(0, 6)}…`;
}

/** Formats a player id as its name, and any other string in quotes. */
const quoted = (value: string) => (shown(value) === value ? JSON.stringify(value) : shown(value));

function close(reason: string): void {
  text('why', reason);
  element('closed').hidden = false;
  document.querySelector('main')!.hidden = true;
  show('closed', 'Closed');
}

function show(state: string, words: string): void {
  document.documentElement.dataset['state'] = state;
  text('status', words);
}

/** Gives the section one cell per value, and leaves unchanged cells alone. */
function fill<Value>(
  section: HTMLTableSectionElement,
  values: readonly (readonly Value[])[],
  each: (cell: HTMLTableCellElement, value: Value) => void,
): void {
  while (section.rows.length > values.length) section.deleteRow(-1);
  values.forEach((cells, i) => {
    const row = section.rows[i] ?? section.insertRow();
    row.removeAttribute('style');
    while (row.cells.length > cells.length) row.deleteCell(-1);
    cells.forEach((value, c) => each(row.cells[c] ?? row.insertCell(), value));
  });
}

/** Rebuilds a list only if its content has changed, which preserves the focus. */
function list<Value>(id: string, values: readonly Value[], each: (item: HTMLLIElement, value: Value) => void): void {
  const target = element(id).closest('ul') ?? element(id).querySelector('ul')!;
  const items = values.map((value) => {
    const item = document.createElement('li');
    each(item, value);
    return item;
  });
  items.forEach((item, i) => {
    const old = target.children[i];
    if (!old) target.append(item);
    else if (!old.isEqualNode(item)) old.replaceWith(item);
  });
  while (target.children.length > items.length) target.lastChild!.remove();
}

function linkIn(item: HTMLElement, href: string, name: string): HTMLAnchorElement {
  const link = append(item, 'a', name);
  link.href = href;
  return link;
}

function append<Tag extends keyof HTMLElementTagNameMap>(
  to: HTMLElement,
  tag: Tag,
  words: string,
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag);
  created.textContent = words;
  to.append(created);
  return created;
}

function set(cell: HTMLElement, words: string): void {
  if (cell.textContent !== words) cell.textContent = words;
}

const text = (id: string, words: string) => set(element(id), words);

function element<Type extends HTMLElement = HTMLElement>(id: string): Type {
  return document.getElementById(id) as Type;
}
