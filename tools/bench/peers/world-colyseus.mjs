// The baseline for world.rpg_bytes. `server TRACE` plays a recording of Orchard's heroes and monsters in a Colyseus
// room, with a StateView for each client. `players COUNT` joins it. Both answer each line of their input with JSON.
// The recording has only what everybody in sight gets: no events, loot, characters, names or answers to calls.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { Room, Server } from '@colyseus/core';
import { Encoder, schema, StateView, t } from '@colyseus/schema';
import { Client } from '@colyseus/sdk';
import { WebSocketTransport } from '@colyseus/ws-transport';

const SIGHT = 24;
const TICK_MS = 50;
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const [role, argument] = process.argv.slice(2);

const report = await (role === 'server' ? serve : play)();
while (!(await lines.next()).done) console.log(JSON.stringify(report()));
process.exit(0);

async function serve() {
  const frames = readFileSync(argument, 'utf8').trim().split('\n').map(JSON.parse);
  const heroes = frames[0].filter(([, , , kind]) => kind === 0).map(([id]) => id);
  Encoder.BUFFER_SIZE = 256 * 1024;
  // Positions are in 1/128 tile, so that they fit into two bytes.
  const Fighter = schema(
    {
      x: t.uint16(),
      y: t.uint16(),
      kind: t.uint8(),
      level: t.uint8(),
      health: t.uint16(),
      healthMax: t.uint16(),
      strikes: t.uint8(),
    },
    'Fighter',
  );
  const State = schema({ fighters: t.map(Fighter).view() }, 'State');

  class Valley extends Room {
    patchRate = TICK_MS;
    tick = 0;

    onCreate() {
      this.state = new State();
      this.setSimulationInterval(() => this.clients.length === heroes.length && this.step(), TICK_MS);
    }

    onJoin(client) {
      client.view = new StateView();
    }

    step() {
      const { fighters } = this.state;
      const frame = frames[this.tick++ % frames.length];
      const living = new Set(frame.map(([id]) => id));
      for (const id of [...fighters.keys()]) if (!living.has(id)) fighters.delete(id);
      for (const [id, x, y, kind, level, health, healthMax, strikes] of frame) {
        if (!fighters.has(id)) fighters.set(id, new Fighter());
        const position = { x: Math.round(128 * x), y: Math.round(128 * y) };
        Object.assign(fighters.get(id), position, { kind, level, health, healthMax, strikes });
      }
      if (this.tick % 5 === 1) this.clients.forEach(({ view }, i) => this.see(view, fighters.get(heroes[i])));
    }

    see(view, hero) {
      for (const other of this.state.fighters.values()) {
        const isNear = Math.hypot(other.x - hero.x, other.y - hero.y) <= 128 * SIGHT;
        if (isNear && !view.has(other)) view.add(other);
        else if (!isNear && view.has(other)) view.remove(other);
      }
    }
  }

  const transport = new WebSocketTransport({ server: createServer(), perMessageDeflate: false });
  const server = new Server({ greet: false, transport });
  server.define('valley', Valley);
  await server.listen(5170);
  console.log('listening');
  return () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
}

async function play() {
  console.log('waiting');
  await lines.next();
  const rooms = [];
  while (rooms.length < Number(argument)) rooms.push(await new Client('ws://203.0.113.1:5170').joinOrCreate('valley'));
  let seen = 0;
  setInterval(() => rooms.forEach(({ state }) => (seen += (state.fighters?.size ?? 1) - 1)), 1000);
  console.log('playing');
  return () => ({ 'players and monsters in sight': seen });
}
