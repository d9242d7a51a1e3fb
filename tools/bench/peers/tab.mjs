// Joins the game RUNS times, in Debian's Chromium with an empty cache. Then another tab joins and, after a line on
// standard input, measures the C# time of each frame for SECONDS. Finally, it repeats that in a tab with drawing off.
// It prints these JSON lines:
//   {"startS", "bytes", "encodings"} for each of RUNS; {"others"} while other players join;
//   {"drawn", "meanMs", "medianMs", "p95Ms", "fps", "others", "frames"} for the frames, with and without drawing.
//
// With `game`, the page belongs to a game that uses /egregore.js. It counts as joined once .NET runs, the frame time
// covers all of the page's work, and the last line is omitted. With `blazor`, it only measures the starts of Doodle's
// TV, until that shows its room's code.
//
//   node tab.mjs URL RUNS OTHERS SECONDS [game|blazor]
import { createInterface } from 'node:readline';
import { launch } from './browser.mjs';

const [url, runs, wanted, seconds] = [process.argv[2], ...process.argv.slice(3, 6).map(Number)];
const isGame = process.argv[6] === 'game';
const isBlazor = process.argv[6] === 'blazor';
const browser = await launch();
process.on('exit', () => browser.close());

/** Adds the arena page's measurement hooks to any game's page. */
function watchGame() {
  const times = [];
  const request = window.requestAnimationFrame.bind(window);
  window.requestAnimationFrame = (frame) =>
    request((now) => {
      const begun = performance.now();
      frame(now);
      times.push(performance.now() - begun);
    });
  addEventListener('DOMContentLoaded', async () => {
    const world = await (await import('/egregore.js')).join();
    world.setPrediction('full');
    await world.loadRuntime();
    const walkingAfterMs = performance.now();
    window.egregore = {
      loaded: () => true,
      stats: () => ({ walkingAfterMs }),
      others: () => world.players.slice(1),
      stepTimes: () => times.splice(0),
    };
  });
}

function watchTv() {
  new MutationObserver(() => {
    const walkingAfterMs = performance.now();
    if (document.querySelector('.code')) window.egregore ??= { loaded: () => true, stats: () => ({ walkingAfterMs }) };
  }).observe(document, { childList: true, subtree: true });
}

async function walkIn(query = '') {
  const context = await browser.newContext({ viewport: { width: 960, height: 540 } });
  if (isGame) await context.addInitScript(watchGame);
  if (isBlazor) await context.addInitScript(watchTv);
  const page = await context.newPage();
  const problems = [];
  page.on('pageerror', (error) => problems.push(error.message));
  const cdp = await context.newCDPSession(page);
  await cdp.send('Network.enable');
  await cdp.send('Network.setCacheDisabled', { cacheDisabled: true });
  let bytes = 0;
  const encodings = {};
  cdp.on('Network.responseReceived', ({ response }) => {
    const name = response.headers['Content-Encoding'] ?? response.headers['content-encoding'] ?? 'none';
    encodings[name] = (encodings[name] ?? 0) + 1;
  });
  cdp.on('Network.loadingFinished', ({ encodedDataLength }) => {
    bytes += encodedDataLength;
  });
  await page.goto(`${url}/?walk=Bench${query}`, { waitUntil: 'commit' });
  await page
    .waitForFunction(() => window.egregore?.loaded() === true, undefined, { timeout: 120_000, polling: 100 })
    .catch((error) => {
      throw new Error(`the tab did not join the game: ${problems.join(' | ') || error.message}`);
    });
  const startS = await page.evaluate(() => window.egregore.stats().walkingAfterMs / 1000);
  return { context, page, start: { startS, bytes, encodings } };
}

async function measure(page, drawn) {
  for (let tries = 0; ; tries++) {
    const others = await page.evaluate(() => window.egregore.others().length);
    console.log(JSON.stringify({ others }));
    if (others >= wanted || tries === 60) break;
    await page.waitForTimeout(1000);
  }
  await page.waitForTimeout(3000); // warm up the code that handles other players
  await page.evaluate(() => window.egregore.stepTimes());
  const times = [];
  const others = [];
  for (const end = Date.now() + seconds * 1000; Date.now() < end;) {
    await page.waitForTimeout(250);
    const seen = await page.evaluate(() => ({
      times: window.egregore.stepTimes(),
      others: window.egregore.others().length,
    }));
    times.push(...seen.times);
    others.push(seen.others);
  }
  const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;
  times.sort((a, b) => a - b);
  const rank = (share) => times[Math.floor(share * (times.length - 1))];
  console.log(
    JSON.stringify({
      drawn,
      meanMs: mean(times),
      medianMs: rank(0.5),
      p95Ms: rank(0.95),
      fps: times.length / seconds,
      others: mean(others),
      frames: times.length,
    }),
  );
}

for (let i = 0; i < runs; i++) {
  const { context, start } = await walkIn(isBlazor ? '&tv=true' : '');
  console.log(JSON.stringify(start));
  await context.close();
}
if (isBlazor) process.exit(0);
const drawn = await walkIn();
await createInterface({ input: process.stdin })[Symbol.asyncIterator]().next();
await measure(drawn.page, true);
await drawn.context.close();
if (isGame) process.exit(0);
const { page } = await walkIn('&draw=off');
await measure(page, false);
await browser.close();
process.exit(0);
