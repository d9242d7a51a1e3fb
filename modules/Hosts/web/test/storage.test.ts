// IndexedDB in Chromium, whose connections the page closes as iOS does.
import type { Page } from 'playwright-core';
import { beforeEach, expect, it, vi } from 'vitest';
import { servePages } from './pages';
import type {} from './storage-page';

vi.setConfig({ testTimeout: 150_000, hookTimeout: 200_000 });
const { browser, urlOf } = servePages();
let page: Page;

beforeEach(async () => {
  page = await browser().newPage();
  await page.goto(urlOf('storage-page.html'), { timeout: 120_000 });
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
