// The peer of load.rpg_players and load.crowd_players, and the twin of LoadProgram.cs. `crowd LAIRS PEM_FILE` serves a
// plain Orchard: heroes walk and dash, monsters roam, and heroes strike those in reach. It has no walls, paths, loot,
// names or storage. `probe URL` is a real client. Both answer each line of their input with JSON.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { createInterface } from 'node:readline';
import { Room, Server } from '@colyseus/core';
import { Encoder, schema, StateView, t } from '@colyseus/schema';
import { Client } from '@colyseus/sdk';
import { WebSocketTransport } from '@colyseus/ws-transport';

const TICK_MS = 50;
const TICKS_PER_SECOND = 1000 / TICK_MS;
const SIGHT = 24;
const SEEN_MAX = 128;
// As on our server, a fighter that is in a view counts as a little nearer, so that views change less.
const HYSTERESIS = 9 / 8;
const REACH = 2.5;
const DASH_TILES = 5;
const RESPAWN_MS = 12_000;
const PLAZA = { x: 91.5, y: 46.5 };
const [HERO, MONSTER] = [0, 1];
const [CLICK, DASH] = [0, 1];

// Positions are in 1/128 tile, so that they fit into two bytes.
const Fighter = schema(
  { x: t.uint16(), y: t.uint16(), kind: t.uint8(), health: t.uint16(), strikes: t.uint8() },
  'Fighter',
);
const State = schema({ fighters: t.map(Fighter).view() }, 'State');
const distance = (from, to) => Math.sqrt((from.x - to.x) ** 2 + (from.y - to.y) ** 2);
const [role, argument, pemFile] = process.argv.slice(2);
// A histogram like Durations.cs.
const [BUCKETS_PER_MS, MS_MAX] = [10, 1000];
const ticks = new Int32Array(MS_MAX * BUCKETS_PER_MS + 1);

class Valley extends Room {
  // Each tick sends its own patch, so that the two are timed together.
  patchRate = null;
  bodies = new Set();
  tick = 0;

  onCreate() {
    this.state = new State();
    JSON.parse(argument).forEach(([x, y], i) => this.spawn(`${i}`, MONSTER, { x, y }));
    this.onMessageBytes(CLICK, ({ userData: hero }, bytes) => (hero.goal = pointOf(bytes)));
    this.onMessageBytes(DASH, (client, bytes) => {
      approach(client.userData, pointOf(bytes), DASH_TILES);
      client.userData.goal = null;
      client.send(DASH);
    });
    this.run(performance.now());
  }

  onJoin(client, start) {
    client.view = new StateView();
    client.userData = this.spawn(client.sessionId, HERO, start);
  }

  spawn(id, kind, { x, y }) {
    const fighter = Object.assign(new Fighter(), { kind, health: 100, strikes: 0 });
    const body = { id, kind, x, y, home: { x, y }, goal: null, seen: new Set(), rank: 0, fighter };
    approach(body, body.home, 0);
    this.state.fighters.set(id, fighter);
    this.bodies.add(body);
    return body;
  }

  /** Like our server, it skips the ticks that it has missed, and they count as late. */
  run(dueMs) {
    const startMs = performance.now();
    this.step();
    this.broadcastPatch();
    do ticks[Math.floor(Math.min(Math.max(0, performance.now() - dueMs), MS_MAX) * BUCKETS_PER_MS)]++;
    while ((dueMs += TICK_MS) <= startMs);
    setTimeout(() => this.run(dueMs), Math.max(0, dueMs - performance.now()));
  }

  step() {
    const roam = () => 10 * Math.random() - 5;
    for (const body of this.bodies) {
      if (body.goal) approach(body, body.goal, (body.kind === HERO ? 6 : 4) / TICKS_PER_SECOND);
      else if (body.kind === MONSTER && Math.random() < 0.2 / TICKS_PER_SECOND) {
        body.goal = { x: Math.abs(body.home.x + roam()), y: body.home.y + roam() };
      }
    }
    // Each view is updated once a second, in turns.
    for (let i = this.tick++ % TICKS_PER_SECOND; i < this.clients.length; i += TICKS_PER_SECOND) {
      const { view, userData: hero } = this.clients[i];
      if (!hero) continue;
      this.see(view, hero);
      this.strike(hero);
    }
  }

  see(view, hero) {
    const near = [];
    for (const other of this.bodies) {
      other.rank = distance(hero, other);
      if (other.rank <= SIGHT * HYSTERESIS && hero.seen.has(other)) other.rank /= HYSTERESIS;
      if (other.rank <= SIGHT) near.push(other);
    }
    const seen = new Set(near.sort((a, b) => a.rank - b.rank).slice(0, 1 + SEEN_MAX));
    for (const other of hero.seen) if (!seen.has(other) && this.bodies.has(other)) view.remove(other.fighter);
    for (const other of seen) if (!hero.seen.has(other)) view.add(other.fighter);
    hero.seen = seen;
  }

  strike(hero) {
    const prey = [...hero.seen].find((other) => other.kind === MONSTER);
    if (!prey || distance(hero, prey) > REACH) return;
    hero.fighter.strikes = (hero.fighter.strikes + 1) % 256;
    prey.fighter.health -= 10;
    if (prey.fighter.health > 0) return;
    this.bodies.delete(prey);
    this.state.fighters.delete(prey.id);
    setTimeout(() => this.spawn(prey.id, MONSTER, prey.home), RESPAWN_MS);
  }
}

const report = await (role === 'crowd' ? serve : probe)();
createInterface({ input: process.stdin })
  .on('line', () => console.log(JSON.stringify(report())))
  .on('close', () => process.exit(0));

function pointOf(bytes) {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  return { x: view.getFloat32(0, true), y: view.getFloat32(4, true) };
}

function approach(body, goal, tiles) {
  const left = distance(body, goal);
  const part = left > tiles ? tiles / left : 1;
  body.x += part * (goal.x - body.x);
  body.y += part * (goal.y - body.y);
  body.fighter.x = Math.round(128 * body.x);
  body.fighter.y = Math.round(128 * body.y);
  if (part === 1) body.goal = null;
}

async function serve() {
  Encoder.BUFFER_SIZE = 4 << 20;
  const pem = readFileSync(pemFile);
  const http = createServer({ cert: pem, key: pem });
  const transport = new WebSocketTransport({ server: http, perMessageDeflate: false });
  const server = new Server({ greet: false, transport });
  server.define('valley', Valley);
  await server.listen(0, '127.0.0.1');
  console.log(`listening ${http.address().port}`);
  return () => {
    // It has no second thread that sends.
    const report = { Ticks: { Counts: [...ticks] }, Sent: { Counts: [] } };
    ticks.fill(0);
    return report;
  };
}

async function probe() {
  const room = await new Client(argument).create('valley', PLAZA);
  console.log('playing');
  return () => {
    const heroes = [...(room.state.fighters ?? [])].filter(([id, { kind }]) => kind === HERO && id !== room.sessionId);
    return Object.fromEntries(heroes.map(([id, { x, y }]) => [id, [x, y]]));
  };
}
