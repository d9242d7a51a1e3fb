import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { toHex } from '@web/src/interop/bytes';
import { cryptoVerify } from '@web/src/interop/crypto';
import { runKernel } from '../abi';
import { kernelProblem } from '../problem';
import { IdleDetection } from '../idle';
import { formatCredits, formatFuel, formatPercent } from '../format';
import { Kernels } from '../kernels';
import { Ledger, TASKS_MAX } from '../ledger';
import { restAfter } from '../pool';
import { receiptBytes, verifyReceipt } from '../receipts';
import { Fault, type WorkReceipt } from '../wire';
import { PROBE, RUNS, probe, PROBE_NAME, NOTHING, bytes, WELCOME } from './lend-support';

describe('a kernel', () => {
  it.each(RUNS)(
    'answers $input as in the server: fault $fault, fuel $fuel',
    ({ input, given, fault, output, fuel }) => {
      const run = runKernel(probe, NOTHING, Uint8Array.from(Buffer.from(input, 'hex')), BigInt(given), 65_536, 1024);
      expect([run.fault, toHex(run.output), run.fuel]).toEqual([fault, output, BigInt(fuel)]);
    },
  );

  it('gets the shared block followed by the input, and no state from the previous run', () => {
    expect([...runKernel(probe, bytes(0, 10), bytes(5, 6), 10_000n, 64, 16).output]).toEqual([21, 0, 0, 0]);
    for (let i = 0; i < 2; i++)
      expect([...runKernel(probe, NOTHING, bytes(7), 10_000n, 64, 16).output]).toEqual([0, 0, 0, 0]);
  });

  it('fails if its memory exceeds the limit', () => {
    const run = runKernel(probe, NOTHING, bytes(5), 10_000_000n, 2 << 20, 4);
    expect(run.fault).toBe(Fault.TooLarge);
    expect(run.text).toContain('17 pages');
  });

  it('is distinguished from other modules', async () => {
    expect(kernelProblem(probe)).toBeNull();
    expect(kernelProblem(await WebAssembly.compile(bytes(0, 97, 115, 109, 1, 0, 0, 0)))).toContain('exports no memory');
    // (import "a" "b" (func)) of type ()
    const importing = bytes(0, 97, 115, 109, 1, 0, 0, 0, 1, 4, 1, 0x60, 0, 0, 2, 7, 1, 1, 97, 1, 98, 0, 0);
    expect(kernelProblem(await WebAssembly.compile(importing))).toBe('it imports a.b; a kernel imports nothing');
  });
});

describe('kernels', () => {
  it('are fetched once, verified by hash, and fetched again after a failure', async () => {
    const requested: string[] = [];
    let body: Uint8Array<ArrayBuffer> = new Uint8Array([...PROBE, 0]);
    let status = 200;
    const kernels = new Kernels(async (path) => {
      requested.push(path);
      return new Response(body, { status });
    });
    await expect(kernels.module(PROBE_NAME)).rejects.toThrow('not those of kernel');
    status = 404;
    await expect(kernels.module(PROBE_NAME)).rejects.toThrow('no kernel');
    status = 200;
    body = new Uint8Array(9 << 20);
    await expect(kernels.module(PROBE_NAME)).rejects.toThrow('over 8 MiB');
    expect(kernels.held()).toEqual([]);
    body = new Uint8Array(PROBE);
    await Promise.all([kernels.module(PROBE_NAME), kernels.module(PROBE_NAME)]);
    await kernels.module(PROBE_NAME);
    expect(requested).toEqual(Array(4).fill(`/kernels/${PROBE_NAME}.wasm`));
    expect(kernels.held()).toEqual([PROBE_NAME]);
  });
});

it.each([
  [1, 0.3, 0],
  [0.5, 0.3, 1],
  [0.25, 7, 21],
  [0.1, 200, 1800],
])('a worker with a share of %d rests after %d ms for %d ms', (share, runMs, restMs) => {
  expect(restAfter(runMs, share)).toBe(restMs);
});

describe('idle detection', () => {
  const ALL = { cores: 1, share: 1, pauseOnBattery: true, pauseHidden: true, pauseInUse: true };
  const NONE = { ...ALL, pauseOnBattery: false, pauseHidden: false, pauseInUse: false };

  function open() {
    const [events, page] = [new EventTarget(), { hidden: false }];
    vi.stubGlobal('addEventListener', events.addEventListener.bind(events));
    vi.stubGlobal('document', page);
    vi.stubGlobal('navigator', {});
    onTestFinished(() => void vi.unstubAllGlobals());
    return { idle: new IdleDetection(), page, type: () => events.dispatchEvent(new Event('keydown')) };
  }

  it('pauses for each condition, unless its setting is off', () => {
    const { idle, page, type } = open();
    const reason = (afterMs = 0, settings = ALL) => idle.pauseReason(settings, performance.now() + afterMs);
    expect(reason()).toBe('');
    type();
    expect([reason(), reason(10_001)]).toEqual(['You are using the computer.', '']);
    page.hidden = true;
    expect(reason()).toContain('hidden');
    idle.battery = { charging: false };
    expect(reason()).toContain('battery');
    expect(reason(0, NONE)).toBe('');
  });

  it("prefers the Idle Detection API to the page's input", () => {
    const { idle, type } = open();
    type();
    idle.detector = { userState: 'idle', screenState: 'unlocked', start: async () => {} };
    expect(idle.pauseReason(ALL, performance.now())).toBe('');
    idle.detector.userState = 'active';
    expect(idle.pauseReason(ALL, performance.now() + 60_000)).toContain('using');
  });

  it('pauses while a visible page drops frames', () => {
    const { idle, page } = open();
    for (let nowMs = 0; nowMs <= 1_000; nowMs += 100) idle.frames.frame(nowMs);
    expect(idle.pauseReason(ALL, 1_000)).toContain('dropping frames');
    page.hidden = true;
    expect(idle.pauseReason({ ...ALL, pauseHidden: false }, 1_000)).toBe('');
  });
});

describe('receipts', () => {
  it("are valid only with the server's signature over these fields and this helper", async () => {
    const pair = await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign', 'verify']);
    const welcome = { ...WELCOME, publicKey: new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey)) };
    const receipt: WorkReceipt = {
      lease: 5n,
      kernel: new Uint8Array(32).fill(7),
      verdict: 1,
      fuel: 12n,
      credits: 250n,
      time: 1_800_000_000_000n,
      text: '',
      signature: NOTHING,
    };
    const signature = new Uint8Array(
      await crypto.subtle.sign(
        { name: 'ECDSA', hash: 'SHA-256' },
        pair.privateKey,
        receiptBytes(receipt, welcome.peer),
      ),
    );
    expect(signature.byteLength).toBe(64);
    expect(await verifyReceipt({ ...receipt, signature }, welcome)).toBe(true);
    expect(await verifyReceipt(receipt, welcome)).toBeNull();
    for (const change of [
      { lease: 6n },
      { credits: 251n },
      { fuel: 13n },
      { verdict: 2 },
      { time: 1n },
      { kernel: new Uint8Array(32) },
    ])
      expect(await verifyReceipt({ ...receipt, signature, ...change }, welcome)).toBe(false);
    expect(await verifyReceipt({ ...receipt, signature }, { ...welcome, peer: 'f'.repeat(32) })).toBe(false);
    expect(await cryptoVerify(welcome.publicKey, signature, receiptBytes(receipt, welcome.peer))).toBe(true);
  });

  it('are signed over the bytes of the server', () => {
    const receipt: WorkReceipt = {
      lease: 0x0102030405060708n,
      kernel: Uint8Array.from({ length: 32 }, (_, i) => i),
      verdict: 4,
      fuel: 9n,
      credits: -2n,
      time: 3n,
      text: 'x',
      signature: NOTHING,
    };
    const golden = JSON.parse(readFileSync(new URL('golden/work-wire.json', import.meta.url), 'utf8')) as Record<
      string,
      string
    >;
    expect(toHex(receiptBytes(receipt, WELCOME.peer))).toBe(golden['ReceiptBytes']);
  });
});

describe('the ledger', () => {
  it('is bounded', () => {
    const ledger = new Ledger();
    for (let i = 0; i < TASKS_MAX + 20; i++) ledger.ended(ledger.begin(BigInt(i), 'k', 1000 * i, 1), 'sent', 2);
    expect([ledger.tasks.length, ledger.done, ledger.tasks[0]!.lease]).toEqual([
      TASKS_MAX,
      TASKS_MAX + 20,
      BigInt(TASKS_MAX + 19),
    ]);
  });

  it('weights trust by the number of results for each kernel', () => {
    const ledger = new Ledger();
    expect(ledger.trust()).toBeNull();
    const kernel = { kernel: new Uint8Array(32), name: 'a', late: 0, wrong: 0, sampled: 1000 };
    ledger.setStanding(
      {
        balance: 1n,
        bannedMs: 500,
        reason: '',
        kernels: [
          { ...kernel, trust: 900, accepted: 98, wrong: 1 },
          { ...kernel, trust: 500, accepted: 0 },
        ],
      },
      1000,
    );
    expect(ledger.trust()).toBeCloseTo((900 * 100 + 500) / 101 / 1000, 6);
    expect([ledger.bannedMs(1200), ledger.bannedMs(9000)]).toEqual([300, 0]);
    expect([ledger.kernelName('00'.repeat(32)), ledger.kernelName('abcdef0123')]).toEqual(['a', 'abcdef01']);
  });
});

it('formats values for display', () => {
  expect([0n, 412n, 12_345n, 1_250_000n, 310_000_000n, -1_500_000n].map(formatCredits)).toEqual([
    '0',
    '0.000412',
    '0.0123',
    '1.25',
    '310',
    '-1.50',
  ]);
  expect([0n, 812n, 1_234_567n, 250_000_000_000n].map(formatFuel)).toEqual(['0', '812', '1.2 M', '250 G']);
  expect([0, 0.051, 0.973].map(formatPercent)).toEqual(['0 %', '5.1 %', '97 %']);
});
