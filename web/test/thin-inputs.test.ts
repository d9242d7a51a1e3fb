import { expect, it } from 'vitest';
import type { GameDescription } from '../src/client/description';
import { Inputs } from '../src/thin/inputs';

const TICK_MS = 50;
const game = {
  tickRateHz: 1000 / TICK_MS,
  motion: { inputBytes: 1, input: [{ name: 'jump', type: 'ubyte', offset: 0 }] },
} as unknown as GameDescription;

it('a thin client sends a tap between two frames at once, and otherwise a heartbeat', () => {
  const inputs = new Inputs(game);
  const sent: Record<number, number | undefined> = {};
  for (let tick = 100; tick < 116; tick++) {
    if (tick === 106) inputs.latch.sample(Uint8Array.of(1));
    inputs.advance(tick * TICK_MS, Uint8Array.of(0));
    const payload = inputs.take();
    if (payload) sent[tick] = payload.at(-1);
  }
  expect(sent).toEqual({ 100: 0, 104: 0, 106: 1, 107: 0, 111: 0, 115: 0 });
});
