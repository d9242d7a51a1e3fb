// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Photos } from '../main';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('ends a photo whose server has gone silent', async () => {
  const onProgress = vi.fn();
  const view = { x: 0, y: 0, z: 0, yaw: 0, pitch: 0, halfHeight: 1, width: 16, height: 16, samples: 1 };
  new Photos({ send: () => true, onMessage: () => () => {} }).request(view, { onPart() {}, onProgress });
  await vi.runAllTimersAsync();
  expect(onProgress).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ end: 'Unfinished' }));
});
