// The built client in Chromium, whose connection pool no fake has.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { launch } from '../dev/browser';
import { answerTo, repliesTo } from './fake-server';

const POOL_SIZE = 6;

it('reconnects over a new connection when the network has killed all pooled ones', { timeout: 150_000 }, async () => {
  const [open, dead] = [new Set<Duplex>(), new Set<Duplex>()];
  const [lost, held]: [string[], (() => void)[]] = [[], []];
  const server = createServer({ keepAliveTimeout: 0 }, ({ socket, method, url }, response) => {
    const send = (type: string, body: string | Buffer) => void response.setHeader('content-type', type).end(body);
    if (dead.has(socket)) lost.push(`${method} ${url}`);
    else if (url === '/') send('text/html', '<!doctype html><body>');
    else if (url === '/egregore.js') send('text/javascript', readFileSync('dist/egregore.js'));
    else if (url !== '/fill') send('application/json', JSON.stringify(answerTo(url!)));
    else if (held.push(() => send('text/plain', '')) === POOL_SIZE) held.forEach((release) => release());
  });
  server.on('connection', (socket) => open.add(socket.on('error', () => {})));
  server.on('upgrade', ({ headers }, socket) => acceptWebSocket(socket, headers['sec-websocket-key']!, dead));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const browser = await launch();
  onTestFinished(async () => (await browser.close(), open.forEach((one) => one.destroy()), void server.close()));
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  await page.evaluate(`(async () => {
    window.world = await (await import('/egregore.js')).join();
    await Promise.all(Array.from({ length: ${POOL_SIZE} }, () => fetch('/fill', { method: 'POST' })));
  })()`);

  for (const socket of open) dead.add(socket);
  const awayMs = await page.evaluate<number>(`new Promise((resolve) => {
    let sinceMs;
    world.onStatus(({ status }) =>
      status === 'live' ? sinceMs && resolve(performance.now() - sinceMs) : (sinceMs ??= performance.now()),
    );
  })`);

  expect(
    lost.filter((request) => request !== 'HEAD /'),
    `away for ${awayMs} ms`,
  ).toEqual([]);
});

/** RFC 6455, for unfragmented messages of less than 64 KiB. */
function acceptWebSocket(socket: Duplex, key: string, dead: Set<Duplex>): void {
  const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
  const headers = ['Connection: Upgrade', 'Upgrade: websocket', `Sec-WebSocket-Accept: ${accept}`];
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headers.join('\r\n')}\r\n\r\n`);
  socket.on('data', (data: Buffer) => {
    while (data.length > 0 && !dead.has(socket)) {
      const [start, size] = (data[1]! & 127) < 126 ? [6, data[1]! & 127] : [8, data.readUInt16BE(2)];
      const message = Uint8Array.from(
        data.subarray(start, start + size),
        (byte, i) => byte ^ data[start - 4 + (i % 4)]!,
      );
      for (const reply of data[0] === 0x82 ? repliesTo(message) : []) {
        const length = reply.length < 126 ? [reply.length] : [126, reply.length >> 8, reply.length & 255];
        socket.write(Uint8Array.of(0x82, ...length, ...reply));
      }
      data = data.subarray(start + size);
    }
  });
}
