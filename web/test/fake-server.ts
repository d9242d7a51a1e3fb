// A minimal game server, which lets the thin client enter a world without tables.
import { Kind } from '../src/wire/egregore_generated';
import * as wire from '../src/wire/messages';
import conversations from './golden/conversations.json';

const empty = { tables: [], reducers: [], queries: [], events: [] };
export const game = { ...conversations.game, ...empty, runtime: 'never', still: true, smoothDelayMs: 0, hash: 'new' };

/** The JSON for a request's path. */
export function answerTo(path: string): object {
  if (path.includes('game.json')) return game;
  return path.startsWith('/where') ? { nodes: [] } : { challenge: 'AAAA', ticket: 'ticket' };
}

/** The messages that answer one of the client's. */
export function repliesTo(message: Uint8Array): Uint8Array[] {
  const { header, payload } = wire.Envelope.read(message);
  const time = BigInt(Date.now());
  if (header.kind === Kind.Ping)
    return [wire.envelope(Kind.Pong, wire.Pong.write({ sent: wire.Ping.read(payload).sent, received: time }))];
  if (header.kind !== Kind.Hello) return [];
  return [
    wire.envelope(Kind.Welcome, wire.Welcome.write({ session: 1n, time })),
    wire.envelope(Kind.OwnState, wire.OwnState.write({ state: new Uint8Array(20) })),
    // A first delta without rows.
    wire.envelope(Kind.Delta, Uint8Array.of(1, 0, 0, 0)),
  ];
}
