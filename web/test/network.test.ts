// @vitest-environment happy-dom
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { GameDescription } from '../src/client/description';
import { prepareNetwork } from '../src/client/network';
import { concat, fromBase64, toUtf8 } from '../src/interop/bytes';
import { Breakdown, type BreakdownHost } from '../src/network/breakdown';
import type { Share } from '../src/network/share';
import { readLayout } from '../src/network/deltas';
import { Ledger, listTraffic } from '../src/network/ledger';
import { PROBE_ID_MIN, Probes, readLinkProbe } from '../src/network/probes';
import { RowCache } from '../src/thin/cache';
import { Reader } from '../src/thin/delta';
import { Kind } from '../src/wire/egregore_generated';
import * as wire from '../src/wire/messages';
import recorded from './golden/conversations.json';

const { importBundle } = vi.hoisted(() => ({ importBundle: vi.fn() }));
vi.mock('../src/client/bundles', () => ({ importBundle }));

const game = recorded.game as unknown as GameDescription;
/** What a real server has sent to one client. */
const messages = recorded.conversations.flatMap(({ steps }) =>
  steps.filter(({ what }) => what === 'receive').map(({ bytes }) => fromBase64(bytes)),
);
const deltas = messages.filter((message) => wire.Envelope.read(message).header.kind === Kind.Delta);

const newBreakdown = (host: Partial<BreakdownHost> = {}) =>
  new Breakdown(game, { layouts: () => [], avatarBytes: () => 4, onAnswer() {}, onMargin() {}, ...host });
const sum = (shares: Share[]) => shares.reduce((total, { bytes }) => total + bytes, 0);
const listed = (shares: Share[]) => shares.map(({ kind, name, bytes, count }) => `${kind} ${name} ${bytes} ${count}`);
const uint32 = (value: number) => new Uint8Array(Uint32Array.of(value).buffer);
const sized = (bytes: Uint8Array) => concat([uint32(bytes.length), bytes]);

afterEach(() => vi.restoreAllMocks());

describe('the breakdown of traffic', () => {
  it('accounts for every byte that a real server has sent', () => {
    const [breakdown, all] = [newBreakdown(), [] as Share[]];
    for (const message of messages) {
      const shares = breakdown.splitEnvelope(message);
      expect(sum(shares)).toBe(message.length);
      all.push(...shares);
    }
    const names = all.map(({ kind, name }) => `${kind} ${name}`);
    expect(names).toEqual(expect.arrayContaining(['table stalls', 'event opened', 'engine Player positions']));
    expect(names).not.toContain('engine Other');
    const fields = all.flatMap(({ name, fields }) => (name === 'stalls' ? [...fields!.keys()] : []));
    expect(new Set(fields)).toEqual(new Set(['id', 'at', 'text']));
  });

  it('gives the same shares if it starts in the middle of a connection', () => {
    const cache = new RowCache(game, { row() {} } as never);
    const layouts = () =>
      Array.from(cache.sections, ([number, { layout }]) => [number, readLayout(new Reader(layout), game)] as never);
    const fromStart = newBreakdown();
    let withoutLayouts = 0;
    for (const delta of deltas) {
      expect(newBreakdown({ layouts }).splitEnvelope(delta)).toEqual(fromStart.splitEnvelope(delta));
      if (newBreakdown().splitEnvelope(delta)[0]!.name === 'Other') withoutLayouts++;
      cache.onDelta(wire.Envelope.read(delta).payload);
    }
    expect(withoutLayouts).toBeGreaterThan(0);
  });

  it('charges fast rows in a datagram to their table and fields', () => {
    const breakdown = newBreakdown({ layouts: () => [[2, { name: 'balls', fields: ['at', 'spin', undefined] }]] });
    const head = [Kind.Delta, ...uint32(9), 1, 0];
    // The table with its clock, and one row: its handle, baseline, mask and two lanes.
    const rows = [...head, (2 << 4) | 2, 50, 1, 4, 3, 0b11, 0x80, 1, 7];
    const snapshot = [Kind.Snapshot, ...new Uint8Array(14)];
    const shares = breakdown.splitDatagram(Uint8Array.of(Kind.Batch, ...uint32(rows.length), ...rows, ...snapshot));
    expect(listed(shares)).toEqual([
      'table balls 9 1',
      'engine Message headers 7 1',
      'engine Player positions 15 1',
      'engine Message headers 5 1',
    ]);
    expect(Object.fromEntries(shares[0]!.fields!)).toEqual({ at: 2, spin: 1 });
  });

  it('counts a long message with its last part, and an abandoned one at the next welcome', () => {
    const { payload } = wire.Envelope.read(deltas[0]!);
    const part = (kind: Kind, piece: Uint8Array) => wire.envelope(Kind.Part, concat([Uint8Array.of(kind), piece]));
    const [first, last] = [part(Kind.None, payload.subarray(0, 9)), part(Kind.Delta, payload.subarray(9))];
    const breakdown = newBreakdown();
    expect(breakdown.splitEnvelope(first)).toEqual([]);
    const shares = breakdown.splitEnvelope(last);
    expect(shares.slice(0, -1)).toEqual(newBreakdown().splitEnvelope(deltas[0]!).slice(0, -1));
    expect(sum(shares)).toBe(first.length + last.length);

    const welcome = wire.envelope(Kind.Welcome, wire.Welcome.write({}));
    breakdown.splitEnvelope(first);
    expect(sum(breakdown.splitEnvelope(welcome))).toBe(first.length + welcome.length);
  });

  it('finds calls and probes in a batch', () => {
    const call = wire.envelope(Kind.Call, wire.CallRequest.write({ reducer: 'open_stall' }));
    const probe = wire.envelope(Kind.Ping, wire.Ping.write({ id: PROBE_ID_MIN }));
    const ping = wire.envelope(Kind.Ping, wire.Ping.write({ id: 1, sent: 1n, rttMs: 1, viewMs: 1 }));
    const batch = wire.envelope(Kind.Batch, concat([call, probe, ping].map(sized)));
    expect(listed(newBreakdown().splitEnvelope(batch))).toEqual([
      `call openStall ${call.length} 1`,
      `monitor Probes ${probe.length} 1`,
      `engine Clock sync ${ping.length} 1`,
      `engine Message headers ${batch.length - call.length - probe.length - ping.length} 1`,
    ]);
  });

  it("divides a confirmation among inputs, players, rows, calls and events, and reads its input's margin", () => {
    const entry = (kind: number, ...body: ArrayLike<number>[]) =>
      concat([Uint8Array.of(kind), sized(concat(body.map((bytes) => Uint8Array.from(bytes))))]);
    const event = wire.ModuleMessage.write({ name: 'opened' });
    // FNV-1a of "seals".
    const row = [uint32(0xd978ae29), [1, 0], uint32(3), [7], [1, 2, 3]];
    const entries = [
      entry(0, [2, 0, 1, 9, 9, 9, 9], ...row, uint32(1), [1, 0], uint32(0xffff_ffff), [7]),
      entry(1, [0], uint32(1), [3, 0], toUtf8('buy'), [5, 5]),
      entry(3, new Uint8Array(32), event),
    ];
    const head = [Kind.Confirmation, 0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0xfd, 0xff, 2, 0, 0, 0, 0];
    const datagram = concat([Uint8Array.of(...head, 1, 0, 1, 1, 127, 0, 0, 0, 1), sized(concat(entries))]);
    const onMargin = vi.fn();
    expect(listed(newBreakdown({ onMargin }).splitDatagram(datagram))).toEqual([
      'engine Inputs 7 1',
      'engine Player positions 4 1',
      'table seals 14 1',
      'engine Internal tables 11 1',
      'call buy 17 1',
      `event opened ${37 + event.length} 1`,
      'engine Confirmations 34 1',
    ]);
    expect(onMargin).toHaveBeenCalledWith(-3);
  });

  it('lets no other player invent a cause, and survives damaged messages', () => {
    const payload = wire.ModuleMessage.write({ name: 'invented' });
    const relayed = wire.envelope(Kind.Event, concat([new Uint8Array(16).fill(0xab), payload]));
    // The flag of the sender, which precedes the payload.
    relayed[6] = 1;
    expect(listed(newBreakdown().splitEnvelope(relayed))).toEqual([`engine Relayed messages ${relayed.length} 1`]);

    let seed = 1;
    const random = (below: number) => (seed = (seed * 48271) % 0x7fffffff) % below;
    for (let i = 0; i < 500; i++) {
      const damaged = messages[random(messages.length)]!.slice();
      damaged[random(damaged.length)] = random(256);
      const shares = newBreakdown().splitEnvelope(damaged);
      if (shares.length > 0) expect(sum(shares)).toBe(damaged.length);
      expect(sum(newBreakdown().splitDatagram(damaged))).toBe(damaged.length);
      expect(() => readLinkProbe(damaged)).not.toThrow();
    }
  });
});

describe('the list of traffic', () => {
  it('is sorted by recent bytes in both directions, with the probes last', () => {
    const [total, recent] = [new Ledger(), new Ledger()];
    total.add('in', { kind: 'table', name: 'once', bytes: 9000, count: 1 });
    for (const ledger of [total, recent]) {
      ledger.add('in', { kind: 'monitor', name: 'Probes', bytes: 5000, count: 1 });
      ledger.add('in', { kind: 'table', name: 'often', bytes: 100, count: 4, fields: new Map([['x', 60]]) });
      ledger.add('out', { kind: 'call', name: 'often', bytes: 300, count: 2 });
    }
    const list = listTraffic(total, [recent], 2);
    expect(list.map(({ kind, name }) => `${kind} ${name}`).join()).toBe(
      'call often,table often,table once,monitor Probes',
    );
    expect(list[1]).toMatchObject({
      perSecond: { bytesIn: 50, bytesOut: 0, count: 2 },
      fields: [{ name: 'x', bytes: 60, bytesPerSecond: 30 }],
    });
  });

  it('is bounded, and loses no byte', () => {
    const ledger = new Ledger();
    for (let i = 0; i < 2000; i++) ledger.add('in', { kind: 'event', name: `${i}`, bytes: 1, count: 1 });
    const list = listTraffic(ledger, [], 1);
    expect([list.length, list.reduce((bytes, { total }) => bytes + total.bytesIn, 0)]).toEqual([513, 2000]);
  });
});

describe('probes', () => {
  it('measure the round trip, its jitter, and the loss in one direction', () => {
    const probes = new Probes();
    expect(probes.quality).toEqual({ rttMs: null, jitterMs: null, loss: null });
    // 81 of 100 survive two legs that each lose a tenth.
    for (let id = 0; id < 100; id++) {
      probes.add(id, 200 * id);
      if (id < 10 || id >= 29) probes.onAnswer(id, 200 * id + (id % 2 ? 60 : 40));
    }
    expect(probes.quality).toEqual({ rttMs: 60, jitterMs: 20, loss: expect.closeTo(0.1) });
  });

  it('count neither a pending probe nor a late answer as lost', () => {
    const probes = new Probes();
    probes.add(1, 0);
    probes.onAnswer(1, 50);
    probes.add(2, 200);
    probes.add(3, 400);
    expect(probes.quality.loss).toBe(0);
    probes.add(4, 900);
    expect(probes.quality.loss).toBeGreaterThan(0);
    probes.onAnswer(2, 950);
    expect(probes.quality.loss).toBe(0);
  });
});

it('a page simulates a slow network only if it asks, and its server is in development', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const followConditions = vi.fn();
  importBundle.mockResolvedValue({ followConditions, simulate() {} });
  await prepareNetwork('?room=a', { ...game, isDevelopment: true });
  await prepareNetwork('?delay=100&isDevelopment=true', game);
  expect(importBundle).not.toHaveBeenCalled();
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('DOTNET_ENVIRONMENT=Development'));
  await prepareNetwork('?loss=2', { ...game, isDevelopment: true });
  expect(followConditions.mock.calls[0]![0]).toBe('?loss=2');
});
