// @vitest-environment happy-dom
import { act, createElement, StrictMode, type ReactNode } from 'react';
import { createRoot, type Root } from 'react-dom/client';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as typed from '../npm/react.js';

const client = vi.hoisted(() => ({ join: vi.fn(), watchRooms: vi.fn(), account: vi.fn() }));
vi.mock('../npm/index.js', () => client);

// The declarations know only the tables of a real game.
const hooks = typed as unknown as Record<keyof typeof typed, (...args: any[]) => any>;

function signal<Value = void>() {
  const listeners = new Set<(value: Value) => void>();
  return {
    listeners,
    on: (listener: (value: Value) => void) => (listeners.add(listener), () => void listeners.delete(listener)),
    tell: (value: Value) => [...listeners].forEach((listener) => listener(value)),
  };
}

function fakeWorld(room: string) {
  const [frame, changed, bang, ranked] = [signal(), signal(), signal<string>(), signal()];
  const rows = new Map<number, { id: number }>();
  const coins = { get: (id: number) => rows.get(id), onChange: changed.on, [Symbol.iterator]: () => rows.values() };
  const board = { top: [], around: [], count: 7, onChange: ranked.on, close: vi.fn() };
  const put = (id: number) => act(() => void (rows.set(id, { id }), changed.tell(), frame.tell()));
  const members = { tables: { coins }, events: { onBang: bang.on }, onChange: frame.on, leaderboard: () => board };
  return { ...members, room, timeMs: 0, leave: vi.fn(), frame, bang, ranked, board, rows, put };
}

let root: Root;
let worlds: ReturnType<typeof fakeWorld>[];

const text = () => document.body.textContent;
const settle = (ms = 0) => act(() => vi.advanceTimersByTimeAsync(ms));

async function render(node: ReactNode) {
  await act(async () => root.render(node));
  await settle();
}

const provide = (Child: () => ReactNode, props = {}) =>
  createElement(hooks.WorldProvider, { room: 'red', ...props }, createElement(Child));

const Room = () => hooks.useWorld().room;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('IS_REACT_ACT_ENVIRONMENT', true);
  worlds = [];
  client.join.mockReset().mockImplementation(async ({ room, signal }) => {
    // As the client does.
    await null;
    signal.throwIfAborted();
    return worlds[worlds.push(fakeWorld(room)) - 1];
  });
  document.body.innerHTML = '<div></div>';
  root = createRoot(document.body.firstElementChild!);
});

afterEach(async () => {
  await act(async () => root.unmount());
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('joins once in strict mode, and again only when the content of an option changes', async () => {
  const app = (room: string) => createElement(StrictMode, null, provide(Room, { room, options: { seed: 1n } }));
  await render(app('red'));
  await render(app('red'));
  expect([text(), worlds.length]).toEqual(['red', 1]);
  await render(app('blue'));
  expect([text(), ...worlds.map((world) => world.leave.mock.calls.length)]).toEqual(['blue', 1, 0]);
});

it('leaves a world that arrives too late', async () => {
  const late = fakeWorld('red');
  let arrive = () => {};
  client.join.mockReturnValueOnce(new Promise((resolve) => (arrive = () => resolve(late))));
  await render(provide(Room));
  await render(provide(Room, { room: 'blue' }));
  arrive();
  await settle();
  expect(late.leave).toHaveBeenCalledOnce();
  expect(text()).toBe('blue');
});

it('shows why joining failed or the world ended, retries, and stays mounted while it reconnects', async () => {
  let retry = () => {};
  const fallback = (waiting: typed.Waiting) => ((retry = waiting.retry), `${waiting.error?.code}: ${waiting.text}`);
  client.join.mockRejectedValueOnce(Object.assign(new Error('Bad rules.'), { code: 'rejected' }));
  await render(provide(() => `in ${hooks.useStatus().text}`, { fallback }));
  expect(text()).toBe('rejected: Bad rules.');
  await act(async () => retry());
  await settle();
  const { onStatus } = client.join.mock.lastCall![0];
  await act(async () => onStatus({ status: 'away', text: 'an outage' }));
  expect(text()).toBe('in an outage');
  await act(async () => onStatus({ status: 'refused', text: 'Be nice.', code: 'removed' }));
  expect(text()).toBe('removed: Be nice.');
});

it.each([
  ['useRows', () => hooks.useRows('coins').length, ['0', '1', '2']],
  ['useRow', () => hooks.useRow('coins', 2)?.id, ['undefined', '2']],
  ['useWorldValue', () => hooks.useWorldValue((world: any) => [world.rows.size > 0]), ['false', 'true']],
])('%s renders only when its value has changed', async (_, read, expected) => {
  const seen: string[] = [];
  await render(provide(() => void seen.push(`${read()}`)));
  await worlds[0]!.put(1);
  await act(async () => worlds[0]!.frame.tell());
  await worlds[0]!.put(2);
  expect(seen).toEqual(expected);
});

it('calls the newest listener, follows the time and a leaderboard, and stops all when unmounted', async () => {
  const received: string[] = [];
  const Child = () => {
    const timeMs = hooks.useTime(250);
    hooks.useEvent('onBang', (what: string) => received.push(`${what} at ${timeMs}`));
    return `${hooks.useLeaderboard('records.wins', { top: 3 })?.count}`;
  };
  await render(provide(Child));
  const world = worlds[0]!;
  expect(text()).toBe('undefined');
  world.timeMs = 250;
  await settle(250);
  await act(async () => (world.ranked.tell(), world.bang.tell('bang')));
  expect([text(), received]).toEqual(['7', ['bang at 250']]);
  await render(null);
  expect([world.bang.listeners.size, vi.getTimerCount()]).toEqual([0, 0]);
  expect(world.board.close).toHaveBeenCalledOnce();
});

it('keeps the room list through an error, and follows the account, without a provider', async () => {
  const [stop, changed] = [vi.fn(), signal()];
  const own = { isGuest: true, onChange: changed.on };
  client.watchRooms.mockReturnValue(stop);
  client.account.mockResolvedValue(own);
  const Lobby = () => {
    const { rooms, error } = hooks.useRooms();
    return `${rooms} ${error} ${hooks.useAccount().account?.isGuest}`;
  };
  await render(createElement(Lobby));
  const [show, { onError }] = client.watchRooms.mock.lastCall!;
  await act(async () => (show(['red']), onError('down')));
  expect(text()).toBe('red down true');
  await act(async () => ((own.isGuest = false), changed.tell()));
  expect(text()).toBe('red down false');
  await render(null);
  expect([stop.mock.calls.length, changed.listeners.size]).toEqual([1, 0]);
});

it('says what to do about a missing provider or a wrong name', async () => {
  await expect(render(createElement(Room))).rejects.toThrow('inside <WorldProvider>');
  await expect(render(provide(() => hooks.useRows('Coins')))).rejects.toThrow('no table Coins');
});
