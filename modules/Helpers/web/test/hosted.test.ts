import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { hostKernel } from '../hosted';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A module whose tasks take a slice of 10 ms for each byte, and return their input. */
function slowEcho() {
  let [input, left] = [new Uint8Array(), 0];
  const request = (bytes: Uint8Array) => {
    if (bytes[0] === 0) return Uint8Array.of(0xab);
    if (bytes[0] === 1) [input, left] = [bytes.slice(1), bytes.length - 1];
    vi.advanceTimersByTime(10);
    return --left > 0 ? new Uint8Array() : Uint8Array.of(7, 0, 0, 0, 0, 0, 0, 0, ...input);
  };
  return hostKernel({ request }, () => 0.25);
}

test('tasks run one after another, within the share, and a late one is abandoned', async () => {
  const kernel = slowEcho();
  const startMs = performance.now();
  const runs = [
    kernel.run(Uint8Array.of(1, 2, 3), 500),
    kernel.run(Uint8Array.of(4), 50),
    kernel.run(Uint8Array.of(5), 500),
  ];
  await vi.runAllTimersAsync();

  expect(await Promise.all(runs)).toEqual([
    { fuel: 7n, output: Uint8Array.of(1, 2, 3), runMs: 30 },
    null,
    { fuel: 7n, output: Uint8Array.of(5), runMs: 10 },
  ]);
  expect([kernel.hash, performance.now() - startMs]).toEqual(['ab', 130]);
});
