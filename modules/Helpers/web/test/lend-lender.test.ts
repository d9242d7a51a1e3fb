import { describe, expect, it } from 'vitest';
import { toHex } from '@web/src/interop/bytes';
import { Lender } from '../lender';
import { Link } from '../link';
import { RunnerPool, type FromRunner, type RunnerPort, type ToRunner } from '../pool';
import {
  Fault,
  Kind,
  WorkAssign,
  WorkCancel,
  WorkFailure,
  WorkPark,
  WorkReceipt,
  WorkResult,
  WorkStanding,
  type HelperWelcome,
} from '../wire';
import { probe, sha, PROBE_NAME, NOTHING, bytes, settle, WELCOME } from './lend-support';

/** A fake worker whose results the test supplies. */
class FakeRunner implements RunnerPort {
  static all: FakeRunner[] = [];
  task: ToRunner | null = null;
  ended = false;
  onmessage: RunnerPort['onmessage'] = null;
  onerror: RunnerPort['onerror'] = null;

  constructor() {
    FakeRunner.all.push(this);
  }

  postMessage(task: ToRunner): void {
    this.task = task;
  }

  terminate(): void {
    this.ended = true;
  }

  say(data: FromRunner): void {
    this.onmessage!({ data } as MessageEvent<FromRunner>);
  }

  ran(more: Partial<Extract<FromRunner, { type: 'ran' }>> = {}): void {
    this.say({
      type: 'ran',
      id: this.task!.id,
      fault: Fault.None,
      output: bytes(1, 2),
      hash: new Uint8Array(32),
      fuel: 7n,
      text: '',
      runMs: 1,
      restMs: 0,
      ...more,
    });
  }

  static alive(): FakeRunner[] {
    return FakeRunner.all.filter(({ ended }) => !ended);
  }
}

function makePool(size: number): { pool: RunnerPool; ran: { id: number; fault: Fault }[] } {
  FakeRunner.all = [];
  const pool = new RunnerPool(() => new FakeRunner());
  const ran: { id: number; fault: Fault }[] = [];
  pool.onRan = ({ id, fault }) => ran.push({ id, fault });
  pool.resize(size);
  return { pool, ran };
}

const task = (id: number) => ({ id, module: probe, shared: NOTHING, input: NOTHING, fuel: 1n, outputMax: 1 });

describe('the pool', () => {
  it('runs one task per worker, lets workers rest, and never exceeds its size', () => {
    const { pool, ran } = makePool(2);
    expect([pool.run(task(1), 10), pool.run(task(2), 10), pool.run(task(3), 10)]).toEqual([true, true, false]);
    FakeRunner.all[0]!.ran();
    FakeRunner.all[1]!.ran({ restMs: 5 });
    expect([pool.states(), pool.free]).toEqual([['free', 'resting'], 1]);
    let freed = 0;
    pool.onFree = () => freed++;
    FakeRunner.all[1]!.say({ type: 'rested' });
    expect([pool.free, freed, ran.length]).toEqual([2, 1, 2]);
    pool.run(task(4), 10);
    pool.resize(1);
    pool.resize(1);
    expect(FakeRunner.alive().length).toBe(1);
    FakeRunner.alive()[0]!.ran();
    pool.resize(0);
    expect(FakeRunner.alive().length).toBe(0);
  });

  it('terminates and replaces the worker of an overdue task, and reports it', () => {
    const { pool, ran } = makePool(1);
    pool.run(task(1), 1000);
    pool.tick(1000);
    expect(ran).toEqual([]);
    pool.tick(1001);
    expect(ran).toEqual([{ id: 1, fault: Fault.TooLate }]);
    expect([FakeRunner.all[0]!.ended, FakeRunner.alive().length, pool.free]).toEqual([true, 1, 1]);
    // Messages from the terminated worker are ignored.
    FakeRunner.all[0]!.ran();
    expect(ran.length).toBe(1);
  });

  it('fails the task of a crashed worker, and silently drops an unwanted task', () => {
    const { pool, ran } = makePool(1);
    pool.run(task(1), 1000);
    FakeRunner.all[0]!.onerror!({ message: 'out of memory' } as ErrorEvent);
    expect(ran).toEqual([{ id: 1, fault: Fault.Internal }]);
    pool.run(task(2), 1000);
    pool.drop(2);
    expect([ran.length, FakeRunner.alive().length, pool.free]).toEqual([1, 1, 1]);
  });
});

class Scene {
  nowMs = 1000;
  readonly sent: { kind: number; payload: Uint8Array<ArrayBuffer> }[] = [];
  readonly link = {
    state: 'online' as Link['state'],
    welcome: WELCOME as HelperWelcome | null,
    send: (kind: number, payload: Uint8Array<ArrayBuffer>) => void this.sent.push({ kind, payload }),
    onWelcome: () => {},
    onClosed: () => {},
    onMessage: (_: { kind: number; sequence: number; payload: Uint8Array<ArrayBuffer> }) => {},
    onRefusal: (_: string) => {},
  };
  readonly pool = makePool(0).pool;
  signed: boolean | null = true;
  kernel: () => Promise<WebAssembly.Module> = () => Promise.resolve(probe);
  sample: Uint8Array<ArrayBuffer> | null = null;
  readonly tried: string[] = [];
  readonly lender: Lender;

  /** With a share below 1, no task is queued for a worker. */
  constructor(cores = 2, share = 0.9) {
    this.lender = new Lender(
      this.link,
      this.pool,
      { module: () => this.kernel(), sample: async () => this.sample, held: () => [PROBE_NAME] },
      async () => this.signed,
      () => this.nowMs,
    );
    this.lender.set(cores, share);
    this.link.onWelcome();
    this.tick();
  }

  tick(isPaused = false): void {
    this.lender.tick(isPaused);
  }

  say(kind: number, payload: Uint8Array<ArrayBuffer>): Promise<void> {
    this.link.onMessage({ kind, sequence: 1, payload });
    return settle();
  }

  assign(lease: bigint, more: object = {}): Promise<void> {
    return this.say(
      Kind.WorkAssign,
      WorkAssign.write({
        lease,
        kernel: Uint8Array.from(Buffer.from(PROBE_NAME, 'hex')),
        input: bytes(0),
        runMs: 200,
        fuel: 9n,
        outputMax: 64,
        ...more,
      }),
    );
  }

  /** The messages sent since the last call, each as its kind and its relevant fields. */
  take(): unknown[] {
    return this.sent.splice(0).map(({ kind, payload }) => {
      if (kind === Kind.WorkPark && WorkPark.read(payload).tried.length > 0)
        this.tried.push(toHex(WorkPark.read(payload).tried));
      if (kind === Kind.WorkPark)
        return WorkPark.read(payload).paused ? 'pause' : ['park', WorkPark.read(payload).slots];
      if (kind === Kind.WorkResult) return ['result', WorkResult.read(payload).lease, WorkResult.read(payload).park];
      return [
        'failure',
        WorkFailure.read(payload).lease,
        WorkFailure.read(payload).code,
        WorkFailure.read(payload).park,
      ];
    });
  }
}

describe('the lender', () => {
  it('offers free slots, runs incoming tasks, sends results, and offers the slots again', async () => {
    const scene = new Scene();
    expect(scene.take()).toEqual([['park', 2]]);
    await scene.assign(5n);
    FakeRunner.all[0]!.ran();
    expect(scene.take()).toEqual([['result', 5n, 1]]);
    await scene.assign(6n);
    FakeRunner.all[0]!.ran({ restMs: 10 });
    // A resting worker is offered again only after its rest.
    expect(scene.take()).toEqual([['result', 6n, 0]]);
    FakeRunner.all[0]!.say({ type: 'rested' });
    expect(scene.take()).toEqual([['park', 1]]);
    expect([scene.lender.ledger.done, scene.lender.ledger.fuel]).toEqual([2, 14n]);
  });

  it('queues the next task in advance if workers never rest', async () => {
    const scene = new Scene(1, 1);
    expect(scene.take()).toEqual([['park', 2]]);
    await scene.assign(1n, { input: bytes(1) });
    await scene.assign(2n, { input: bytes(2) });
    await scene.assign(3n);
    expect(scene.take()).toEqual([['failure', 3n, Fault.Declined, 0]]);
    expect([...FakeRunner.all[0]!.task!.input]).toEqual([1]);
    FakeRunner.all[0]!.ran();
    expect([scene.take(), [...FakeRunner.all[0]!.task!.input]]).toEqual([[['result', 1n, 1]], [2]]);
    await scene.assign(4n);
    await scene.say(Kind.WorkCancel, WorkCancel.write({ lease: 4n }));
    expect(scene.take()).toEqual([['park', 1]]);
    await scene.assign(5n);
    scene.nowMs += 501;
    scene.tick();
    // Both the running task and the queued one have missed their deadlines.
    expect(scene.take()).toEqual([
      ['failure', 2n, Fault.TooLate, 1],
      ['failure', 5n, Fault.TooLate, 1],
    ]);
  });

  it('answers faults with their codes', async () => {
    const scene = new Scene(1);
    scene.take();
    await scene.assign(1n);
    FakeRunner.all[0]!.ran({ fault: Fault.OutOfFuel, fuel: 9n, text: 'it used all' });
    expect(scene.take()).toEqual([['failure', 1n, Fault.OutOfFuel, 1]]);
    scene.kernel = () => Promise.reject(new Error('the server has no kernel'));
    await scene.assign(2n);
    expect(scene.take()).toEqual([['failure', 2n, Fault.Missing, 1]]);
    scene.kernel = () => Promise.resolve(probe);
    await scene.assign(3n);
    await scene.assign(4n);
    expect(scene.take()).toEqual([['failure', 4n, Fault.Declined, 0]]);
    scene.nowMs += 201;
    scene.tick();
    // A late task's worker has 300 ms to finish before it is replaced.
    expect(FakeRunner.all[0]!.ended).toBe(false);
    scene.nowMs += 300;
    scene.tick();
    expect(scene.take()).toEqual([['failure', 3n, Fault.TooLate, 1]]);
    expect(FakeRunner.alive().length).toBe(1);
  });

  it('fails a task once if its kernel does not load in time', async () => {
    const scene = new Scene(1);
    scene.take();
    let resolveModule: (module: WebAssembly.Module) => void = () => {};
    scene.kernel = () => new Promise((resolve) => (resolveModule = resolve));
    await scene.assign(1n);
    scene.nowMs += 500;
    scene.tick();
    expect(scene.take()).toEqual([['failure', 1n, Fault.TooLate, 1]]);
    resolveModule(probe);
    await settle();
    expect([scene.take(), FakeRunner.all[0]!.task]).toEqual([[], null]);
  });

  it('withdraws its slots on a pause, declines new tasks, and offers slots again', async () => {
    const scene = new Scene();
    scene.take();
    scene.tick(true);
    expect(scene.take()).toEqual(['pause']);
    scene.tick(true);
    await scene.assign(1n);
    expect(scene.take()).toEqual([['failure', 1n, Fault.Declined, 0]]);
    scene.tick();
    expect(scene.take()).toEqual([['park', 2]]);
  });

  it('offers fewer slots when fewer cores are lent', () => {
    const scene = new Scene(4);
    scene.take();
    scene.lender.set(1, 0.9);
    expect([scene.take(), FakeRunner.alive().length]).toEqual([['pause', ['park', 1]], 1]);
    scene.link.welcome = { ...WELCOME, creditsMax: 2 };
    scene.lender.set(6, 0.9);
    expect(scene.take()).toEqual([['park', 1]]);
  });

  it('sends no result for a cancelled task', async () => {
    const scene = new Scene(1);
    scene.take();
    await scene.assign(1n);
    await scene.say(Kind.WorkCancel, WorkCancel.write({ lease: 1n }));
    expect([scene.take(), scene.lender.ledger.tasks[0]!.state]).toEqual([[], 'cancelled']);
    // If the task finishes by itself, its worker becomes free, and no result is sent.
    FakeRunner.all[0]!.ran();
    expect([scene.take(), FakeRunner.alive().length]).toEqual([[['park', 1]], 1]);
  });

  it('terminates the worker of a cancelled task that does not finish', async () => {
    const scene = new Scene(1);
    scene.take();
    await scene.assign(1n, { runMs: 60_000 });
    await scene.say(Kind.WorkCancel, WorkCancel.write({ lease: 1n }));
    scene.nowMs += 301;
    scene.tick();
    expect([scene.take(), FakeRunner.all[0]!.ended, FakeRunner.alive().length]).toEqual([[['park', 1]], true, 1]);
  });

  it('warms up the announced kernels once, before it offers slots', async () => {
    const scene = new Scene(1);
    scene.take();
    scene.link.onClosed();
    scene.link.welcome = { ...WELCOME, kernels: Uint8Array.from(Buffer.from(PROBE_NAME, 'hex')) };
    scene.sample = bytes(1, 2, 3);
    scene.link.onWelcome();
    await settle();
    for (let run = 0; run < 60; run++) {
      expect([scene.take(), [...FakeRunner.all[0]!.task!.input]]).toEqual([[], [1, 2, 3]]);
      // No warm-up runs while the helper is paused.
      if (run === 5) scene.tick(true);
      FakeRunner.all[0]!.ran({ fuel: 7000n });
      if (run === 5) scene.tick();
      scene.take();
    }
    expect(scene.tried).toEqual([PROBE_NAME + '581b0000']);
    await scene.assign(1n);
    FakeRunner.all[0]!.ran();
    expect(scene.take()).toEqual([['result', 1n, 1]]);
    scene.link.onClosed();
    scene.link.onWelcome();
    await settle();
    expect(scene.take()).toEqual([['park', 1]]);
  });

  it('offers slots even if a sample is invalid or a warm-up takes too long', async () => {
    for (const more of [{ fault: Fault.Trapped }, { late: 2_001 }]) {
      const scene = new Scene(1);
      scene.take();
      scene.link.onClosed();
      scene.link.welcome = { ...WELCOME, kernels: Uint8Array.from(Buffer.from(PROBE_NAME, 'hex')) };
      scene.sample = bytes(1);
      scene.link.onWelcome();
      await settle();
      // The first run compiles; it gets more time.
      scene.nowMs += 5_000;
      FakeRunner.all[0]!.ran({ fault: more.fault ?? Fault.None });
      scene.nowMs += more.late ?? 0;
      if (more.late) FakeRunner.all[0]!.ran();
      expect(scene.take()).toEqual([['park', 1]]);
    }
  });

  it('caches shared blocks and verifies their hashes', async () => {
    const scene = new Scene(1);
    const block = bytes(1, 2, 3);
    await scene.assign(1n, { shared: await sha(block), sharedBytes: block });
    expect([...FakeRunner.all[0]!.task!.shared]).toEqual([1, 2, 3]);
    FakeRunner.all[0]!.ran();
    await scene.assign(2n, { shared: await sha(block) });
    expect([...FakeRunner.all[0]!.task!.shared]).toEqual([1, 2, 3]);
    FakeRunner.all[0]!.ran();
    scene.take();
    await scene.assign(3n, { shared: await sha(bytes(9)), sharedBytes: block });
    await scene.assign(4n, { shared: await sha(bytes(8)) });
    expect(scene.take()).toEqual([
      ['failure', 3n, Fault.Missing, 1],
      ['failure', 4n, Fault.Missing, 1],
    ]);
  });

  it('abandons running tasks on a disconnect, and sends no results after reconnecting', async () => {
    const scene = new Scene(1);
    scene.take();
    await scene.assign(1n);
    scene.link.onClosed();
    expect([FakeRunner.alive().length, scene.lender.running]).toEqual([1, 0]);
    scene.link.onWelcome();
    expect(scene.take()).toEqual([['park', 1]]);
  });

  it('counts validly signed receipts, and marks the others', async () => {
    const scene = new Scene(1);
    await scene.assign(1n);
    FakeRunner.all[0]!.ran();
    const receipt = (credits: bigint) =>
      WorkReceipt.write({
        lease: 1n,
        kernel: new Uint8Array(32),
        verdict: 1,
        credits,
        signature: new Uint8Array(64),
      });
    await scene.say(Kind.WorkReceipt, receipt(500n));
    expect(scene.lender.ledger.tasks[0]).toMatchObject({ verdict: 'accepted', credits: 500n, signed: true });
    scene.signed = false;
    await scene.say(Kind.WorkReceipt, receipt(9000n));
    expect([scene.lender.ledger.earned, scene.lender.ledger.tasks[0]!.signed, scene.lender.notice]).toEqual([
      500n,
      false,
      expect.stringContaining('not that of the server'),
    ]);
  });

  it('is paused by a ban until it is over', async () => {
    const scene = new Scene(1);
    scene.take();
    await scene.say(Kind.WorkStanding, WorkStanding.write({ bannedMs: 1000, reason: 'wrong' }));
    scene.tick();
    expect(scene.take()).toEqual(['pause']);
    scene.nowMs += 1001;
    scene.tick();
    expect(scene.take()).toEqual([['park', 1]]);
  });
});
