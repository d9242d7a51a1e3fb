import { afterEach, expect, it, vi } from 'vitest';
import { Leaderboard } from '../src/client/leaderboard';
import { Table } from '../src/client/table';

const [ada, bob] = ['a'.repeat(32), 'b'.repeat(32)];
const view = {
  ...{ id: `${ada}:0`, board: 'records.wins', per: '', top: 1, around: 0, count: 7, own: 1 },
  ...{ ranks: [1, 4], scores: [9, 2], keys: [bob, ada], players: [bob, ada], names: ['', 'Ada'] },
};

function setUp() {
  vi.useFakeTimers();
  const views = new Table('id');
  const watch = vi.fn((..._: unknown[]) => Promise.resolve());
  const world = {
    self: ada,
    status: 'live',
    tables: { leaderboardViews: views },
    reducers: { watchLeaderboard: watch },
  };
  return { views, watch, open: (top = 1, around = 0) => new Leaderboard(world, 'records.wins', { top, around }) };
}

afterEach(() => vi.useRealTimers());

it('splits a view into the top and the neighbours, and keeps them while it asks again', async () => {
  const { views, watch, open } = setUp();
  const board = open();
  const changed = vi.fn();
  board.onChange(changed);
  views.change({ ...view, count: -1 }, true)();
  expect(board.isLoaded).toBe(false);
  views.change(view, true)();
  expect(board.top).toEqual([{ rank: 1, player: bob, name: 'bbbbbb', score: 9, key: bob }]);
  expect(board.around).toEqual([board.own]);
  expect([board.own?.name, board.count, changed.mock.calls.length]).toEqual(['Ada', 7, 1]);
  await vi.runAllTimersAsync();
  expect(watch.mock.calls).toEqual([[0, 'records.wins', '', 1, 0]]);

  views.change(view, false)();
  expect([watch.mock.calls.length, board.count]).toEqual([2, 7]);
});

it.each([
  [-1, 0],
  [101, 0],
  [1.5, 0],
  [0, 11],
])('throws at once for top %d and around %d', (top, around) => {
  const { watch, open } = setUp();
  expect(() => open(top, around)).toThrow(RangeError);
  open(100, 10);
  expect(watch.mock.calls).toEqual([[0, 'records.wins', '', 100, 10]]);
});

it('retries after a transient failure, but not after it is closed', async () => {
  const { watch, open } = setUp();
  watch.mockRejectedValueOnce(Object.assign(new Error(), { code: 'rate-limited' }));
  const board = open();
  await vi.advanceTimersByTimeAsync(2_000);
  board.close();
  await vi.runAllTimersAsync();
  expect(watch.mock.calls.map((args) => args[1])).toEqual(['records.wins', 'records.wins', '']);
});

it('refuses a ninth leaderboard until one is closed', () => {
  const { open } = setUp();
  const boards = Array.from({ length: 8 }, open);
  expect(open).toThrow(/at most 8/);
  boards[3]!.close();
  expect(open).not.toThrow();
});
