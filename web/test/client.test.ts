import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { camelCase, type GameDescription, type FixedField } from '../src/client/description';
import type { CoreHost, Identity } from '../src/client/core';
import { InputLatch } from '../src/client/latch';
import { inputWriter, Players } from '../src/client/players';
import { RowFormat } from '../src/client/rows';
import { Table } from '../src/client/table';
import { NeighbourPath, RecordType } from '../src/runtime/frame_generated';
import { FrameReader } from '../src/runtime/records';

/** Written by ClientGoldenTests.cs: a game with fields of every kind, and two rows. */
const GOLDEN = JSON.parse(readFileSync(new URL('golden/client-rows.json', import.meta.url), 'utf8')) as {
  game: GameDescription;
  full: string;
  plain: string;
};
/** Read by the same test. `EGREGORE_UPDATE_GOLDEN=1 npx vitest run test/client.test.ts` regenerates it. */
const CALLS = new URL('golden/client-calls.json', import.meta.url);

const FULL = {
  id: 18446744073709551615n,
  isOpen: true,
  small: -5,
  medium: 60_000,
  large: -9223372036854775808n,
  speed: 0.5,
  mass: -1.25,
  title: 'Grüße',
  paint: 'DarkBlue',
  owner: '0123456789abcdef0000000000000001',
  guest: '00000000000000020000000000000003',
  at: { left: -2, top: 70_000 },
  limit: 0,
  data: Uint8Array.of(1, 2, 255),
  way: [
    { left: 1, top: 2 },
    { left: 3, top: 4 },
  ],
  tags: ['a', ''],
  lives: 9,
};
const PLAIN = {
  id: 1n,
  isOpen: false,
  small: 0,
  medium: 0,
  large: 0n,
  speed: 0,
  mass: 0,
  title: '',
  paint: 'Red',
  owner: null,
  guest: null,
  at: { left: 0, top: 0 },
  limit: null,
  data: new Uint8Array(),
  way: [],
  tags: [],
  lives: 3,
};

const bytes = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'));
const things = new RowFormat(GOLDEN.game.tables[0]!.fields);
const putThing = new RowFormat(GOLDEN.game.reducers[0]!.arguments);

describe('rows', () => {
  it('are what C# wrote', () => {
    expect(things.read(bytes(GOLDEN.full))).toEqual(FULL);
    expect(things.read(bytes(GOLDEN.plain))).toEqual(PLAIN);
  });

  it('of calls match the golden bytes that C# reads', () => {
    const calls = Object.fromEntries(
      Object.entries({ full: FULL, plain: PLAIN }).map(([name, row]) => [
        name,
        Buffer.from(putThing.write(Object.values(row))).toString('hex'),
      ]),
    );
    if (process.env['EGREGORE_UPDATE_GOLDEN'] === '1') writeFileSync(CALLS, `${JSON.stringify(calls, null, 2)}\n`);
    expect(calls).toEqual(JSON.parse(readFileSync(CALLS, 'utf8')));
    expect(putThing.read(bytes(calls['full']!))).toEqual(FULL);
  });

  it('accept numbers for 64-bit fields, and explain invalid values', () => {
    const write = (change: object) => () => putThing.write(Object.values({ ...FULL, ...change }));
    expect(putThing.read(write({ id: 5 })())).toMatchObject({ id: 5n });
    expect(write({ small: 128 })).toThrow('small must be a whole number from -128 to 127, not 128.');
    expect(write({ small: 1.5 })).toThrow('not 1.5.');
    expect(write({ id: undefined })).toThrow('not missing.');
    expect(write({ title: 5 })).toThrow('title must be a string, not 5.');
    expect(write({ paint: 'Green' })).toThrow('paint must be one of Red, DarkBlue, not "Green".');
    expect(write({ owner: 'Ada' })).toThrow(`owner must be a player's id, not "Ada".`);
    expect(write({ way: [{ left: 1 }] })).toThrow('way[0].top must be a whole number');
    expect(write({ isOpen: 1 })).toThrow('isOpen must be true or false, not 1.');
  });

  it('have camelCase names', () => {
    expect(['kept_places', 'KeptPlaces', 'X', '_high'].map(camelCase)).toEqual([
      'keptPlaces',
      'keptPlaces',
      'x',
      'high',
    ]);
  });
});

describe('a table', () => {
  it('is a collection by key', () => {
    const table = new Table('id');
    table.change({ id: 2n, of: 'b' }, true);
    table.change({ id: 1n, of: 'a' }, true);
    table.change({ id: 2n, of: 'c' }, true);
    expect(table.size).toBe(2);
    expect([...table].map((row) => row['of'])).toEqual(['c', 'a']);
    expect(table.get(2)).toBe(table.get(2n));
    expect(table.find((row) => row['of'] === 'a')).toEqual({ id: 1n, of: 'a' });
    expect(table.filter((row) => row['of'] === 'b')).toEqual([]);
    expect(table.map((row) => row['of'])).toEqual(['c', 'a']);
    expect(table.reduce((count) => count + 1, 0)).toBe(2);
    table.change({ id: 2n }, false);
    expect(table.get(2n)).toBeUndefined();
  });

  it('notifies each listener of each row once', () => {
    const table = new Table('id');
    const [old, now] = [
      { id: 1, of: 'a' },
      { id: 1, of: 'b' },
    ];
    table.change(old, true);
    const listener = vi.fn();
    const stop = table.onChange(listener);
    const notify = table.change(now, true);
    const late = vi.fn();
    table.onChange(late);
    notify();
    table.change(now, false)();
    stop();
    table.change(old, true)();
    expect(listener.mock.calls).toEqual([
      [old, undefined],
      [now, old],
      [undefined, now],
    ]);
    expect(late.mock.calls).toEqual([
      [now, undefined],
      [undefined, now],
      [old, undefined],
    ]);
  });
});

describe('players', () => {
  const motion = {
    inputBytes: 2,
    input: [
      { name: 'X', type: 'byte', offset: 0 },
      { name: 'Jump', type: 'ubyte', offset: 1 },
    ],
    stateBytes: 6,
    state: [
      { name: 'X', type: 'int', offset: 0 },
      { name: 'Speed', type: 'short', offset: 4 },
    ],
  } satisfies GameDescription['motion'];

  const player = (handle: number, x: number, speed: number, jump: number) => {
    const view = new DataView(new ArrayBuffer(43));
    view.setFloat64(0, x, true);
    view.setUint32(24, handle, true);
    view.setFloat32(28, handle * 12.5 || -1, true);
    view.setUint8(32, 1);
    view.setInt32(35, x * 256, true);
    view.setInt16(39, speed, true);
    view.setUint8(42, jump);
    return [...new Uint8Array(view.buffer)];
  };
  const BOB = 'bb'.repeat(16);
  const identity = { game: { ...GOLDEN.game, motion }, self: 'aa', name: 'Ada' };
  const record = (type: number, body: number[]) => [0, 0, type, 0, body.length, 0, 0, 0, ...body];
  const frame = (...players: number[][]) =>
    new FrameReader(identity as Partial<Identity> as Identity, {} as CoreHost).read(
      Uint8Array.of(
        ...record(RecordType.Person, [...Buffer.from(BOB, 'hex'), 1, 0, 0, 0, ...Buffer.from('Bob')]),
        ...record(RecordType.Players, players.flat()),
      ),
    ).players;

  it('appear, keep their object identity, and disappear', () => {
    const players = new Players(motion, 'aa', 'Ada');
    const { came } = players.show(frame(player(0, 1.5, 7, 0), player(1, 2.5, 0, 1)));
    const reached = { way: 'server', latencyMs: 12.5, isStale: false, isCorrected: false };
    expect(came).toEqual([{ id: BOB, name: 'Bob', x: 2.5, y: 0, z: 0, speed: 0, jump: 1, ...reached }]);
    expect(players.all).toEqual([players.me, came[0]]);
    const own = { way: null, latencyMs: null, isStale: false, isCorrected: false };
    expect(players.me).toEqual({ id: 'aa', name: 'Ada', x: 1.5, y: 0, z: 0, speed: 7, jump: 0, ...own });
    expect(players.show(frame(player(0, 2, 0, 0), player(1, 3, 0, 0)))).toEqual({ came: [], went: [] });
    expect(came[0]!.x).toBe(3);
    expect(players.show(frame(player(0, 2, 0, 0))).went).toEqual(came);
    expect(players.all).toEqual([players.me]);
  });

  it('have a name for each route that C# reports', () => {
    const players = new Players(motion, 'aa', 'Ada');
    const routes = Object.values(NeighbourPath)
      .filter((path) => typeof path === 'number')
      .map((path) => {
        players.show(frame(player(1, 0, 0, 0).with(32, path)));
        return players.all[0]!.way;
      });
    expect(routes).toEqual(['direct', 'server']);
  });

  it('accept only the input fields that the game defines', () => {
    const write = inputWriter(motion);
    expect([...write({ x: -127.4 })]).toEqual([129, 0]);
    expect([...write({ x: 1e9, jump: true })]).toEqual([127, 1]);
    expect([...write({ x: NaN })]).toEqual([0, 0]);
    expect(() => write({ y: 1 })).toThrow("This game's input fields are x, jump, not y.");
  });

  it('write and read an input with nested structs, floats, bools and enums', () => {
    const input: FixedField[] = [
      { name: 'Look', offset: 0, type: { struct: [{ name: 'X', type: 'float', offset: 4 }], size: 0 } },
      { name: 'Fire', offset: 0, type: 'bool' },
      { name: 'Tool', offset: 1, type: { enum: { Axe: 0, Bow: 3 }, base: 'ubyte' } },
    ];
    const nested = { input, inputBytes: 8, state: [], stateBytes: 0 };
    const given = { look: { x: -0.5 }, fire: true, tool: 'Bow' };
    const latch = new InputLatch(nested);
    latch.sample(inputWriter(nested)(given));
    latch.sample(inputWriter(nested)({ look: { x: NaN }, fire: undefined }));
    const players = new Players(nested, 'ada', 'Ada');

    players.show([{ ...players.me, state: new DataView(latch.next().buffer) }]);

    expect(players.me).toMatchObject(given);
    expect(latch.next()).toEqual(new Uint8Array(8));
  });
});
