// The maker of `bench edit`: two Chromium pages play Football, while this script edits its rules and its page.
// Arguments: the address of `egregore dev`, and the game's folder. Each line of input is `rule` or `page`, and is
// answered with the seconds from saving the file until both pages show the change.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { launch } from './browser.mjs';

const [url, folder] = process.argv.slice(2);
const BALL = 8;
const MOVE_BALL = 'At = ball.At + ball.Velocity, ';
const [rules, html] = ['Movement.cs', 'wwwroot/index.html'].map((name) => {
  const original = readFileSync(`${folder}/${name}`, 'utf8');
  return (from, to) => {
    assert(original.includes(from), `${name} lacks ${from}`);
    writeFileSync(`${folder}/${name}`, original.replace(from, to));
  };
});

const browser = await launch();
const pages = [];
for (const name of ['Ada', 'Bob']) {
  pages.push(await (await browser.newContext({ viewport: { width: 640, height: 480 } })).newPage());
  await pages.at(-1).goto(`${url}/?room=edits&name=${name}`);
}
const untilBoth = (test, argument) =>
  Promise.all(pages.map((page) => page.waitForFunction(test, argument, { polling: 10, timeout: 60_000 })));
const isPlaying = () => window.egregoreDev?.world?.hasRuntime && window.egregoreDev.world.members.size === 2;
const readRows = () =>
  pages[0].evaluate((id) => {
    const { members, powerUps, discs, scores } = window.egregoreDev.world;
    const kept = [[...members].sort((a, b) => a.seat - b.seat), powerUps.size, discs.size, scores.size];
    return { kept, ticks: discs.get(id).powerTicks, goals: scores.get(0).blue + scores.get(0).red };
  }, BALL);
await untilBoth(isPlaying);
console.log('playing');

let edits = 0;
for await (const kind of createInterface({ input: process.stdin })) {
  const [before, started] = [await readRows(), performance.now()];
  const seconds = () => (performance.now() - started) / 1000;
  const result = {};
  edits++;
  if (kind === 'rule') {
    // The ball uses neither of these fields. One shows the rule, and the other counts ticks since the kick-off.
    rules(MOVE_BALL, `${MOVE_BALL}KickTicks = ${edits}, PowerTicks = ball.PowerTicks + 1, `);
    await untilBoth(([id, edit]) => window.egregoreDev?.world?.discs.get(id)?.kickTicks === edit, [BALL, edits]);
    result.shownS = seconds();
    await untilBoth(isPlaying);
    result.runsS = seconds();
  } else {
    html('<title>', `<title>${edits} `);
    await untilBoth((edit) => document.title.startsWith(`${edit} `) && document.readyState === 'complete', edits);
    result.shownS = seconds();
    await untilBoth(isPlaying);
    result.runsS = seconds();
  }
  const after = await readRows();
  assert.deepEqual(after.kept, before.kept, `edit ${edits} has lost rows`);
  // A kick-off resets the ball, so only the run as a whole shows whether edits do.
  console.log(JSON.stringify({ ...result, hasContinued: after.ticks >= before.ticks && after.goals >= before.goals }));
}
await browser.close();
