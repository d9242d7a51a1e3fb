// @vitest-environment happy-dom
import { expect, it, vi } from 'vitest';
import { localPlayers } from '../src/widgets/seats';

it('takes the seats of a match at once, and the same ones after a reload', async () => {
  let count = 0;
  const addSeat = vi.fn(async ({ number = ++count }) => ({ number, ended: new Promise<Error>(() => {}), leave() {} }));
  const onJoin = vi.fn();

  localPlayers({ room: 'm', addSeat }, { onJoin, seats: 3 });
  await vi.waitFor(() => expect(onJoin).toHaveBeenCalledTimes(2));
  localPlayers({ room: 'm', addSeat }, { onJoin, seats: 3 });

  expect(addSeat.mock.calls.map(([{ number }]) => number)).toEqual([undefined, undefined, 1, 2]);
});
