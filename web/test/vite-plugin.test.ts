import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build, createLogger, createServer, type InlineConfig } from 'vite';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import egregore, { type EgregoreOptions } from '../npm/vite.js';

let game: string;
let errors: string[];

beforeEach(() => {
  errors = [];
  game = mkdtempSync(join(tmpdir(), 'egregore-page-'));
  mkdirSync(join(game, 'page'));
  writeFileSync(join(game, 'page/index.html'), '<!doctype html><script type="module" src="/main.js"></script>');
  writeFileSync(join(game, 'page/main.js'), 'document.title = "the page";');
  return () => rmSync(game, { recursive: true });
});

function configOf(options?: EgregoreOptions): InlineConfig {
  const customLogger = { ...createLogger('silent'), error: (text: string) => void errors.push(text) };
  const server = { host: '127.0.0.1', port: 0 };
  return { root: join(game, 'page'), configFile: false, customLogger, plugins: [egregore(options)], server };
}

const hostOf = (server: Pick<Server, 'address'>) => `127.0.0.1:${(server.address() as AddressInfo).port}`;

/** Starts Vite's development server, and gives its host. */
async function serve(options?: EgregoreOptions): Promise<string> {
  const vite = await (await createServer(configOf(options))).listen();
  onTestFinished(() => vite.close());
  return hostOf(vite.httpServer!);
}

/** A server that answers each request and each upgrade with what it has received. */
async function echo(): Promise<Server> {
  const server = createHttpServer(({ method, url, headers }, response) =>
    response.end(`${method} ${headers.host}${url}`),
  );
  server.on('upgrade', ({ url }, socket) =>
    socket.end(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nX-Path: ${url}\r\n\r\n`),
  );
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  onTestFinished(() => void server.close());
  return server;
}

describe('the development server', () => {
  it('serves the page, and forwards all other requests with their Host header', async () => {
    const host = await serve({ server: `http://${hostOf(await echo())}` });
    const text = async (path: string, init?: RequestInit) => (await fetch(`http://${host}${path}`, init)).text();

    expect(await text('/?room=red')).toContain('/@vite/client');
    expect(await text('/main.js')).toContain('the page');
    for (const path of ['/egregore.js', '/_egregore/game.json', '/where/red', '/assets/a.css', '/console.html', '/any'])
      expect(await text(path)).toBe(`GET ${host}${path}`);
    expect(await text('/api/rooms', { method: 'POST', body: '{}' })).toBe(`POST ${host}/api/rooms`);
  });

  it("forwards WebSockets, except Vite's own", async () => {
    const host = await serve({ server: `http://${hostOf(await echo())}` });
    const upgrade = (path: string, protocol: string) =>
      new Promise((resolve, reject) => {
        const headers = {
          connection: 'Upgrade',
          upgrade: 'websocket',
          'sec-websocket-version': '13',
          'sec-websocket-key': btoa('0123456789abcdef'),
          'sec-websocket-protocol': protocol,
        };
        request(`http://${host}${path}`, { headers })
          .on('upgrade', (response, socket) => (socket.destroy(), resolve(response.headers['x-path'])))
          .on('error', reject)
          .end();
      });

    expect(await upgrade('/ws/red?ticket=1', 'egregore')).toBe('/ws/red?ticket=1');
    expect(await upgrade('/', 'vite-hmr')).toBeUndefined();
  });

  it('answers at once and says why if the server is down', async () => {
    const gone = await echo();
    const server = `http://${hostOf(gone)}`;
    const host = await serve({ server });
    gone.close();

    expect((await fetch(`http://${host}/where`)).status).toBe(502);
    expect(errors).toEqual([`egregore: no server answers at ${server}. Start it with dotnet run.`]);
  });

  it('names a wrong option', async () => {
    await expect(serve()).rejects.toThrow(`${game} has no .csproj`);
    expect(() => egregore({ server: 'localhost:5170' })).toThrow("server is 'localhost:5170'");
  });
});

describe('the build', () => {
  it('writes wwwroot with relative addresses, and replaces its own output', async () => {
    await build(configOf());
    writeFileSync(join(game, 'wwwroot/stale.js'), '');
    await build(configOf());

    expect(readFileSync(join(game, 'wwwroot/index.html'), 'utf8')).toContain('src="./assets/');
    expect(existsSync(join(game, 'wwwroot/stale.js'))).toBe(false);
  });

  it('keeps a wwwroot that was written by hand', async () => {
    mkdirSync(join(game, 'wwwroot'));
    writeFileSync(join(game, 'wwwroot/index.html'), 'by hand');

    await expect(build(configOf())).rejects.toThrow('would delete the files');
    expect(readFileSync(join(game, 'wwwroot/index.html'), 'utf8')).toBe('by hand');
  });
});
