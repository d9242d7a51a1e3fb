// What it costs a tab to watch a neighbour, for a server that runs Egregore.Bench.Tab. Each line on standard input is a
// run, answered with one JSON line: {"watchS": seconds for all states, "signed": a second, "verified": a second}.
// WebCrypto gets 64 signatures at a time, as a participant gives it.
//
//   node immunity.mjs URL STATES SIGNATURES
import { createInterface } from 'node:readline';
import { launch } from './browser.mjs';

const [url, states, signatures] = process.argv.slice(2);
const browser = await launch();
const page = await browser.newPage();
await page.goto(url);

const run = async ([states, signatures]) => {
  const { join } = await import('/egregore.js');
  const watch = (await join()).module('watch');
  const question = new Uint8Array(new Int32Array([states]).buffer);
  const seconds = async (work) => {
    const begun = performance.now();
    await work();
    return (performance.now() - begun) / 1_000;
  };

  // The first call also makes the walk.
  if (watch.request(question)[0] !== 1) throw new Error('an honest walk is held against the player');
  const watchS = await seconds(() => watch.request(question));

  const way = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await crypto.subtle.generateKey(way, false, ['sign', 'verify']);
  const bytes = new Uint8Array(100);
  const signature = await crypto.subtle.sign(way, keys.privateKey, bytes);
  const perSecond = async (work) => {
    const many = async () => {
      for (let i = 0; i < signatures; i += 64) await Promise.all(Array.from({ length: 64 }, work));
    };
    return (Math.ceil(signatures / 64) * 64) / (await seconds(many));
  };
  const signed = await perSecond(() => crypto.subtle.sign(way, keys.privateKey, bytes));
  const verified = await perSecond(() => crypto.subtle.verify(way, keys.publicKey, signature, bytes));
  return { watchS, signed, verified };
};

for await (const _ of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await page.evaluate(run, [Number(states), Number(signatures)])));
}
await browser.close();
