import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { toHex } from '@web/src/interop/bytes';
import { RowFormat } from '@web/src/client/rows';
import {
  HelperHello,
  HelperWelcome,
  Kind,
  Ping,
  Pong,
  Refusal,
  WorkAssign,
  WorkCancel,
  WorkFailure,
  WorkPark,
  WorkReceipt,
  WorkResult,
  WorkStanding,
  readMessage,
  writeEnvelope,
} from '../wire';

const SCHEMA = new URL('../../../../src/Egregore.Protocol/egregore.fbs', import.meta.url).pathname;
const PAGE_WIRE = new URL('golden/page-wire.json', import.meta.url);
/** `EGREGORE_UPDATE_GOLDEN=1 npx vitest run test/lend-wire.test.ts` writes the pinned bytes. */
const UPDATE = process.env['EGREGORE_UPDATE_GOLDEN'] === '1';
const folder = mkdtempSync(join(tmpdir(), 'lend-wire-'));
afterAll(() => rmSync(folder, { recursive: true }));

const bytes = (...values: number[]) => Uint8Array.from(values);
const sha = (first: number) => Uint8Array.from({ length: 32 }, (_, i) => (first + i) & 255);

interface Codec {
  value: object;
  read: (payload: Uint8Array) => object;
  write: (value: never) => Uint8Array<ArrayBuffer>;
}

/** What the page sends. */
const SENT: Record<string, Codec> = {
  Ping: { value: { id: 4294967295, sent: 18446744073709551615n }, read: Ping.read, write: Ping.write },
  HelperHello: {
    value: { ticket: 'abc.def', protocol: 1, name: 'tab', slots: 64 },
    read: HelperHello.read,
    write: HelperHello.write,
  },
  WorkPark: {
    value: {
      slots: 3,
      held: Uint8Array.from([...sha(1), ...sha(40)]),
      paused: true,
      tried: Uint8Array.from({ length: 36 }, (_, i) => i + 7),
    },
    read: WorkPark.read,
    write: WorkPark.write,
  },
  WorkResult: {
    value: { lease: 5n, output: bytes(0, 1, 255), hash: sha(3), fuel: 99n, runUs: 1234, park: 1 },
    read: WorkResult.read,
    write: WorkResult.write,
  },
  WorkFailure: {
    value: { lease: 5n, code: 4, text: 'out of fuel', fuel: 1n << 40n, park: 2 },
    read: WorkFailure.read,
    write: WorkFailure.write,
  },
};

/** One value of each table, with every field that the page knows, and the extremes of integers. */
const CODECS: Record<string, Codec> = {
  ...SENT,
  Refusal: { value: { code: 4, text: 'no\u2026 ü' }, read: Refusal.read, write: Refusal.write },
  Pong: { value: { id: 1, sent: 2n, received: 3n }, read: Pong.read, write: Pong.write },
  HelperWelcome: {
    value: {
      peer: '0123456789abcdeffedcba9876543210',
      creditsMax: 65535,
      publicKey: Uint8Array.from({ length: 65 }, (_, i) => i + 4),
      kernels: sha(60),
    },
    read: HelperWelcome.read,
    write: HelperWelcome.write,
  },
  WorkAssign: {
    value: {
      lease: 1n << 63n,
      kernel: sha(9),
      shared: sha(200),
      sharedBytes: bytes(1, 2, 3),
      input: bytes(9, 8, 7, 6, 5),
      runMs: 200,
      fuel: 1_000_000n,
      outputMax: 65536,
    },
    read: WorkAssign.read,
    write: WorkAssign.write,
  },
  WorkCancel: { value: { lease: 77n }, read: WorkCancel.read, write: WorkCancel.write },
  WorkReceipt: {
    value: {
      lease: 5n,
      kernel: sha(7),
      verdict: 4,
      fuel: 1n,
      credits: -1_500_000n,
      time: 1_800_000_000_001n,
      text: 'wrong: the doubled run differs',
      signature: Uint8Array.from({ length: 64 }, (_, i) => 255 - i),
    },
    read: WorkReceipt.read,
    write: WorkReceipt.write,
  },
  WorkStanding: {
    value: {
      balance: -9_223_372_036_854_775_808n,
      bannedMs: 3_600_000,
      reason: 'wrong',
      kernels: [
        { kernel: sha(7), name: 'rigid', trust: 973, accepted: 12, late: 1, wrong: 2, sampled: 50 },
        { kernel: sha(8), name: 'path', trust: 0, accepted: 0, late: 0, wrong: 0, sampled: 1000 },
      ],
    },
    read: WorkStanding.read,
    write: WorkStanding.write,
  },
};

const snake = (name: string) => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Converts to flatc's JSON form: schema names, bytes as numbers, and a peer as its two halves. */
function toJson(value: unknown, name = ''): string {
  if (name === 'peer') {
    const [high, low] = (value as string).match(/.{16}/g)!.map((half) => BigInt(`0x${half}`));
    return `{"high":${high},"low":${low}}`;
  }
  if (value instanceof Uint8Array) return `[${value.join()}]`;
  if (Array.isArray(value)) return `[${value.map((item) => toJson(item)).join()}]`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  return `{${Object.entries(value!).map(([name, field]) => `"${snake(name)}":${toJson(field, name)}`)}}`;
}

/** The value of an absent field. */
function absent(value: unknown): unknown {
  if (value instanceof Uint8Array) return new Uint8Array();
  if (Array.isArray(value)) return [];
  return { string: '', boolean: false, bigint: 0n, number: 0 }[typeof value as 'string'];
}

/** Checks that any bytes are either read or rejected. */
function survives(read: (bytes: Uint8Array) => unknown, bytes: Uint8Array): void {
  try {
    read(bytes);
  } catch (error) {
    expect(error).toBeInstanceOf(RangeError);
  }
}

function flatcEncode(name: string, json: string): Uint8Array {
  writeFileSync(join(folder, `${name}.json`), json);
  execFileSync('flatc', [
    '--binary',
    '--root-type',
    `Egregore.Protocol.${name}`,
    '-o',
    folder,
    SCHEMA,
    join(folder, `${name}.json`),
  ]);
  return readFileSync(join(folder, `${name}.bin`));
}

function flatcDecode(name: string, encoded: Uint8Array): string {
  const file = join(folder, `${name}-mine.bin`);
  writeFileSync(file, encoded);
  execFileSync('flatc', [
    '--json',
    '--strict-json',
    '--raw-binary',
    '--defaults-json',
    '--root-type',
    `Egregore.Protocol.${name}`,
    '-o',
    folder,
    SCHEMA,
    '--',
    file,
  ]);
  return readFileSync(join(folder, `${name}-mine.json`), 'utf8');
}

const GOLDEN = JSON.parse(readFileSync(new URL('golden/work-wire.json', import.meta.url), 'utf8')) as Record<
  string,
  string
>;

it("writes the bytes that the server's tests verify", () => {
  const written = Object.entries(SENT).map(([name, { value, write }]) => [
    name,
    toHex(writeEnvelope(Kind[name as 'Ping'], 9, write(value as never))),
  ]);
  const text = `${JSON.stringify(Object.fromEntries(written), null, 2)}\n`;
  if (UPDATE) writeFileSync(PAGE_WIRE, text);
  expect(readFileSync(PAGE_WIRE, 'utf8')).toBe(text);
});

describe.each(Object.entries(CODECS))('%s', (name, { value, read, write }) => {
  const encoded = write(value as never);

  it('is read from what flatc wrote', () => {
    expect(read(flatcEncode(name, toJson(value)))).toMatchObject(value);
  });

  it('is written so that flatc reads it', () => {
    // flatc reads its own JSON of it back to the same values.
    expect(read(flatcEncode(name, flatcDecode(name, encoded)))).toMatchObject(value);
  });

  it('is read from the bytes of the server, and from its own', () => {
    expect(read(Uint8Array.from(Buffer.from(GOLDEN[name]!, 'hex')))).toMatchObject(value);
    expect(read(encoded)).toMatchObject(value);
  });

  it('reads defaults for absent fields', () => {
    const empty = new RowFormat([]).write([]);
    expect(read(empty)).toMatchObject(
      Object.fromEntries(Object.entries(value).map(([name, of]) => [name, name === 'peer' ? null : absent(of)])),
    );
  });

  it('refuses every truncation and survives every changed byte', () => {
    for (let length = 0; length < Math.min(encoded.byteLength, 200); length++) survives(read, encoded.slice(0, length));
    for (let at = 0; at < Math.min(encoded.byteLength, 300); at++) {
      for (const bit of [1, 0x80, 0xff]) {
        const changed = encoded.slice();
        changed[at]! ^= bit;
        survives(read, changed);
      }
    }
  });
});

describe('hostile bytes', () => {
  it('are rejected if a vector or a string extends beyond them', () => {
    const assign = WorkAssign.write({ input: bytes(1, 2, 3, 4) });
    const refusal = Refusal.write({ text: 'abcd' });
    const standing = WorkStanding.write({ reason: 'x', kernels: [] });
    for (const [read, whole, length] of [
      [WorkAssign.read, assign, 4],
      [Refusal.read, refusal, 4],
      [WorkStanding.read, standing, 0],
    ] as const) {
      const view = new DataView(whole.buffer);
      // The vector's length is the last word of that value that the builder wrote.
      let at = (whole.byteLength - 4) & ~3;
      while (view.getUint32(at, true) !== length) at -= 4;
      for (const badLength of [whole.byteLength, 0x7fffffff, 0x80000000, 0xffffffff]) {
        view.setUint32(at, badLength, true);
        expect(() => read(whole)).toThrow(RangeError);
      }
    }
  });

  it('cannot expand a small message into a large result', () => {
    const overlapping = WorkAssign.write({ kernel: bytes(), shared: bytes(), input: new Uint8Array(100_000) });
    const view = new DataView(overlapping.buffer);
    const table = view.getUint32(0, true);
    const slot = (id: number) => table + view.getUint16(table - view.getInt32(table, true) + 4 + 2 * id, true);
    const input = slot(4) + view.getUint32(slot(4), true);
    view.setUint32(slot(1), input - slot(1), true);
    expect(WorkAssign.read(overlapping).kernel.length).toBe(100_000);
    view.setUint32(slot(2), input - slot(2), true);
    expect(() => WorkAssign.read(overlapping)).toThrow(RangeError);
  });
});

describe('envelopes', () => {
  it('are read from the bytes of the server, alone and in a batch', () => {
    const payload = Uint8Array.from(Buffer.from(GOLDEN['WorkCancel']!, 'hex'));
    const alone = readMessage(Uint8Array.from(Buffer.from(GOLDEN['Envelope']!, 'hex')));
    expect(alone).toEqual([{ kind: Kind.WorkCancel, sequence: 9, payload }]);
    expect(readMessage(writeEnvelope(Kind.WorkCancel, 9, payload))).toEqual(alone);
    const batch = Uint8Array.from(Buffer.from(GOLDEN['Batch']!, 'hex'));
    expect(
      readMessage(batch).map(({ kind, sequence, payload }) => [kind, sequence, WorkCancel.read(payload).lease]),
    ).toEqual([
      [Kind.WorkCancel, 9, 77n],
      [Kind.WorkCancel, 9, 77n],
    ]);
    // With a sender, a time and a signature, as the server may send it.
    expect(readMessage(Uint8Array.from(Buffer.from(GOLDEN['EnvelopeWhole']!, 'hex')))).toMatchObject([
      { kind: Kind.WorkCancel, sequence: 9, payload },
    ]);
  });

  it('are refused when they hold a batch in a batch, an empty one, or no header', () => {
    const envelope = writeEnvelope(Kind.WorkCancel, 1, WorkCancel.write({ lease: 1n }));
    const batchOf = (inner: Uint8Array, length = inner.byteLength) =>
      writeEnvelope(Kind.Batch, 1, Uint8Array.from([...new Uint8Array(Uint32Array.of(length).buffer), ...inner]));
    expect(readMessage(batchOf(envelope)).length).toBe(1);
    for (const bad of [
      batchOf(batchOf(envelope)),
      batchOf(envelope, 0),
      batchOf(envelope, 500),
      Ping.write({ id: 0, sent: 0n }),
      new Uint8Array(),
      new Uint8Array(64),
    ]) {
      expect(() => readMessage(bad)).toThrow(RangeError);
    }
  });

  it('survive every truncation and every changed byte', () => {
    const batch = Uint8Array.from(Buffer.from(GOLDEN['Batch']!, 'hex'));
    for (let at = 0; at < batch.byteLength; at++) {
      survives(readMessage, batch.slice(0, at));
      for (const bit of [1, 0x80, 0xff]) {
        const changed = batch.slice();
        changed[at]! ^= bit;
        survives(readMessage, changed);
      }
    }
  });
});
