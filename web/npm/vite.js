import { spawn } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

/** Marks an output folder as generated, for Git and for the next build. */
const MARKER = '.gitignore';

/** The servers that this process runs, by the game's folder. They outlive the restarts of Vite's own server. */
const started = (globalThis[Symbol.for('egregore.servers')] ??= new Map());

export default function egregore({ game = '..', server = process.env.EGREGORE_SERVER, timeoutMs = 120_000 } = {}) {
  if (server && !/^https?:\/\/[^/]/.test(server))
    throw new Error(`egregore: server is '${server}'; it must be an address such as http://127.0.0.1:5170.`);
  let folder, target, proxy, output;
  return {
    name: 'egregore',

    async config(config, { command, isPreview }) {
      folder = resolve(config.root ?? '.', game);
      if (command === 'serve' && !isPreview) target = new URL(server || (await addressFor(folder)));
      return {
        // As on the game's server, a path without a file does not fall back to index.html.
        appType: 'mpa',
        // Relative addresses also work under a path prefix.
        base: config.base ?? './',
        build: { outDir: join(folder, 'wwwroot'), emptyOutDir: true, ...config.build },
        // Vite reserves /@ for itself. This entry only makes it create the proxy that is used below.
        server: target && { proxy: { '/@egregore': { target: target.href, configure: (own) => (proxy = own) } } },
      };
    },

    configResolved({ root, build }) {
      if (build.write && build.emptyOutDir) output = resolve(root, build.outDir);
    },

    buildStart() {
      if (target || !output) return;
      if (existsSync(output) && readdirSync(output).length > 0 && !existsSync(join(output, MARKER)))
        this.error(`The build would delete the files in ${output}. Move them to the page's folder public first.`);
    },

    generateBundle() {
      if (output) this.emitFile({ type: 'asset', fileName: MARKER, source: '# Each build replaces this folder.\n*\n' });
    },

    // It shows compile errors, and reloads the page after a change to the rules.
    transformIndexHtml: () =>
      target && !server ? [{ tag: 'script', attrs: { src: '/_egregore/dev/client.js' } }] : [],

    configureServer({ config, httpServer, middlewares }) {
      if (!server) httpServer?.once('listening', () => start(folder, config, httpServer.address().port));
      const whenUp = async (fail, pass) => {
        const problem = await whyDown(target, started.get(folder), timeoutMs);
        if (!problem) return pass();
        config.logger.error(`egregore: ${problem}`);
        fail();
      };
      httpServer?.on('upgrade', (request, socket, head) => {
        if (/^vite-/.test(request.headers['sec-websocket-protocol']) || hasOwnProxy(request.url, config)) return;
        socket.on('error', () => socket.destroy());
        void whenUp(
          () => socket.destroy(),
          () => proxy.ws(request, socket, head),
        );
      });
      // After Vite's own handlers: the game's server gets whatever they do not have, so there is no list of paths.
      return () =>
        middlewares.use((request, response, next) => {
          const [path] = request.url.split('?');
          if (path.endsWith('.html') && existsSync(join(config.root, path))) return next();
          void whenUp(
            () => response.writeHead(502).end(),
            () => proxy.web(request, response),
          );
        });
    },
  };
}

/** Whether the page's own `server.proxy` takes a path. */
function hasOwnProxy(path, { server }) {
  return Object.keys(server.proxy).some((key) => (key[0] === '^' ? RegExp(key).test(path) : path.startsWith(key)));
}

/** A free port for the game's server, which stays the same for this process. */
async function addressFor(folder) {
  if (!started.has(folder)) {
    if (!existsSync(folder) || !readdirSync(folder).some((name) => name.endsWith('.csproj')))
      throw new Error(`egregore: ${folder} has no .csproj. Name the game's folder: egregore({ game: '../MyGame' }).`);
    const probe = createServer();
    await new Promise((listening) => probe.listen(0, '127.0.0.1', listening));
    started.set(folder, { address: `http://127.0.0.1:${probe.address().port}` });
    await new Promise((closed) => probe.close(closed));
  }
  return started.get(folder).address;
}

/** Runs `egregore dev`, which also writes the game's types. */
function start(folder, { logger, server }, port) {
  const own = started.get(folder);
  if (own.child) return;
  const args = ['run', '--', 'dev', '--url', own.address];
  const env = { ...process.env, EgregoreBuildPage: 'false' };
  // In a process group of its own, because a signal to `dotnet run` alone leaves the server running.
  const detached = process.platform !== 'win32';
  const child = (own.child = spawn('dotnet', args, { cwd: folder, env, detached, stdio: ['ignore', 'pipe', 'pipe'] }));
  // The links that the server prints should lead to the page that is being edited.
  const shown = `${server.https ? 'https' : 'http'}://localhost:${port}`;
  const serverAddress = RegExp(`http://(127\\.0\\.0\\.1|localhost):${new URL(own.address).port}`, 'g');
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => logger.info(line.replace(serverAddress, shown)));
  const end = (problem) => logger.error(`egregore: ${(own.problem = problem)}`);
  child.on('error', ({ message }) => end(`dotnet cannot be started (${message}). Install the .NET 11 SDK.`));
  child.on('exit', (code) => code && end(`egregore dev has ended with code ${code}. Its output above says why.`));
  process.once('exit', () => {
    if (child.pid && child.exitCode === null && !child.signalCode) process.kill(detached ? -child.pid : child.pid);
  });
  // By default, these end Node without the event above. Vite itself exits on SIGTERM.
  for (const signal of ['SIGINT', 'SIGHUP']) process.once(signal, () => process.exit());
}

/** Waits while the server is built or restarted. Resolves to null when it listens, and otherwise to the reason. */
async function whyDown({ origin, hostname, port, protocol }, own, timeoutMs) {
  const address = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || (protocol === 'https:' ? 443 : 80) };
  for (const deadline = Date.now() + timeoutMs; ; await sleep(200)) {
    const socket = connect({ ...address, timeout: timeoutMs });
    const isUp = await new Promise((settle) => {
      socket.on('connect', () => settle(true));
      socket.on('error', () => settle(false)).on('timeout', () => settle(false));
    });
    socket.destroy();
    if (isUp) return null;
    if (!own) return `no server answers at ${origin}. Start it with dotnet run.`;
    if (own.problem) return own.problem;
    if (Date.now() > deadline) return `the game's server has not started in ${timeoutMs} ms. See its output above.`;
  }
}
