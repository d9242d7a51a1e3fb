// node site.mjs FOLDER: checks the built documentation site, served from a subfolder, on a desktop and on a phone.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { chromium } from 'playwright-core';

const SUBFOLDER = '/some/where/';
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

/** Each query must have this page among its first three results. */
const SEARCHES = {
  matchm: 'docs/guides/matchmaking.html',
  'ctx.Random': 'docs/guides/game.html',
  Colyseus: 'docs/comparison.html',
  EGGAME105: 'docs/reference/diagnostics.html',
  TestWorldOptions: 'api/Egregore.Testing.TestWorldOptions.html',
  'turn timer': 'docs/guides/game.html',
  'save player progress': 'docs/guides/shared-tables.html',
  'player disconnects': 'docs/guides/rooms.html',
  'what happens when a player disconnects': 'docs/guides/rooms.html',
  'game over screen': 'docs/guides/rooms.html',
  'play against bots': 'docs/guides/bots.html',
  'phone touch controls': 'docs/guides/look.html',
  'mobile controls': 'docs/guides/look.html',
  hosting: 'docs/guides/online.html',
  reconnect: 'docs/guides/rooms.html',
  'invite friend': 'docs/guides/rooms.html',
  'high score': 'docs/guides/shared-tables.html',
  leaderboard: 'docs/guides/shared-tables.html',
  'add column': 'docs/guides/migrations.html',
  'reset database': 'docs/guides/edit-loop.html',
  'lag compensation': 'docs/guides/action-games.html',
};

const site = process.argv[2];
const read = (path) => readFileSync(join(site, path), 'utf8');

for (const type of ['Game', 'Testing.TestWorld', 'Server.ServerModule', 'Physics.PhysicsModule'])
  assert(existsSync(join(site, `api/Egregore.${type}.html`)), `the API reference lacks ${type}`);

const [index, full] = [read('llms.txt'), read('llms-full.txt')];
const guides = new URL('../../docs/guides/', import.meta.url);
for (const name of readdirSync(guides).filter((name) => name.endsWith('.md'))) {
  assert(index.includes(`](docs/guides/${name})`), `llms.txt lacks ${name}`);
  assert(full.includes(readFileSync(new URL(name, guides), 'utf8')), `llms-full.txt lacks ${name}`);
}
for (const [, path] of index.matchAll(/\]\((.*?)\)/g))
  assert(existsSync(join(site, path)), `llms.txt links to ${path}`);

const server = createServer((request, response) => {
  const { pathname } = new URL(request.url, 'http://site');
  const file = join(site, pathname.slice(SUBFOLDER.length));
  if (!pathname.startsWith(SUBFOLDER) || !existsSync(file)) return response.writeHead(404).end();
  response.writeHead(200, { 'Content-Type': TYPES[extname(file)] ?? 'text/plain' }).end(readFileSync(file));
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const home = `http://127.0.0.1:${server.address().port}${SUBFOLDER}`;
const browser = await chromium.launch({
  executablePath: process.env.EGREGORE_CHROMIUM ?? '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
try {
  await visit('desktop', { viewport: { width: 1280, height: 800 } });
  await visit('phone', { viewport: { width: 390, height: 780 }, isMobile: true, hasTouch: true, colorScheme: 'dark' });
} finally {
  await browser.close();
  server.close();
}

async function visit(device, options) {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(120_000);
  const problems = [];
  const isOwn = (url) => url.startsWith(home) || url.startsWith('blob:');
  page.on('pageerror', (error) => problems.push(error.message));
  page.on('request', (request) => isOwn(request.url()) || problems.push(`loads ${request.url()}`));
  page.on('response', (response) => response.ok() || problems.push(`lacks ${response.url()}`));
  const folder = process.env.EGREGORE_PICTURES;
  const picture = (name) => folder && page.screenshot({ path: join(folder, `site-${device}-${name}.png`) });

  for (const path of ['docs/comparison', 'docs/architecture', 'api/Egregore.Game', 'index']) {
    await page.goto(`${home}${path}.html`);
    await page.waitForFunction(() => window.docfx?.ready && customElements.get('pagefind-modal'));
    await picture(path.split('/').at(-1));
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    assert(width <= options.viewport.width, `${path} is ${width} px wide on a ${device}`);
  }

  await page.locator('#find button').click();
  for (const [query, path] of Object.entries(SEARCHES)) {
    await page.locator('pagefind-modal input').fill(query);
    await page.locator('pagefind-summary', { hasText: query }).waitFor();
    await page.locator(`.pf-result:nth-child(-n + 3) .pf-result-link[href$="${SUBFOLDER}${path}"]`).waitFor();
  }
  await picture('search');
  await page.locator('pagefind-modal a[href*="action-games.html#"]').first().click();
  await page.waitForURL((url) => url.href.startsWith(`${home}docs/guides/action-games.html#`));
  await page.waitForFunction(() => window.docfx?.ready);

  await page.goto(`${home}index.html`);
  await page.getByText('Play it here').click();
  await page.frameLocator('#football iframe').locator('#invite', { hasText: 'Pause' }).waitFor();
  await picture('football');
  assert.deepEqual(problems, []);
  await page.close();
}
