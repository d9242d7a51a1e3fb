import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Connection } from '../src/client/connection';
import type { Core, Identity } from '../src/client/core';
import { clockNow } from '../src/interop/clock';
import { closeDeadConnections } from '../src/interop/http';
import type { SocketListener } from '../src/interop/socket';
import { Kind } from '../src/wire/egregore_generated';
import { envelope } from '../src/wire/messages';

vi.mock('../src/interop/http');

beforeEach(() => void (vi.useFakeTimers(), vi.clearAllMocks()));
afterEach(() => void vi.useRealTimers());

function create(ticket: () => Promise<string>) {
  const core = { opened() {}, receive() {}, closed() {} } as unknown as Core;
  const connection = new Connection(
    { room: null } as Identity,
    { ticket, address: (path) => `https://play.example${path}` },
    () => core,
  );
  const sockets: SocketListener[] = [];
  connection.socket.open = (_, listener) => void sockets.push(listener);
  connection.socket.send = vi.fn();
  const run = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += 50) {
      connection.step(clockNow());
      await vi.advanceTimersByTimeAsync(50);
    }
  };
  return { connection, sockets, run };
}

test('a page connects within half a second of the return of its server', async () => {
  const ticket = vi.fn((): Promise<string> => Promise.reject(new Error('offline')));
  const { sockets, run } = create(ticket);
  await run(60_000);
  ticket.mockResolvedValue('ticket');
  await run(600);
  expect(sockets).toHaveLength(1);
});

test('a page that wakes does not wait for the end of its backoff', async () => {
  const ticket = vi.fn(() => Promise.reject(new Error('offline')));
  const { connection, run } = create(ticket);
  await run(609_000);
  ticket.mockClear();
  await run(1_000);
  expect(ticket).not.toHaveBeenCalled();

  connection.wake(null);
  await run(50);
  expect(ticket).toHaveBeenCalledOnce();
});

test.each([
  ['keeps a socket that answers', true, 1],
  ['replaces a socket that is silent', false, 2],
])('a page that wakes %s', async (_, answers, opened) => {
  const { connection, sockets, run } = create(async () => 'ticket');
  await run(50);
  sockets[0]!.open();
  sockets[0]!.message(envelope(Kind.Welcome, new Uint8Array()));

  connection.wake(40);
  expect(connection.socket.send).toHaveBeenCalledOnce();
  await run(1_500);
  if (answers) sockets[0]!.message(envelope(Kind.Pong, new Uint8Array()));
  await run(1_000);
  expect(sockets).toHaveLength(opened);
  expect(closeDeadConnections).toHaveBeenCalledTimes(opened - 1);
});
