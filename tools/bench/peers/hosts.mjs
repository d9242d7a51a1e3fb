// The players of Hosts/HostsArea.cs. It answers each line of input with a line of JSON:
//   meet COUNT   links this many devices through the server, and leaves them linked
//   match MS     plays Football among friends for this long, kills the host's browser, and prints `Match`
//
//   node hosts.mjs URL
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { launch } from './browser.mjs';

const GUESTS = 3;
const url = process.argv[2];
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const devices = [];

const openBrowser = () =>
  launch(
    `--unsafely-treat-insecure-origin-as-secure=${url}`,
    '--disable-features=WebRtcHideLocalIpsWithMdns', // the link carries no multicast
    '--disable-gpu',
  );

async function openPage(owner) {
  const page = await owner.newPage({ viewport: { width: 320, height: 200 }, serviceWorkers: 'block' });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => console.error(error.message));
  // Any document of the server will do.
  await page.goto(`${url}/health`);
  return page;
}

async function meet(count) {
  while (devices.length < count) devices.push(await openPage(browser));
  for (const page of devices) await page.evaluate(() => window.meeting?.close());
  const secret = `${Math.random()}`;
  for (const [others, page] of devices.entries()) await page.evaluate(link, { secret, others });
  return {};
}

async function link({ secret, others }) {
  const { meetAnonymously } = await import('/modules/hosts/anonymous.js');
  window.game ??= await (await fetch('/_egregore/game.json')).json();
  const { promise, resolve } = Promise.withResolvers();
  if (others === 0) resolve();
  window.meeting = await meetAnonymously(secret, game, { linked: () => --others || resolve(), unlinked() {} });
  await promise;
}

async function match(playMs) {
  const hostBrowser = await openBrowser();
  const host = await openPage(hostBrowser);
  const invitation = await host.evaluate(play, { host: 'friends' });
  const guests = [];
  while (guests.length < GUESTS) {
    guests.push(await openPage(browser));
    await guests.at(-1).evaluate(play, { invitation });
  }
  await host.waitForFunction(() => world.host.successor !== null);
  // The interpreter compiles its hot loops in this time.
  await setTimeout(playMs);

  const { processInfo } = await (await hostBrowser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  const read = async () => ({
    HostBytes: await host.evaluate(sentBytes),
    GuestBytes: await guests.at(-1).evaluate(sentBytes),
    WorkerPercent: 100 * cpuSeconds(processInfo, 'DedicatedWorker'),
    BrowserPercent: 100 * cpuSeconds(processInfo, ''),
    seconds: performance.now() / 1000,
  });
  const before = await read();
  await setTimeout(playMs);
  const { seconds, ...after } = await read();
  const rates = Object.keys(after).map((name) => [name, (after[name] - before[name]) / (seconds - before.seconds)]);

  for (const page of guests) await page.evaluate(watchMigration);
  const killedMs = Date.now();
  // The browser leads the group of all its processes.
  process.kill(-processInfo.find(({ type }) => type === 'browser').id, 'SIGKILL');
  const resumedMs = [];
  for (const page of guests) resumedMs.push(await (await page.waitForFunction(() => window.resumedMs)).jsonValue());
  for (const page of guests) await page.close();
  return { MigrationS: (Math.max(...resumedMs) - killedMs) / 1000, ...Object.fromEntries(rates) };
}

async function play(options) {
  window.connections = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration) {
      super(configuration);
      connections.push(this);
    }
  };
  const { join } = await import('/egregore.js');
  window.world = await join({ name: 'Friend', hostUi: 'none', ...options });
  world.setPrediction('full');
  await world.loadRuntime();
  world.move(() => ({ move: { y: performance.now() % 800 < 400 ? 127 : -127 } }));
  return world.host.invitation.code;
}

/** A guest plays again when its session has been lost, and is live with another host. */
function watchMigration() {
  const old = world.host.player;
  let wasLost = false;
  world.onStatus(({ status }) => {
    if (status !== 'live') wasLost = true;
    else if (wasLost && world.host.player !== old) window.resumedMs ??= Date.now();
  });
}

async function sentBytes() {
  const IP_AND_UDP_BYTES = 28;
  const reports = await Promise.all(connections.map((connection) => connection.getStats()));
  const transports = reports.flatMap((report) => [...report.values()]).filter(({ type }) => type === 'transport');
  return transports.reduce((sum, { bytesSent, packetsSent }) => sum + bytesSent + IP_AND_UDP_BYTES * packetsSent, 0);
}

/** The CPU time of the threads whose names begin with a prefix. */
function cpuSeconds(processes, prefix) {
  return processes
    .flatMap(({ id }) => readdirSync(`/proc/${id}/task`).map((thread) => `/proc/${id}/task/${thread}`))
    .filter((thread) => readFileSync(`${thread}/comm`, 'utf8').startsWith(prefix))
    .reduce((sum, thread) => sum + readFileSync(`${thread}/schedstat`, 'utf8').split(' ')[0] / 1e9, 0);
}

console.log('waiting');
await lines.next();
const browser = await openBrowser();
console.log('playing');
for await (const line of lines) {
  const [command, amount] = line.split(' ');
  console.log(JSON.stringify(await { meet, match }[command](Number(amount))));
}
await browser.close();
