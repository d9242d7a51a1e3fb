// The page of Phones/PhoneMatch.cs. After a line of input, it plays in the bots' room and prints `PhonePlay`. After
// another, it visits the sample's page with an empty cache, and prints each `PhoneVisit`.
//
//   node phone.mjs '{"url", "sample", "players", "seconds", "visits", "symbols"}'
//
// With EGREGORE_PROFILES=FOLDER, it writes a CPU profile of the match and a trace of each visit there.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { launch } from './browser.mjs';
import { play, watchVisit } from './phone-page.mjs';
import { interpretedShare, longestTaskMs, nameFunctions } from './phone-profile.mjs';

/** The interpreter compiles its hot loops in this time, and Chromium optimizes the hot WebAssembly. */
const WARM_UP_MS = 10_000;
const PROFILE_MS = 5_000;
const SAMPLE_US = 200;
const WAIT_MS_MAX = 120_000;

const { url, sample, players, seconds, visits, symbols } = JSON.parse(process.argv[2]);
const profiles = process.env.EGREGORE_PROFILES;
const code = existsSync(symbols) ? 'compiled' : 'interpreted';
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function open() {
  // Over HTTPS, Chromium would ask for Brotli by itself.
  const extraHTTPHeaders = { 'Accept-Encoding': 'gzip, br' };
  const page = await browser.newPage({ viewport: { width: 640, height: 360 }, extraHTTPHeaders });
  page.setDefaultTimeout(WAIT_MS_MAX);
  page.on('pageerror', (error) => console.error(error.message));
  const cdp = await page.context().newCDPSession(page);
  // Any document of the server starts the tab's process.
  await page.goto(`${url}/health`);
  return { page, cdp };
}

/** The main thread's CPU time so far. It does not grow while the thread waits for a core. */
async function cpuTime(cdp) {
  const { metrics } = await cdp.send('Performance.getMetrics');
  const ms = (name) => 1000 * metrics.find((metric) => metric.name === name).value;
  return { scriptsMs: ms('ScriptDuration'), tasksMs: ms('TaskDuration') };
}

/** The profiler takes time of its own, so it runs after the measurement. */
async function profile(cdp) {
  await cdp.send('Profiler.enable');
  await cdp.send('Profiler.setSamplingInterval', { interval: SAMPLE_US });
  await cdp.send('Profiler.start');
  await setTimeout(PROFILE_MS);
  const recorded = (await cdp.send('Profiler.stop')).profile;
  nameFunctions(recorded, readFileSync(symbols, 'utf8'));
  if (profiles) writeFileSync(`${profiles}/${sample}.cpuprofile`, JSON.stringify(recorded));
  return recorded;
}

async function measurePlay() {
  const { page, cdp } = await open();
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
  const late = setTimeout(WAIT_MS_MAX).then(() => 'late');
  if (await Promise.race([page.evaluate(play, { sample, players }), late]))
    throw new Error(`the match of ${players} players has not begun`);
  await setTimeout(WARM_UP_MS);
  const before = await cpuTime(cdp);
  const { frames, elapsedMs, crowd, status, pingMs } = await page.evaluate((ms) => measure(ms), 1000 * seconds);
  const after = await cpuTime(cdp);
  const eachSecond = (amount) => (1000 * amount) / elapsedMs;
  const share = code === 'compiled' ? interpretedShare(await profile(cdp)) : null;
  await page.close();
  return {
    cpuMs: eachSecond(after.scriptsMs - before.scriptsMs),
    interpretedShare: share,
    note:
      `${Math.round(eachSecond(after.tasksMs - before.tasksMs))} ms in all tasks, ` +
      `${Math.round(eachSecond(frames))} frames a second; ` +
      `${crowd}; ping ${Math.round(pingMs)} ms` +
      (status === 'live' ? '' : '; THE PAGE LOST ITS CONNECTION'),
  };
}

/** A room of its own spares the player the wait for a respawn or a countdown. */
async function visit(number) {
  const { page } = await open();
  await page.addInitScript(watchVisit);
  const countBytes = watchDownloads(page);
  const categories = ['disabled-by-default-devtools.timeline', 'blink.user_timing'];
  if (profiles) categories.push('devtools.timeline', 'disabled-by-default-v8.cpu_profiler');
  await browser.startTracing(page, { categories });
  const reported = page.waitForEvent('console', (message) => message.text().includes('"predictsS"'));
  await page.goto(`${url}/?room=visit-${number}&name=Phone`, { waitUntil: 'commit' });
  const times = JSON.parse((await reported).text());
  const trace = await browser.stopTracing();
  const downloadBytes = await countBytes();
  await page.close();
  if (profiles) writeFileSync(`${profiles}/${sample}-${code}-visit-${number}.json`, trace);
  return { ...times, freezeMs: longestTaskMs(JSON.parse(trace).traceEvents), downloadBytes };
}

/** Returns a function that adds up their bytes. */
function watchDownloads(page) {
  const sizes = [];
  page.on('requestfinished', (request) => {
    if (!/^blob:|physics\.wasm/.test(request.url())) sizes.push(request.sizes());
  });
  return async () =>
    (await Promise.all(sizes)).reduce((sum, size) => sum + size.responseHeadersSize + size.responseBodySize, 0);
}

console.log('waiting');
await lines.next();
const browser = await launch(
  `--unsafely-treat-insecure-origin-as-secure=${url}`,
  '--disable-features=WebRtcHideLocalIpsWithMdns', // the link carries no multicast
  '--disable-gpu-compositing',
  '--disable-accelerated-2d-canvas',
);
console.log(JSON.stringify(await measurePlay()));
await lines.next();
const results = [];
while (results.length < visits) results.push(await visit(results.length));
await browser.close();
console.log(JSON.stringify(results));
process.exit(0);
