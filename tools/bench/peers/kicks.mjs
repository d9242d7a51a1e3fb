// The players of Play/Kicks.cs: two Football pages in Chromium. For each line of input, one page presses the
// space bar, and the script prints how long each page took to draw the ball moving:
//   {"KickerMs", "KickerFrames", "RivalMs", "IsLinked"}
//
//   node kicks.mjs URL SETUP_AS_JSON
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { launch } from './browser.mjs';

const [SETTLE_MS, RELEASE_MS] = [300, 100];
const [url, { SnapshotHz }] = [process.argv[2], JSON.parse(process.argv[3])];
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

function watchBall() {
  const [BALL_RADIUS, WHITE, VISIBLE_UNITS] = [0.5, '#ffffff', 0.05];
  const { arc } = CanvasRenderingContext2D.prototype;
  let [frames, onMoved] = [0, null];
  addEventListener(
    'keydown',
    ({ timeStamp }) => ([window.pressedMs, frames] = [performance.timeOrigin + timeStamp, 0]),
  );
  CanvasRenderingContext2D.prototype.arc = function (x, y, radius, ...angles) {
    arc.call(this, x, y, radius, ...angles);
    if (radius !== BALL_RADIUS || this.fillStyle !== WHITE) return;
    frames++;
    if (Math.abs(x) > VISIBLE_UNITS) onMoved?.({ atMs: performance.timeOrigin + performance.now(), frames });
  };
  window.watch = () => void (window.moved = new Promise((resolve) => (onMoved = resolve)));
}

async function open(name) {
  // Rendering is in software, so a larger window would lower the frame rate.
  const page = await browser.newPage({ viewport: { width: 320, height: 200 } });
  page.on('pageerror', (error) => console.error(error.message));
  await page.addInitScript(watchBall);
  await page.goto(`${url}/?room=bench&name=${name}`);
  await page.getByText('You are').waitFor({ state: 'attached' });
  await page.evaluate(async () => {
    const { join, linkWithStrangers } = await import('/egregore.js');
    linkWithStrangers(true);
    window.world = await join();
    world.setPrediction('full');
    await world.loadRuntime();
  });
  return page;
}

console.log('waiting');
await lines.next();
const browser = await launch(
  `--unsafely-treat-insecure-origin-as-secure=${url}`,
  '--disable-features=WebRtcHideLocalIpsWithMdns', // the link carries no multicast
  '--disable-gpu',
);
const pages = [await open('Kicker'), await open('Rival')];
const [kicker, rival] = pages;
const isLinked = () => world.players.some((one) => one !== world.me && one.way === 'direct');
if (SnapshotHz === null) await rival.waitForFunction(isLinked);
// The rival runs back and forth, so that there are rollbacks as in a match.
await rival.evaluate(() => world.move(() => ({ move: { y: performance.now() % 500 < 250 ? 127 : -127 } })));
console.log('playing');

while (!(await lines.next()).done) {
  await kicker.evaluate(() => world.placeBall());
  await Promise.all(pages.map((page) => page.waitForFunction(() => Math.abs(world.discs.get(8)?.at.x) < 0.01)));
  await setTimeout(SETTLE_MS);
  await Promise.all(pages.map((page) => page.evaluate(() => watch())));
  await setTimeout(50 + 50 * Math.random());
  await kicker.keyboard.down('Space');
  const [own, other] = await Promise.all(pages.map((page) => page.evaluate(() => moved)));
  await kicker.keyboard.up('Space');
  await setTimeout(RELEASE_MS);
  const pressedMs = await kicker.evaluate(() => pressedMs);
  const [KickerMs, RivalMs] = [own.atMs - pressedMs, other.atMs - pressedMs];
  if (Math.min(KickerMs, RivalMs) < 0)
    throw new Error('The ball is not at rest before the kick: the machine is too busy.');
  console.log(
    JSON.stringify({ KickerMs, KickerFrames: own.frames, RivalMs, IsLinked: await rival.evaluate(isLinked) }),
  );
}
await browser.close();
