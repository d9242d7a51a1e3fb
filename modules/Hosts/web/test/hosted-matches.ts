// Matches of tests/games/Tally in which devices fail. The server is the browser's .NET program, and the client is the
// page's.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { GameDescription } from '@web/src/client/description';
import { Progress } from '@web/src/client/progress';
import { enterWorld, type World } from '@web/src/client/world';
import { PipeLine } from '../line';
import { bootProgram, type Program } from '../program';
import { isSettled, Network, roles, START_MS, type Device, type StartServer } from './virtual-friends';

const FAILURES_PER_MATCH = 3;
const FRAME_MS = 100;
const CALL_MS = 430;
const START_COINS = 100;
/** A guest that has failed three times as the successor is passed over for 90 seconds. */
const SETTLE_MS_MAX = 120_000;

/** A transfer of coins from the device's player to another. */
interface Call {
  device: Device;
  receiver: string;
  coins: number;
  outcome: string;
  isBeforeSplit: boolean;
}

/** Throws for the first match that loses or doubles a call or a coin. */
export async function playMatches(folder: string, firstSeed: number, matches: number) {
  const game = JSON.parse(readFileSync(`${folder}/_egregore/game.json`, 'utf8')) as GameDescription;
  const loader = pathToFileURL(`${folder}/_egregore/host/dotnet.js`).href;
  const onLog = (level: string, text: string) => level === 'error' && console.error(text);
  const program = await bootProgram({ loader, game: game.class, seed: game.seed, onLog });
  const totals = { calls: 0, migrations: 0, splits: 0 };
  for (let seed = firstSeed; seed < firstSeed + matches; seed++) {
    const match = new Match(game, program, seed);
    await match.play((['split', 'ban'] as const)[seed % 4]).catch((cause: unknown) => {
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
  readonly calls: Call[] = [];
  rooms: Device[][];
  servers = 0;
  readonly #game: GameDescription;
  readonly #network: Network;
  readonly #worlds = new Map<Device, World>();
  readonly #everyDevice: Device[] = [];
  #banned: Device | undefined;
  #isCalling = true;

  constructor(game: GameDescription, program: Program, seed: number) {
    this.#game = game;
    this.#network = new Network(seed, (device, setup) => (this.servers++, startServer(program, device, setup)));
    this.rooms = [this.#network.devices];
    Math.random = this.#network.random;
    Object.defineProperty(performance, 'timeOrigin', { value: START_MS, configurable: true });
    performance.now = () => this.#network.nowMs - START_MS;
  }

  async play(ending: 'split' | 'ban' | undefined): Promise<void> {
    const network = this.#network;
    for (let players = network.between(2, 5); players > 0; players--) this.#join();
    await this.#settle();
    for (let i = 0; i < FAILURES_PER_MATCH; i++) {
      await this.#fail();
      await this.#settle();
    }
    if (ending === 'split') await this.#split();
    else if (ending === 'ban') await this.#ban();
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

  /** The game bans the successor, whose page stays linked. Then the host fails. */
  async #ban(): Promise<void> {
    const network = this.#network;
    const [host, successor] = roles(network.devices);
    this.history.push('ban successor');
    this.#banned = successor;
    let isBanned = false;
    void this.#worlds.get(host)!.reducers['ban']!(successor.id).then(() => (isBanned = true));
    await network.runUntil(() => isBanned);
    this.#join();
    network.devices.splice(network.devices.indexOf(successor), 1);
    await this.#settle();
    host.kill();
    await this.#settle();
    assert.notEqual(successor.state.host, successor.id, 'A banned player hosts the room.');
  }

  /** Runs until each room has a successor, and a new call of each player has been answered. */
  async #settle(): Promise<void> {
    const [network, first] = [this.#network, this.calls.length];
    const plays = (device: Device) => this.calls.slice(first).some((call) => call.device === device && call.outcome);
    await network.runUntil(() => this.rooms.every(isSettled) && network.devices.every(plays), SETTLE_MS_MAX);
    await network.run(400);
    for (const device of network.devices) this.#checkCoins(device);
  }

  #check(room: Device[]): void {
    assert(isSettled(room), 'Two rooms have merged.');
    for (const device of room) {
      const runs = new Map([...this.#worlds.get(device)!.tables['marks']!].map(({ id, runs }) => [id, runs]));
      for (const [id, call] of this.calls.entries()) {
        assert.equal(runs.get(id) ?? 1, 1, `Call ${id} ran twice.`);
        const isAcknowledged = call.outcome === 'acknowledged';
        assert(isAcknowledged || !call.outcome || call.device === this.#banned, `Call ${id} failed: ${call.outcome}`);
        if (isAcknowledged && (call.isBeforeSplit || room.includes(call.device)))
          assert(runs.has(id), `Call ${id} is lost.`);
      }
      this.#checkCoins(device);
    }
    assert.deepEqual(
      this.#everyDevice.flatMap((device) => (device === this.#banned ? [] : device.failures)),
      [],
    );
  }

  /** As that device sees the room, no coin is made or destroyed, and each purse is what the recorded calls make it. */
  #checkCoins(device: Device): void {
    const { marks, purses } = this.#worlds.get(device)!.tables;
    const gains = new Map([...purses!].map(({ player, coins }) => [player, (coins as number) - START_COINS]));
    const total = [...gains.values()].reduce((sum, gain) => sum + gain, 0);
    assert.equal(total, 0, `The purses have ${total} coins too many.`);
    for (const { id } of marks!) {
      const { device: giver, receiver, coins } = this.calls[id as number]!;
      gains.set(giver.id, (gains.get(giver.id) ?? 0) + coins);
      gains.set(receiver, (gains.get(receiver) ?? 0) - coins);
    }
    for (const [player, gain] of gains) assert.equal(gain, 0, `No call accounts for ${gain} coins of ${player}.`);
  }

  #join(returning?: Device): void {
    const network = this.#network;
    const device = network.add(returning);
    this.#everyDevice.push(device);
    void enter(this.#game, device).then((world) => {
      this.#worlds.set(device, world);
      device.every(CALL_MS, () => {
        if (!this.#isCalling) return;
        // The receiver may be away, or on the other side of a split.
        const receiver = this.#everyDevice[network.between(0, this.#everyDevice.length - 1)]!.id;
        const call = { device, receiver, coins: network.between(1, 9), outcome: '', isBeforeSplit: false };
        world.reducers['give']!(this.calls.push(call) - 1, receiver, call.coins).then(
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
