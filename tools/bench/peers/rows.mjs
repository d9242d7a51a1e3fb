// A page joins the game Dust, and reads the position of each row in each frame. After a warm-up, this prints the
// `Frames` of MovingRows.cs.
//
//   node rows.mjs URL RUNTIME ROWS DURATION_MS
import { setTimeout } from 'node:timers/promises';
import { launch } from './browser.mjs';

const WARM_UP_MS = 4000;
const [url, runtime, rows, durationMs] = process.argv.slice(2);

async function play({ runtime, rows }) {
  const world = await (await import('/egregore.js')).join({ runtime });
  const drawn = new Float64Array(rows);
  world.onFrame(() => {
    let moved = 0;
    for (const { id, at } of world.motes) {
      if (drawn[id] !== at.x) moved++;
      drawn[id] = at.x;
    }
    window.movedRows?.push(moved);
  });
  await new Promise((resolve) => world.onChange(() => world.motes.size === rows && resolve()));
}

async function readClocks() {
  const { metrics } = await cdp.send('Performance.getMetrics');
  return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
}

const browser = await launch('--disable-gpu');
const page = await browser.newPage();
// Any address of the server gives the page its origin.
await page.goto(new URL('/health', url).href);
await page.evaluate(play, { runtime, rows: Number(rows) });
await setTimeout(WARM_UP_MS);
const cdp = await page.context().newCDPSession(page);
await cdp.send('Performance.enable');
const [before] = await Promise.all([readClocks(), page.evaluate('movedRows = []')]);
await setTimeout(Number(durationMs));
const [after, frames] = await Promise.all([readClocks(), page.evaluate('movedRows')]);
await browser.close();
console.log(
  JSON.stringify({
    fps: frames.length / (after.Timestamp - before.Timestamp),
    cpuMs: (1000 * (after.ThreadTime - before.ThreadTime)) / frames.length,
    movedRows: frames.reduce((sum, moved) => sum + moved) / frames.length,
  }),
);
