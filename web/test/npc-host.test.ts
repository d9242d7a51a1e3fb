import { afterEach, expect, it, vi } from 'vitest';
import { hostNpcs } from '../src/modules/npcs/host';

afterEach(() => vi.useRealTimers());

function start() {
  vi.useFakeTimers();
  const listeners = new Set<() => void>();
  const subscribe = (listener: () => void) => (listeners.add(listener), () => void listeners.delete(listener));
  const world = { status: 'live', onStatus: subscribe, hostNpcs: vi.fn(async (_count: number) => {}) };
  const help = { mayWork: false, onChange: subscribe };
  const stop = hostNpcs(world, help, 4);
  /** Applies a change, and returns the offers that the next two seconds bring. */
  const after = async (change: () => unknown) => {
    change();
    for (const listener of listeners) listener();
    await vi.advanceTimersByTimeAsync(2_000);
    return world.hostNpcs.mock.calls.splice(0).flat();
  };
  return { world, help, stop, after };
}

it('offers to run minds only while the device may work, and again after a reconnect', async () => {
  const { world, help, stop, after } = start();
  expect(await after(() => {})).toEqual([0]);
  expect(await after(() => (help.mayWork = true))).toEqual([4]);
  expect(await after(() => {})).toEqual([]);
  expect(await after(() => (world.status = 'connecting'))).toEqual([]);
  expect(await after(() => (world.status = 'live'))).toEqual([4]);
  world.hostNpcs.mockRejectedValueOnce({ code: 'too-many-calls' });
  expect(await after(() => (help.mayWork = false))).toEqual([0, 0]);
  expect(await after(() => (help.mayWork = true))).toEqual([4]);
  expect(await after(stop)).toEqual([0]);
});

it('reports a refusal once, and does not ask again', async () => {
  const { world, help, after } = start();
  const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
  await after(() => {});
  world.hostNpcs.mockRejectedValue({ code: 'rejected', message: 'Offer 0 to 2 NPCs.' });
  expect(await after(() => (help.mayWork = true))).toEqual([4]);
  expect(logged.mock.calls).toEqual([['hostNpcs: Offer 0 to 2 NPCs.']]);
  logged.mockRestore();
});
