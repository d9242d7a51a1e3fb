// node site.mjs FOLDER: the built documentation site has the API, and its logo leaves the menu free.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';

const site = process.argv[2];
assert(existsSync(join(site, 'index.html')), 'the site has no index.html');
for (const type of ['Game', 'Testing.TestWorld', 'Server.ServerModule', 'Physics.PhysicsModule'])
  assert(existsSync(join(site, `api/Egregore.${type}.html`)), `the API reference lacks ${type}`);
const browser = await chromium.launch({
  executablePath: process.env.EGREGORE_CHROMIUM ?? '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  await page.route('**', (route) => {
    const path = join(site, new URL(route.request().url()).pathname);
    return existsSync(path) ? route.fulfill({ path }) : route.abort();
  });
  await page.goto('http://site.test/index.html');
  const menu = await page.locator('#navbar .nav-link').first().boundingBox();
  const brand = await page.locator('.navbar-brand').evaluate((link) => {
    const range = document.createRange();
    range.selectNodeContents(link);
    return range.getBoundingClientRect().toJSON();
  });
  const header = await page.locator('header').first().boundingBox();
  assert(brand.right <= menu.x, `the logo and the name end at ${brand.right} px, the menu begins at ${menu.x} px`);
  assert(brand.height <= header.height, `the logo is ${brand.height} px high, the header ${header.height} px`);
} finally {
  await browser.close();
}
