// The phone of Phones/PhoneRun.cs. After a line of input, it plays in the bots' room and prints `PhoneFrames`. After
// another, it visits the sample's page with an empty cache, and prints `PhoneVisits`.
//
//   node phone.mjs '{"url", "sample", "players", "seconds", "visits", "throttle"}'
//
// With EGREGORE_PROFILES=FOLDER, it writes CPU profiles of the frames and of the first visit there.
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { launch } from './browser.mjs';
import { play, timeEngine, watchVisit } from './phone-page.mjs';

/** The interpreter compiles its hot loops in this time. It runs unthrottled, to get there sooner. */
const WARM_UP_MS = 6_000;
const SETTLE_MS = 1_000;
const WAIT_MS_MAX = 120_000;

const { url, sample, players, seconds, visits, throttle } = JSON.parse(process.argv[2]);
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
  return { page, cdp, slowDown: () => cdp.send('Emulation.setCPUThrottlingRate', { rate: throttle }) };
}

async function profiled(cdp, name, action) {
  const folder = process.env.EGREGORE_PROFILES;
  if (!folder) return action();
  await cdp.send('Profiler.enable');
  await cdp.send('Profiler.start');
  const result = await action();
  writeFileSync(`${folder}/${sample}-${name}.cpuprofile`, JSON.stringify((await cdp.send('Profiler.stop')).profile));
  return result;
}

/** How long the main threads of all tabs have waited for a core. That time inflates the figures. */
async function queuedMs() {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  return processInfo
    .filter(({ type }) => type === 'renderer')
    .reduce((sum, { id }) => sum + readFileSync(`/proc/${id}/schedstat`, 'utf8').split(' ')[1] / 1e6, 0);
}

async function measureFrames() {
  const { page, cdp, slowDown } = await open();
  await page.evaluate(timeEngine);
  await page.evaluate(play, { sample, players });
  await setTimeout(WARM_UP_MS);
  await slowDown();
  await setTimeout(SETTLE_MS);
  const queuedBeforeMs = await queuedMs();
  const { frames, elapsedMs, links, moving, status, pingMs } = await profiled(cdp, 'frames', () =>
    page.evaluate((ms) => measure(ms), 1000 * seconds),
  );
  const share = (ms) => `${Math.round((100 * ms) / elapsedMs)} %`;
  const queued = share((await queuedMs()) - queuedBeforeMs);
  await page.close();
  const sumMs = frames.reduce((sum, ms) => sum + ms);
  return {
    meanMs: sumMs / frames.length,
    p99Ms: frames.sort((a, b) => a - b)[Math.ceil(0.99 * frames.length) - 1],
    fps: (1000 * frames.length) / elapsedMs,
    note:
      `${frames.length} frames, throttled ${throttle} times, busy ${share(sumMs)}, waiting for a core ${queued}; ` +
      `${players} players, ${moving} moving, ${links} linked; ping ${Math.round(pingMs)} ms` +
      (status === 'live' ? '' : '; THE PHONE LOST ITS CONNECTION'),
  };
}

/** Only the first visit waits for .NET. A room of its own spares the player the wait for a respawn or a countdown. */
async function visit(number) {
  const { page, cdp, slowDown } = await open();
  await page.addInitScript(watchVisit);
  await slowDown();
  const load = async (name) => {
    const reported = page.waitForEvent('console', (message) => message.text().includes(`"${name}"`));
    await page.goto(`${url}/?room=visit-${number}&name=Phone`, { waitUntil: 'commit' });
    return JSON.parse((await reported).text());
  };
  const result = await (number === 0 ? profiled(cdp, 'visit', () => load('freezeMs')) : load('playableS'));
  await page.close();
  return result;
}

console.log('waiting');
await lines.next();
const browser = await launch(
  `--unsafely-treat-insecure-origin-as-secure=${url}`,
  '--disable-features=WebRtcHideLocalIpsWithMdns', // the link carries no multicast
  '--disable-gpu-compositing',
  '--disable-accelerated-2d-canvas',
);
console.log(JSON.stringify(await measureFrames()));
await lines.next();
const results = [];
while (results.length < visits) results.push(await visit(results.length));
await browser.close();
console.log(JSON.stringify({ ...results[0], playableS: results.map(({ playableS }) => playableS) }));
process.exit(0);
