// Measures the cost of signatures in a tab. Each line on standard input starts a run, which prints one JSON line with
// the rates per second: {"signed", "verified"}. WebCrypto gets 64 signatures at a time, as it does in a client.
//
//   node immunity.mjs URL SIGNATURES
import { createInterface } from 'node:readline';
import { launch } from './browser.mjs';

const [url, signatures] = process.argv.slice(2);
const browser = await launch();
const page = await browser.newPage();
await page.goto(url);

const run = async (signatures) => {
  const seconds = async (work) => {
    const begun = performance.now();
    await work();
    return (performance.now() - begun) / 1_000;
  };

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
  return { signed, verified };
};

for await (const _ of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await page.evaluate(run, Number(signatures))));
}
await browser.close();
