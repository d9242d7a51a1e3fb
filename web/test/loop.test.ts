import { afterEach, expect, test, vi } from 'vitest';
import { runInPage } from '../src/client/loop';

const clock = vi.hoisted(() => ({ nowMs: 0, tick() {} }));

vi.mock('../src/interop/clock', () => ({
  TICK_MS: 50,
  clockNow: () => clock.nowMs,
  clockTicker: (tick: () => void) => void (clock.tick = tick),
}));

afterEach(() => void vi.unstubAllGlobals());

/** Starts a program in a visible page, and runs its first frame. */
function runOneFrame(stepMs: number) {
  const frames: (() => void)[] = [];
  vi.stubGlobal('requestAnimationFrame', (frame: () => void) => frames.push(frame));
  vi.stubGlobal('addEventListener', () => {});
  vi.stubGlobal('document', { hidden: false, addEventListener() {} });
  const step = vi.fn(() => void (clock.nowMs += stepMs));
  runInPage({ step, sample() {}, draw() {}, leave() {}, wake() {} });
  frames[0]!();
  return step;
}

test.each([1, 500])('after a step of %i ms, the timer steps only if frames stall, and then once', (stepMs) => {
  const step = runOneFrame(stepMs);
  clock.tick();
  expect(step).toHaveBeenCalledTimes(1);

  clock.nowMs += 200;
  clock.tick();
  clock.tick();
  expect(step).toHaveBeenCalledTimes(2);
});
