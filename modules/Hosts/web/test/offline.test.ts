// The service worker and its page, in a real browser, with a game that consists of its release's number.
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, Page } from 'playwright-core';
import { transformWithOxc } from 'vite';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { launch } from '@web/dev/browser';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const WORKER = read('../../Egregore.Hosts.Server/offline.js');
const RULES = '_egregore/host/rules.dll';
const FILES = ['index.html', 'main.js', 'offline.js', RULES, 'music.ogg', '_egregore/game.json'];

let browser: Browser;
let script: string;
let server: Server;
let root: string;
let page: Page;
let release: number;
let isReachable: (file: string) => boolean;

function contentOf(file: string): string {
  if (file === 'offline.js') return script;
  if (file === 'index.html') return `${release}<script type="module" src="main.js"></script>`;
  if (file === 'main.js') return `window.release = ${release};`;
  if (file === '_egregore/game.json') return JSON.stringify({ hash: `${release}`, hosts: {} });
  if (file !== 'egregore-offline.js') return `${release}`;
  return `const BUILD = '${release}', VERSION = BUILD, FILES = ${JSON.stringify(FILES)};\n${WORKER}`;
}

const call = (code: string) => page.evaluate(`import('./offline.js').then((offline) => offline.${code})`);
const fetchRules = () => page.evaluate(`fetch('${RULES}').then((response) => response.text(), () => 'none')`);
const mayWrite = (build: number) => call(`isOnlyRelease('${root}', '${build}')`);

/** Opens the game, and resolves to the releases of its page and its rules. */
async function visit(): Promise<unknown[]> {
  await page.goto(root);
  return [await page.innerText('body'), await fetchRules()];
}

beforeAll(async () => {
  script = (await transformWithOxc(read('../offline.ts'), 'offline.ts')).code;
  browser = await launch();
}, 120_000);

afterAll(() => browser?.close());

beforeEach(async () => {
  release = 1;
  isReachable = () => true;
  server = createServer((request, response) => {
    const file = request.url!.slice(1) || 'index.html';
    if (!isReachable(file)) return void response.destroy();
    response.setHeader('content-type', file.endsWith('.js') ? 'text/javascript' : 'text/html');
    // As many static hosts do.
    response.setHeader('cache-control', 'max-age=600').end(contentOf(file));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  root = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  page = await browser.newPage();
  await page.goto(root);
  await call(`keepOffline('${root}')`);
  await page.waitForFunction('navigator.serviceWorker.controller');
});

afterEach(async () => {
  await page.close();
  server.close();
});

it('stores a new release before that may change a save', async () => {
  release = 2;
  expect(await visit()).toEqual(['2', '2']);
  expect(await mayWrite(2)).toBe(true);

  isReachable = () => false;
  expect(await visit()).toEqual(['2', '2']);
  expect([await mayWrite(1), await mayWrite(2)]).toEqual([false, true]);
});

it('gives a new page no script that an earlier page has loaded', async () => {
  await visit();
  release = 2;
  await visit();
  expect(await page.evaluate('window.release')).toBe(2);
});

it('stays with the old release if the new one cannot be stored', async () => {
  release = 2;
  isReachable = (file) => file !== 'music.ogg';
  expect(await visit()).toEqual(['2', '2']);
  expect(await mayWrite(2)).toBe(false);

  await call(`holdStoredRelease('${root}')`);
  expect(await visit()).toEqual(['1', '1']);
  expect(await mayWrite(1)).toBe(true);
  expect(await visit()).toEqual(['2', '2']);
});

it('gives a new page no old rules when the network fails', async () => {
  release = 2;
  isReachable = (file) => file === 'index.html' || file.endsWith('.json');
  expect(await visit()).toEqual(['2', 'none']);

  isReachable = () => false;
  expect(await visit()).toEqual(['1', '1']);
});

it('gives an open page no new rules', async () => {
  release = 2;
  expect(await fetchRules()).toBe('1');
});
