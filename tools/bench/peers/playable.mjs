// Alternates first visits to CoinRush and to a Colyseus page, over a slow connection. Another player waits in each
// game. A page is playable when it draws that player; both pages accept key input by then. Prints one JSON line:
//   {"ours": [{"seconds", "bytes", "socketBytes"}], "peer": [...]}
//
//   node playable.mjs URL RUNS MBIT_PER_SECOND RTT_MS
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { Client } from '@colyseus/sdk';
import { connect } from '../../../web/dist-node/node.js';
import { launch } from './browser.mjs';
import { slowLine } from './slow-line.mjs';

/** A new tab's process has started by then. */
const SETTLE_MS = 500;

const [url, runs, megabits, rttMs] = [process.argv[2], ...process.argv.slice(3).map(Number)];
const env = { ...process.env, PAGE: '1', ROOM_PLAYERS: '100', RATE_HZ: '20' };
const colyseus = spawn('node', ['rooms-server.mjs'], { env, stdio: ['pipe', 'pipe', 'inherit'] });
const peerUrl = `http://127.0.0.1:${/ready (\d+)/.exec(await once(colyseus.stdout, 'data'))[1]}`;
const [browser, other] = await Promise.all([launch(), connect(url), new Client(peerUrl).joinOrCreate('field')]);

function watchCanvas() {
  const SKY_BLUE = '#87ceeb';
  const { fill } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fill = function () {
    fill.call(this);
    if (this.fillStyle !== SKY_BLUE) return;
    CanvasRenderingContext2D.prototype.fill = fill;
    console.log(`playable ${performance.now()} ${Date.now()}`);
  };
}

async function visit(server) {
  const line = await slowLine(server, megabits, rttMs);
  const context = await browser.newContext({ viewport: { width: 960, height: 540 } });
  await context.addInitScript(watchCanvas);
  const page = await context.newPage();
  await setTimeout(SETTLE_MS);
  const [message] = await Promise.all([
    page.waitForEvent('console', (message) => message.text().startsWith('playable')),
    page.goto(`${line.url}/index.html?name=Bench`, { waitUntil: 'commit' }),
  ]);
  const [, sinceNavigationMs, endMs] = message.text().split(' ').map(Number);
  await context.close();
  line.close();
  const sum = (isSocket) =>
    line.received.reduce((all, one) => all + (one.atMs <= endMs && one.isSocket === isSocket ? one.bytes : 0), 0);
  return { seconds: sinceNavigationMs / 1000, bytes: sum(false), socketBytes: sum(true) };
}

const [ours, peer] = [[], []];
// The first turn warms both servers up.
for (let i = 0; i <= runs; i++) {
  ours.push(await visit(url));
  peer.push(await visit(peerUrl));
}
other.leave();
await browser.close();
console.log(JSON.stringify({ ours: ours.slice(1), peer: peer.slice(1) }));
process.exit(0);
