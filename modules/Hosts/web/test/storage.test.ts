// IndexedDB in Chromium, whose connections the page closes as iOS does.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Browser, Page } from 'playwright-core';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { launch } from '@web/dev/browser';
import type {} from './storage-page';

vi.setConfig({ testTimeout: 150_000, hookTimeout: 200_000 });
const cacheDir = mkdtempSync(`${tmpdir()}/egregore-storage-`);
let server: ViteDevServer;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  server = await createServer({
    configFile: new URL('../../../../web/dev/vite.config.ts', import.meta.url).pathname,
    root: new URL('..', import.meta.url).pathname,
    server: { port: 0, host: '127.0.0.1', hmr: false, watch: null },
    optimizeDeps: { noDiscovery: true },
    cacheDir,
    logLevel: 'error',
  });
  await server.listen();
  browser = await launch();
});

beforeEach(async () => {
  page = await browser.newPage();
  await page.goto(`${server.resolvedUrls!.local[0]}test/storage-page.html`, { timeout: 120_000 });
});

afterAll(async () => {
  await browser?.close();
  await server?.close();
  rmSync(cacheDir, { recursive: true });
});

it("reads and writes a player's values after the browser has closed the database", async () => {
  expect(await page.evaluate(() => window.storage.values())).toEqual({
    read: 1,
    areStored: [true, true],
    problems: [],
  });
});

it.each([
  ['closed', false],
  ['deleted', true],
])("keeps a game's files whole after the browser has %s the database", async (_, isDeleted) => {
  expect(await page.evaluate((deletes) => window.storage.files(deletes), isDeleted)).toEqual({
    files: [
      ['first', 1],
      ['saves/0', 4],
      ['third', 3],
    ],
    problems: [],
  });
});
