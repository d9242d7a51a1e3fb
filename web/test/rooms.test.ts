import { afterEach, expect, it, vi } from 'vitest';
import type { GameDescription } from '../src/client/description';
import { pollRooms, writeRoomOptions, type ListedRoom } from '../src/client/rooms';
import { RowFormat } from '../src/client/rows';
import { EgregoreError } from '../src/interop/errors';

const game = {
  roomOptions: [
    { name: 'hand_size', id: 0, type: 'int', default: '7' },
    { name: 'title', id: 1, type: 'string' },
  ],
} as GameDescription;

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('gives omitted options their defaults, and refuses wrong ones', () => {
  const read = (options: Record<string, unknown>) =>
    new RowFormat(game.roomOptions!).read(writeRoomOptions(game, options));
  expect(read({ title: 'Friday' })).toEqual({ handSize: 7, title: 'Friday' });
  expect(read({ handSize: 0 })).toEqual({ handSize: 0, title: '' });
  expect(() => read({ size: 1 })).toThrow('OnCreate takes handSize, title, not size.');
  expect(() => read({ title: 5 })).toThrow(expect.objectContaining({ code: 'bad-arguments' }));
});

it('reads the default of a string only where it is missing', () => {
  const format = new RowFormat([{ name: 'map', id: 0, type: 'string', default: '"a\\u007cb"' }]);
  expect(format.read(format.write([], true))).toEqual({ map: 'a|b' });
  expect(format.read(format.write(['']))).toEqual({ map: '' });
});

it('reports the list when it changes and after a failure, until it is stopped', async () => {
  vi.useFakeTimers();
  vi.stubGlobal('document', { hidden: false });
  const room = (score: bigint) => [{ room: 'a', listing: { score } } as unknown as ListedRoom];
  const answers = [room(1n), room(1n), room(2n), null, room(2n)];
  const fetchRooms = vi.fn(() => {
    const answer = answers.shift();
    return answer ? Promise.resolve(answer) : Promise.reject(new EgregoreError('unreachable', ''));
  });
  const received: unknown[] = [];
  const stop = pollRooms(
    fetchRooms,
    (rooms) => received.push(rooms[0]!.listing!['score']),
    (error) => received.push(error.code),
  );
  await vi.advanceTimersByTimeAsync(5_500);
  stop();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(received).toEqual([1n, 2n, 'unreachable', 2n]);
  expect(fetchRooms).toHaveBeenCalledTimes(5);
});
