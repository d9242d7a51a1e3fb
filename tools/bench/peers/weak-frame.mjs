// The arena on a weak device: Debian's Chromium with its page's thread slowed down THROTTLE times, at a view distance
// of CHUNKS. The player walks away and back for SECONDS, without help and with help in turn, RUNS times each. One JSON
// line for each walk: {"isHelped", "frameMs", "triangles", "panoramaShare", "panoramas", "chunksHelped"}.
//
//   node weak-frame.mjs URL API_KEY RUNS SECONDS THROTTLE CHUNKS
import { launch } from './browser.mjs';

const [url, key] = process.argv.slice(2);
const [runs, seconds, throttle, viewDistance] = process.argv.slice(4).map(Number);
const browser = await launch();
process.on('exit', () => browser.close());

const context = await browser.newContext({ viewport: { width: 960, height: 540 } });
await context.addInitScript(
  (settings) => localStorage.setItem('egregore.settings', settings),
  JSON.stringify({ quality: 'Lowest', viewDistance, drawingHelp: 'off' }),
);
const page = await context.newPage();
page.on('pageerror', (error) => console.error(error.message));
const cdp = await context.newCDPSession(page);
const until = (holds, argument) =>
  page.waitForFunction(holds, argument, { timeout: 120_000, polling: 250 }).catch(async () => {
    const state = await page.evaluate(() => window.egregore?.stats() ?? document.body.innerText);
    throw new Error(`never true: ${holds}: ${JSON.stringify(state)}`);
  });

/** Runs in the page. */
async function walk(seconds) {
  const game = window.egregore;
  const nextFrame = () => new Promise((resolve) => requestAnimationFrame(() => resolve(performance.now())));
  const [before, samples] = [game.stats(), []];
  const sampler = setInterval(() => samples.push(game.stats()), 500);
  const start = await nextFrame();
  let [frames, now] = [0, start];
  game.press(['forward', 'jump'], seconds * 1000);
  for (; now - start < seconds * 1000; frames++) {
    game.look(now - start < seconds * 500 ? 0.8 : 0.8 + Math.PI, 0);
    now = await nextFrame();
  }
  clearInterval(sampler);
  const mean = (name) => samples.reduce((sum, sample) => sum + sample[name], 0) / samples.length;
  const after = game.stats();
  return {
    frameMs: (now - start) / frames,
    triangles: mean('triangles'),
    panoramaShare: mean('panoramaShown'),
    panoramas: after.panoramas - before.panoramas,
    chunksHelped: after.chunksHelped - before.chunksHelped,
  };
}

// The helper compiles its kernels first, which would take long beside a page that draws.
const headers = { authorization: `Bearer ${key}` };
for (let tries = 0; (await (await fetch(`${url}/api/work`, { headers })).json()).stats.parked === 0; tries++) {
  if (tries === 120) throw new Error('the helper never offered a slot');
  await new Promise((resolve) => setTimeout(resolve, 1_000));
}
// On a busy machine, the page may give up on its first requests to a new server.
for (let tries = 0; tries < 3; tries++) {
  await page.goto(`${url}/?walk=Bench`);
  await until(() => window.egregore?.walking() || document.body.innerText.includes('does not answer'));
  if (await page.evaluate(() => window.egregore?.walking())) break;
}
await until(() => window.egregore?.loaded());
for (let i = 0; i < 2 * runs; i++) {
  const isHelped = i % 2 === 1;
  await page.selectOption('#set-drawing-help', isHelped ? 'on' : 'off', { force: true });
  await until((isHelped) => window.egregore.stats().panoramaShown === isHelped, isHelped);
  await until(() => window.egregore.stats().chunksPending === 0);
  await cdp.send('Emulation.setCPUThrottlingRate', { rate: throttle });
  console.log(JSON.stringify({ isHelped, ...(await page.evaluate(walk, seconds)) }));
  await cdp.send('Emulation.setCPUThrottlingRate', { rate: 1 });
}
await browser.close();
process.exit(0);
