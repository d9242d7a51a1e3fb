// Times requests to the studio's module in a tab. Each line on standard input is a JSON array of arrays of base64
// requests. It responds with one JSON line that has the median time for each array: {"medianMs": [...]}.
//
//   node studio.mjs URL
import { createInterface } from 'node:readline';
import { launch } from './browser.mjs';

const browser = await launch();
const page = await browser.newPage();
await page.goto(`${process.argv[2]}/studio`);
await page.waitForSelector('main:not([hidden])', { timeout: 120_000 });
const [line] = await (async () => {
  for await (const read of createInterface({ input: process.stdin })) return [read];
})();
const medianMs = await page.evaluate(async (questions) => {
  const content = await (await (await import('/egregore.js')).join()).module('content').load();
  return questions.map((batch) => {
    const times = batch.map((question) => {
      const bytes = Uint8Array.from(atob(question), (letter) => letter.charCodeAt(0));
      const begun = performance.now();
      content.request(bytes);
      return performance.now() - begun;
    });
    return times.sort((a, b) => a - b)[times.length >> 1];
  });
}, JSON.parse(line));
console.log(JSON.stringify({ medianMs }));
await browser.close();
process.exit();
