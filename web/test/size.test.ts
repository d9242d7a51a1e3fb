// Every player downloads these scripts before the game is playable, so growth has to be a decision.
import { statSync } from 'node:fs';
import { expect, it } from 'vitest';

it.each([
  ['egregore.js', 24_900],
  ['modules/ui.js', 4_000],
])('%s has at most %i bytes with Brotli', (file, bytesMax) => {
  expect(statSync(new URL(`../dist/${file}.br`, import.meta.url)).size).toBeLessThanOrEqual(bytesMax);
});
