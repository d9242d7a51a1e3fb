import { afterEach, expect, it, vi } from 'vitest';
import { closeDeadConnections, send } from '../src/interop/http';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it('holds a request back for half a second while it closes dead connections', async () => {
  vi.useFakeTimers();
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const deadline = new AbortController();
    setTimeout(() => deadline.abort(), ms);
    return deadline.signal;
  });
  vi.spyOn(globalThis, 'fetch').mockImplementation(async (_, init) =>
    init?.method === 'HEAD'
      ? new Promise((_, reject) => init.signal!.addEventListener('abort', reject))
      : new Response(),
  );
  const onAnswer = vi.fn();

  closeDeadConnections('http://game.test/');
  void send('http://game.test/api/rooms').then(onAnswer);

  await vi.advanceTimersByTimeAsync(499);
  expect(onAnswer).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(onAnswer).toHaveBeenCalled();
});
