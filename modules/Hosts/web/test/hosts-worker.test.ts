// The page's end of the hosting worker, with a worker that reads only when it is told to.
import { expect, it, vi } from 'vitest';
import type { Command } from '../commands';
import { page } from '../page';
import { QUEUED_BYTES_MAX, startServer } from '../server';

vi.mock('../worker?worker&url', () => ({ default: 'worker.js' }));

function stubWorker(worker: Partial<Worker>): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.stubGlobal('location', new URL('https://play.example/'));
  vi.stubGlobal('origin', location.origin);
  vi.stubGlobal('Worker', function () {
    return { ...worker };
  });
}

it('bounds what one guest queues for the worker, however often it connects', async () => {
  const queued: Command[] = [];
  stubWorker({ postMessage: (commands: Command[]) => queued.push(...commands) });
  page.address = (path) => path;
  const server = startServer({ room: '', owner: 'ada', files: new Map(), onCommit() {}, onFailed() {} });
  const isAccepted = async (player: string) => {
    const closed = vi.fn();
    server.connect(player, { message() {}, closed }).send(new Uint8Array(60_000), false);
    await null;
    return closed.mock.calls.length === 0;
  };

  for (let attempt = 0; attempt < 1_000; attempt++) await isAccepted('eve');
  expect(queued.filter(({ type }) => type === 'send').length * 60_000).toBeLessThan(QUEUED_BYTES_MAX);
  expect(queued.length).toBeLessThan(500);
  expect([await isAccepted('eve'), await isAccepted('bob')]).toEqual([false, true]);

  for (const command of queued) if (command.type === 'drain') server.receive({ ...command, type: 'drained' });
  expect(await isAccepted('eve')).toBe(true);
});

it('gives up on a download that stalls, and tries again with a new worker', async () => {
  vi.resetModules();
  const { page } = await import('../page');
  const { BOOT_MS_MAX, preloadServer } = await import('../server');
  const terminate = vi.fn();
  stubWorker({ postMessage() {}, terminate });
  Object.assign(page, { address: String, error: (_: string, text: string) => new Error(text) });

  for (const attempt of [1, 2]) {
    const loading = preloadServer();
    vi.advanceTimersByTime(BOOT_MS_MAX);
    await expect(loading).rejects.toThrow('took too long');
    expect(terminate).toHaveBeenCalledTimes(attempt);
  }
});
