// A player who hosts can send anything. The thin client may reject a message by throwing, but it must go on running.
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Connection } from '@web/src/client/connection';
import type { Core, CoreHost, Identity } from '@web/src/client/core';
import type { Field, GameDescription, NestedTable } from '@web/src/client/description';
import { RowFormat, type Row } from '@web/src/client/rows';
import { fromBase64, toUtf8, viewOf } from '@web/src/interop/bytes';
import { cryptoVerify } from '@web/src/interop/crypto';
import { RtcLinks } from '@web/src/interop/rtc';
import { loadAlias } from '../alias';
import { PipeLine } from '../line';
import type { PipeListener } from '../types';
import { RowCache } from '@web/src/thin/cache';
import { ThinCore } from '@web/src/thin/core';
import { HAS_LAYOUT } from '@web/src/thin/delta';
import { Inputs } from '@web/src/thin/inputs';
import { Kind, RefusalCode } from '@web/src/wire/egregore_generated';
import { envelope, Envelope, Handoff, Refusal } from '@web/src/wire/messages';
import type { Conversation } from '@web/test/replay';

const { game, conversations } = JSON.parse(
  readFileSync(new URL('../../../../web/test/golden/conversations.json', import.meta.url), 'utf8'),
) as { game: GameDescription; conversations: Conversation[] };
const input = new Uint8Array(game.motion.inputBytes);
const EXTREMES = [0n, -1n, 2n ** 31n - 1n, 2n ** 59n, 2n ** 63n - 1n];

afterEach(() => vi.unstubAllGlobals());

it('goes on drawing frames after mutated messages', () => {
  let seed = 1;
  const random = (count: number) => (seed = (seed * 48271) % 0x7fffffff) % count;
  for (let round = 0; round < 400; round++) {
    let nowMs = 0;
    const core = new ThinCore({ game } as Identity, new Proxy({} as CoreHost, { get: () => () => nowMs }));
    for (const { what, atMs, bytes: text } of conversations[round % conversations.length]!.steps) {
      if (what !== 'receive') continue;
      const bytes = fromBase64(text);
      if (random(4) === 0) bytes[random(bytes.length)] = random(256);
      if (random(4) === 0)
        viewOf(bytes).setBigInt64(random(bytes.length - 7), EXTREMES[random(EXTREMES.length)]!, true);
      nowMs = atMs;
      try {
        core.receive(Envelope.read(bytes), bytes);
      } catch {
        // The page logs it.
      }
      for (const { state } of core.step(nowMs, input).players)
        expect(state.byteLength).toBeGreaterThanOrEqual(game.motion.stateBytes);
    }
  }
}, 60_000);

it('does not loop for ever on a tick that is too large to count', () => {
  const inputs = new Inputs(game);
  for (let ms = 0; ms < 2000; ms += 100) inputs.advance(2 ** 59 + ms, input);
  expect(inputs.recent.length).toBeLessThanOrEqual(game.tickRateHz);
});

const varint = (value: number): number[] => (value < 0x80 ? [value] : [value | 0x80, ...varint(value >> 7)]);

/** A first delta with that many rows of one table, all with the same record. */
function deltaOf(templateBytes: number, rows: number, record: number[]): Uint8Array {
  const layout = [HAS_LAYOUT, 1, 0, 0x78, ...varint(templateBytes), ...new Uint8Array(templateBytes), 0, 0];
  return Uint8Array.from([
    1,
    0,
    1,
    0,
    ...layout,
    0,
    ...varint(rows),
    ...Array(rows)
      .fill([2, ...record])
      .flat(),
  ]);
}

it.each([
  ['tails of zeros', deltaOf(0, 20, [1, ...varint(2 << 20), 0])],
  ['a large template', deltaOf(50_000, 1_000, [0])],
])('does not let a short delta fill the memory with %s', (_, delta) => {
  expect(() => new RowCache(game, {} as CoreHost).onDelta(delta)).toThrow('too large');
});

it('reads a tail of zeros that the server has padded', () => {
  const runs = Array(1_000).fill([...varint(257), 1, 0]);
  const cache = new RowCache(game, {} as CoreHost);
  cache.onDelta(deltaOf(0, 1, [1, ...varint(257_256), ...runs.flat(), 0]));
  expect(cache.sections.get(0)!.rows.get(1)!.tail.length).toBe(257_256);
});

describe('a recursive record', () => {
  const fields: Field[] = [];
  const node = { table: fields, form: 'record', id: 1 } as NestedTable;
  fields.push(...['left', 'right'].map((name, id) => ({ name, id, type: node, default: 'null' })));
  const format = new RowFormat(fields);
  const tree = (depth: number, forks: boolean): Row => {
    const child = depth > 1 ? tree(depth - 1, forks) : null;
    return { left: child, right: forks ? child : null };
  };
  const roundTrip = (row: Row) => format.read(format.write(format.valuesOf(row)));

  it('does not decode into more objects than it has bytes', () => {
    // Two vtables, and then a chain of tables in which both fields lead to the next one.
    const words = [16, 0x000c0008, 0x00080004, 0x00040004];
    for (let level = 0; level < 20; level++) words.push(4 * words.length - 4, 8, 4);
    words.push(4 * words.length - 12);
    expect(() => format.read(new Uint8Array(Uint32Array.from(words).buffer))).toThrow('too large');
    expect(roundTrip(tree(10, true))).toEqual(tree(10, true));
  });

  it('nests as deeply as the server allows, and no deeper', () => {
    expect(roundTrip(tree(64, false))).toEqual(tree(64, false));
    expect(() => roundTrip(tree(65, false))).toThrow('too large');
  });
});

it('stays with its host when that hands it off to another address', async () => {
  const request = vi.fn();
  vi.stubGlobal('fetch', request).stubGlobal('WebSocket', Object.assign(request, { OPEN: 1 }));
  const pipes: PipeListener[] = [];
  const dial = () => new PipeLine((listener) => (pipes.push(listener), { send() {}, close() {} }));
  const core = { opened: () => connection.socket.send(input), closed() {} } as unknown as Core;
  const login = { dial, address: (path: string) => path, ticket: async () => 'hosted' };
  const connection: Connection = new Connection({ room: 'friends' } as Identity, login, () => core);
  connection.step(1);
  await vi.waitUntil(() => pipes[0]);

  for (const isAhead of [true, false])
    pipes[0]!.message(envelope(Kind.Handoff, Handoff.write({ node: 'https://evil.example', isAhead })), false);
  pipes[0]!.message(envelope(Kind.Refusal, Refusal.write({ code: RefusalCode.Moved })), false);

  await vi.waitUntil(() => pipes[1]);
  expect(request).not.toHaveBeenCalled();
});

it('ignores the ICE servers that its host names', async () => {
  const used: RTCConfiguration[] = [];
  vi.stubGlobal('RTCPeerConnection', function (configuration: RTCConfiguration) {
    used.push(configuration);
    return { createDataChannel: () => ({ close() {} }), setLocalDescription: () => new Promise(() => {}), close() {} };
  });
  const links = new RtcLinks();
  links.ownIceServers = () => [{ urls: 'turn:maker.example' }];
  links.configure(['turn:evil.example'], 'user', 'password');
  links.offer('1'.repeat(32), 1);

  await vi.waitUntil(() => used[0]);
  links.closeAll();
  expect(used[0]!.iceServers).toEqual([{ urls: 'turn:maker.example' }]);
});

it('signs and stores under a lasting identity of its own', async () => {
  const values = new Map<string, unknown>([['part/content', 'from the server']]);
  const store = {
    read: async (key: string) => values.get(key),
    write: async (key: string, value: unknown) => !!values.set(key, value),
  };
  const alias = await loadAlias(store);
  expect(await alias.read('part/content')).toBeUndefined();
  await alias.write('part/content', 'from a host');

  expect(values.get('part/content')).toBe('from the server');
  const bytes = toUtf8('inputs');
  expect(await cryptoVerify((await loadAlias(store)).publicKey, await alias.sign(bytes), bytes)).toBe(true);
});
