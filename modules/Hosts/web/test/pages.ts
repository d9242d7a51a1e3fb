import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Browser } from 'playwright-core';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, beforeAll } from 'vitest';
import { launch } from '@web/dev/browser';

/** Serves this folder's pages and runs Chromium, for the tests of one file. */
export function servePages(): { browser: () => Browser; urlOf: (file: string) => string } {
  const cacheDir = mkdtempSync(`${tmpdir()}/egregore-pages-`);
  let server: ViteDevServer;
  let browser: Browser;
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
  afterAll(async () => {
    await browser?.close();
    await server?.close();
    rmSync(cacheDir, { recursive: true });
  });
  return { browser: () => browser, urlOf: (file) => `${server.resolvedUrls!.local[0]}test/${file}` };
}
