import type { Browser, Page } from 'playwright-core';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launch } from '../dev/browser';
import type {} from '../dev/interop';

// Tests in a real browser: the interop modules that need one.
let server: ViteDevServer;
let browser: Browser;
let address: string;
const errors: string[] = [];
/** Each test waits for its own conditions. This timeout only ends a test that hangs, and allows for a busy machine. */
const TIMEOUT = { timeout: 150_000 };

beforeAll(async () => {
  server = await createServer({
    configFile: new URL('../dev/vite.config.ts', import.meta.url).pathname,
    server: { port: 0, host: '127.0.0.1', hmr: false, watch: null },
    logLevel: 'error',
  });
  await server.listen();
  const bound = server.httpServer!.address();
  address = typeof bound === 'object' && bound ? `http://127.0.0.1:${bound.port}` : '';
  browser = await launch();
}, 120_000);

afterAll(async () => {
  await browser?.close();
  await server?.close();
});

async function open(path: string, viewport = { width: 480, height: 300 }, more: object = {}): Promise<Page> {
  const context = await browser.newContext({ viewport, ...more });
  const page = await context.newPage();
  page.setDefaultTimeout(50_000);
  page.on('pageerror', (error) => errors.push(error.message));
  await page.goto(address + path);
  return page;
}

describe('interop in a browser', () => {
  const openChecks = async () => {
    const page = await open('/dev/interop.html');
    await page.waitForFunction(() => window.checks !== undefined);
    return page;
  };

  it('keeps an identity across a reload, differs between tabs, signs and verifies', TIMEOUT, async () => {
    const page = await openChecks();
    const first = await page.evaluate(() => window.checks!.identity());
    expect(first).toMatchObject({ good: true, bad: false, foreign: false, signatureBytes: 64 });
    expect(first.key.length).toBe(65);
    await page.reload();
    await page.waitForFunction(() => window.checks !== undefined);
    expect((await page.evaluate(() => window.checks!.identity())).key).toEqual(first.key);

    const second = await page.context().newPage();
    const keyAt = async (path: string) => {
      await second.goto(address + path);
      await second.waitForFunction(() => window.checks !== undefined);
      return (await second.evaluate(() => window.checks!.identity())).key;
    };
    expect(await keyAt('/dev/interop.html')).not.toEqual(first.key);
    const named = await keyAt('/dev/interop.html?identity=ada');
    expect(await keyAt('/dev/interop.html?identity=bob')).not.toEqual(named);
    expect(await keyAt('/dev/interop.html?identity=ada')).toEqual(named);
    await page.context().close();
  });

  it('stores values, and returns each loaded value once', TIMEOUT, async () => {
    const page = await openChecks();
    expect(await page.evaluate(() => window.checks!.store())).toEqual({
      saved: true,
      length: 3,
      bytes: [1, 2, 3],
      again: 0,
      absent: -1,
    });
    await page.context().close();
  });

  it('opens a direct link, carries both channels, reports a direct pair, closes', TIMEOUT, async () => {
    const page = await openChecks();
    const seen = await page.evaluate(() => window.checks!.link());
    expect(seen).toMatchObject({
      opened: true,
      sent: [0, 0, 3, 1],
      got: [
        { side: 1, type: 0, body: [1, 2] },
        { side: 1, type: 1, body: [3] },
      ],
      closed: true,
      strayed: -1,
    });
    expect(['host', 'prflx']).toContain(seen.stats[0]!.localType);
    expect(seen.stats[0]!.bytesSent).toBeGreaterThan(0);
    await page.context().close();
  });
});

it('throws no error in any page', () => {
  expect(errors).toEqual([]);
});
