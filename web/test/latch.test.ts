import { expect, it } from 'vitest';
import { InputLatch } from '../src/client/latch';

/** An input is an axis, a button, and eight flags. */
function latchOf(...samples: number[][]): InputLatch {
  const latch = new InputLatch({
    inputBytes: 3,
    input: [
      { name: 'X', type: 'byte', offset: 0 },
      { name: 'Jump', type: 'ubyte', offset: 1 },
      { name: 'Keys', type: 'ubyte', offset: 2, isFlags: true },
    ],
    stateBytes: 0,
    state: [],
  });
  sample(latch, ...samples);
  return latch;
}

function sample(latch: InputLatch, ...samples: number[][]): void {
  for (const input of samples) latch.sample(Uint8Array.from(input));
}

const steps = (latch: InputLatch, count: number, offset: number) =>
  Array.from({ length: count }, () => latch.next()[offset]);

const axis = (value: number) => [value, 0, 0];
const button = (value: number) => [0, value, 0];
const flags = (value: number) => [0, 0, value];

it('a tap between two steps lasts for one step', () => {
  expect(steps(latchOf(button(5), button(0)), 3, 1)).toEqual([5, 0, 0]);
  expect(steps(latchOf(axis(127), axis(0)), 3, 0)).toEqual([127, 0, 0]);
});

it('two taps between two steps stay two', () => {
  expect(steps(latchOf(button(1), button(0), button(1), button(0)), 5, 1)).toEqual([1, 0, 1, 0, 0]);
});

it('a held button stays down, and a short release of it counts', () => {
  const latch = latchOf(button(1));
  expect(steps(latch, 2, 1)).toEqual([1, 1]);
  sample(latch, button(0), button(1));
  expect(steps(latch, 3, 1)).toEqual([0, 1, 1]);
});

it('a short release of an axis does not delay a change of direction', () => {
  const latch = latchOf(axis(127));
  latch.next();
  sample(latch, axis(0), axis(129));
  expect(steps(latch, 2, 0)).toEqual([129, 129]);
});

it('each flag is a button of its own', () => {
  expect(steps(latchOf(flags(1), flags(3), flags(1), flags(129), flags(1)), 2, 2)).toEqual([131, 1]);
});

it('a flood of taps is cut to eight, and ends as the player left the button', () => {
  const taps = Array.from({ length: 50 }, () => [button(1), button(0)]).flat();
  expect(steps(latchOf(...taps), 20, 1).join('')).toBe('10101010101010100000');
  expect(steps(latchOf(...taps, button(1)), 20, 1).join('')).toBe('10101010101010111111');
});

it('a field of several bytes is pressed and released as a whole', () => {
  const input = [{ name: 'Slot', type: 'ushort', offset: 0 } as const];
  const latch = new InputLatch({ inputBytes: 2, input, stateBytes: 0, state: [] });
  sample(latch, [7, 0], [0, 1], [0, 0]);
  expect([...latch.next(), ...latch.next()]).toEqual([0, 1, 0, 0]);
});
