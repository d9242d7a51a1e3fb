import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const PACKET_BYTES = 1460;

/**
 * A TCP proxy with a round trip and a download rate that all its connections share. A new connection costs a round
 * trip. It treats HTTP and WebSockets alike. `received` lists what has reached the browser.
 */
export async function slowLine(url, megabitsPerSecond, rttMs) {
  const received = [];
  let freeAtMs = 0;
  const proxy = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: new URL(url).port, noDelay: true });
    const [up, down, openAtMs] = [inOrder(), inOrder(), performance.now() + rttMs];
    let isSocket;
    near.on('data', (data) => {
      isSocket ||= /^upgrade: websocket/im.test(data);
      up(Math.max(openAtMs, performance.now()) + rttMs / 2, () => far.write(data));
    });
    far.on('data', (data) => {
      for (let at = 0; at < data.length; at += PACKET_BYTES) {
        const packet = data.subarray(at, at + PACKET_BYTES);
        freeAtMs = Math.max(freeAtMs, performance.now()) + (8 * packet.length) / (1000 * megabitsPerSecond);
        down(freeAtMs + rttMs / 2, () => {
          received.push({ atMs: Date.now(), bytes: packet.length, isSocket });
          near.write(packet);
        });
      }
    });
    near.on('error', () => {}).on('close', () => up(0, () => far.end()));
    far.on('error', () => {}).on('close', () => down(0, () => near.end()));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return { url: `http://127.0.0.1:${proxy.address().port}`, received, close: () => proxy.close() };
}

/** Returns a function that runs actions at their times, and never before an earlier one. */
function inOrder() {
  let last = Promise.resolve();
  const until = (atMs) =>
    atMs > performance.now() && new Promise((wake) => setTimeout(wake, Math.round(atMs - performance.now())));
  return (atMs, action) => (last = last.then(() => until(atMs)).then(action));
}
