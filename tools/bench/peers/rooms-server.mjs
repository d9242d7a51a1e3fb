// The peer of rooms.cpu_used and rooms.memory: Colyseus with small rooms, in which everybody sees everybody, without
// the views that large ones need. Prints "ready PORT". With PAGE set, it serves a page, too.
import { createServer } from 'node:http';
import { Server, Room } from '@colyseus/core';
import { WebSocketTransport } from '@colyseus/ws-transport';
import { schema, t } from '@colyseus/schema';

const Player = schema({ x: t.int32(), y: t.int32(), dx: t.int8(), dy: t.int8() }, 'Player');
const Coin = schema({ x: t.int32(), y: t.int32() }, 'Coin');
const State = schema({ players: t.map(Player), coins: t.map(Coin) }, 'State');

class Field extends Room {
  maxClients = Number(process.env.ROOM_PLAYERS);
  patchRate = 1000 / Number(process.env.RATE_HZ);

  onCreate() {
    this.state = new State();
    for (let i = 0; i < 20; i++) this.state.coins.set(`${i}`, new Coin().assign({ x: i, y: i }));
    this.onMessage('move', (client, m) => this.state.players.get(client.sessionId)?.assign(m));
  }

  onJoin(client) {
    this.state.players.set(client.sessionId, new Player().assign({ x: 0, y: 0, dx: 0, dy: 0 }));
  }

  onLeave(client) {
    this.state.players.delete(client.sessionId);
  }
}

const http = createServer();
const server = new Server({
  greet: false,
  express: process.env.PAGE && (await import('./colyseus-page.mjs')).servePage,
  transport: new WebSocketTransport({ server: http, perMessageDeflate: false }),
});
server.define('field', Field);
await server.listen(0, '127.0.0.1');
console.log('ready ' + http.address().port);
process.stdin.resume();
process.stdin.on('end', () => process.exit(0));
