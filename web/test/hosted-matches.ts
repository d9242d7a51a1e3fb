// Matches of tests/Tally in which devices fail. The server is the browser's .NET program, and the client is the page's.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { GameDescription } from '../src/client/description';
import { Progress } from '../src/client/progress';
import { enterWorld, type World } from '../src/client/world';
import { PipeLine } from '../src/modules/hosts/line';
import { bootProgram, type Program } from '../src/modules/hosts/program';
import { isSettled, Network, roles, START_MS, type Device, type StartServer } from './virtual-friends';

const FAILURES_PER_MATCH = 3;
const FRAME_MS = 100;
const CALL_MS = 430;

/** Throws for the first match that loses or doubles a call. */
export async function playMatches(folder: string, firstSeed: number, matches: number) {
  const game = JSON.parse(readFileSync(`${folder}/_egregore/game.json`, 'utf8')) as GameDescription;
  const loader = pathToFileURL(`${folder}/_egregore/host/dotnet.js`).href;
  const onLog = (level: string, text: string) => level === 'error' && console.error(text);
  const program = await bootProgram({ loader, game: game.class, seed: game.seed, onLog });
  const totals = { calls: 0, migrations: 0, splits: 0 };
  for (let seed = firstSeed; seed < firstSeed + matches; seed++) {
    const match = new Match(game, program, seed);
    await match.play(seed % 4 === 0).catch((cause: unknown) => {
      throw new Error(`Seed ${seed} fails after: ${match.history.join(', ')}.`, { cause });
    });
    totals.calls += match.calls.filter(({ outcome }) => outcome === 'acknowledged').length;
    totals.migrations += match.servers - 1;
    totals.splits += match.rooms.length - 1;
  }
  return totals;
}

class Match {
  readonly history: string[] = [];
  readonly calls: { device: Device; outcome: string; isBeforeSplit: boolean }[] = [];
  rooms: Device[][];
  servers = 0;
  readonly #game: GameDescription;
  readonly #network: Network;
  readonly #worlds = new Map<Device, World>();
  readonly #everyDevice: Device[] = [];
  #isCalling = true;

  constructor(game: GameDescription, program: Program, seed: number) {
    this.#game = game;
    this.#network = new Network(seed, (device, setup) => (this.servers++, startServer(program, device, setup)));
    this.rooms = [this.#network.devices];
    Math.random = this.#network.random;
    Object.defineProperty(performance, 'timeOrigin', { value: START_MS, configurable: true });
    performance.now = () => this.#network.nowMs - START_MS;
  }

  async play(endsInSplit: boolean): Promise<void> {
    const network = this.#network;
    for (let players = network.between(2, 5); players > 0; players--) this.#join();
    await this.#settle();
    for (let i = 0; i < FAILURES_PER_MATCH; i++) {
      await this.#fail();
      await this.#settle();
    }
    if (endsInSplit) await this.#split();
    this.#isCalling = false;
    await network.runUntil(() =>
      this.calls.every(({ device, outcome }) => outcome || !network.devices.includes(device)),
    );
    await network.run(1_500);
    for (const room of this.rooms) this.#check(room);
    for (const device of this.#everyDevice) device.room.leave();
  }

  /** One failure, of the host or else of its successor. The device then returns. */
  async #fail(): Promise<void> {
    const network = this.#network;
    const [host, successor, ...guests] = roles(network.devices);
    const device = network.random() < 0.8 ? host : successor;
    const kinds = ['kill', 'leave', 'freeze', 'offline', 'hide', 'vote'] as const;
    const kind = kinds[network.between(0, guests.length > 0 ? 5 : 4)]!;
    const durationMs = network.random() < 0.3 ? network.between(1_700, 2_500) : network.between(100, 8_000);
    this.history.push(`${kind} ${device === host ? 'host' : 'successor'} of ${guests.length + 2} for ${durationMs} ms`);

    if (kind === 'offline') network.split(device);
    else if (kind === 'hide') device.room.setAvailable(false);
    else if (kind === 'vote') for (const guest of [successor, ...guests]) guest.room.vote(true);
    else device[kind](durationMs);
    await network.run(durationMs);
    network.split();
    await network.runUntil(() => network.devices.every(({ isCaughtUp }) => isCaughtUp));
    if (network.devices.includes(device)) device.room.setAvailable(true);
    else this.#join(device);
  }

  /** Parts the host from its successor. Both go on, and later hear each other again. */
  async #split(): Promise<void> {
    const network = this.#network;
    const [host, successor, ...guests] = roles(network.devices);
    this.rooms = [[host], [successor]];
    for (const guest of guests) this.rooms[network.between(0, 1)]!.push(guest);
    this.history.push(`split into ${this.rooms.map(({ length }) => length).join(' and ')}`);
    network.split(...this.rooms[0]!);
    await network.run(10_000);
    for (const device of [host, successor]) device.room.continueAlone();
    await this.#settle();
    network.split();
    await network.run(5_000);
  }

  /** Runs until each room has a successor, and a new call of each player has been answered. */
  async #settle(): Promise<void> {
    const [network, first] = [this.#network, this.calls.length];
    const plays = (device: Device) => this.calls.slice(first).some((call) => call.device === device && call.outcome);
    await network.runUntil(() => this.rooms.every(isSettled) && network.devices.every(plays));
    await network.run(400);
  }

  #check(room: Device[]): void {
    assert(isSettled(room), 'Two rooms have merged.');
    for (const device of room) {
      const runs = new Map([...this.#worlds.get(device)!.tables['marks']!].map(({ id, runs }) => [id, runs]));
      for (const [id, call] of this.calls.entries()) {
        assert.equal(runs.get(id) ?? 1, 1, `Call ${id} ran twice.`);
        assert(['', 'acknowledged'].includes(call.outcome), `Call ${id} failed: ${call.outcome}`);
        if (call.outcome && (call.isBeforeSplit || room.includes(call.device)))
          assert(runs.has(id), `Call ${id} is lost.`);
      }
    }
    assert.deepEqual(
      this.#everyDevice.flatMap(({ failures }) => failures),
      [],
    );
  }

  #join(returning?: Device): void {
    const device = this.#network.add(returning);
    this.#everyDevice.push(device);
    void enter(this.#game, device).then((world) => {
      this.#worlds.set(device, world);
      device.every(CALL_MS, () => {
        if (!this.#isCalling) return;
        const call = { device, outcome: '', isBeforeSplit: false };
        world.reducers['count']!(this.calls.push(call) - 1).then(
          () => Object.assign(call, { outcome: 'acknowledged', isBeforeSplit: this.rooms.length === 1 }),
          (error: Error) => (call.outcome = error.message),
        );
      });
    });
  }
}

function enter(game: GameDescription, device: Device): Promise<World> {
  const onStatus = () => {};
  const progress = new Progress(Infinity, onStatus);
  progress.finish();
  return enterWorld(
    { game, self: device.id, name: 'Guest', room: 'friends', isSpectator: false, roomOptions: new Uint8Array() },
    {
      login: {
        address: () => 'about:blank',
        ticket: async () => 'hosted',
        dial: () => new PipeLine((listener) => device.room.connect(listener)),
      },
      run(program) {
        device.every(FRAME_MS, () => (program.step(), program.draw()));
        return () => device.failures.push(new Error('The world has ended.'));
      },
      loadRuntime: () => Promise.reject(new Error('This client is thin.')),
      Leaderboard: undefined,
      onStatus,
      progress,
    },
  );
}

function startServer(program: Program, ...[device, setup]: Parameters<StartServer>) {
  const { network } = device;
  let dueMs = Infinity;
  const runIn = (delayMs: number) => {
    const atMs = network.nowMs + Math.max(1, delayMs);
    if (atMs >= dueMs) return;
    dueMs = atMs;
    device.after(atMs - network.nowMs, () => {
      if (dueMs !== atMs) return;
      dueMs = Infinity;
      runIn(server.run(network.nowMs));
    });
  };
  const randomSeed = Uint8Array.from({ length: 32 }, () => network.between(0, 255));
  const server = program.start({ ...setup, room: 'friends', owner: device.id, randomSeed, onWake: () => runIn(0) });
  runIn(0);
  return server;
}
