import { toHex } from '@web/src/interop/bytes';
import { messageOf } from '@web/src/interop/errors';
import type { HostedKernel } from './hosted';
import { sha256, type Kernels } from './kernels';
import { Ledger, type TaskRecord } from './ledger';
import type { Link } from './link';
import type { Ran, RunnerPool, Task } from './pool';
import * as wire from './wire';
import { Fault, Kind, type Envelope, type HelperWelcome, type WorkAssign, type WorkReceipt } from './wire';

/** The maximum number of tasks in progress. Further ones are declined. */
const LEASES_MAX = 128;
/** The limits of the cache of shared blocks. The least recently used block is evicted. */
const SHARED_MAX = 48;
const SHARED_BYTES_MAX = 32 << 20;
/** The maximum number of hashes in one WorkPark. */
const HELD_MAX = 64;
/** Kernels that are downloaded and warmed up before the first slot is offered. */
const WARM_UPS_MAX = 8;
/** A warm-up ends after this many runs or this time. By then, the engine's optimizing compiler has run. */
const WARM_UP_RUNS_MAX = 60;
const WARM_UP_MS = 1_000;
/** The limits of one warm-up run. */
const SAMPLE_LIMITS = { fuel: 2_000_000_000n, outputMax: 1 << 20 };
const SAMPLE_RUN_MS_MAX = 10_000;
/** How long a cancelled or late task may continue. Most end by then, which is cheaper than a new worker. */
const GRACE_MS = 300;
const TEXT_MAX = 200;
const EMPTY = new Uint8Array();

interface Lease {
  id: number;
  deadlineMs: number;
  record: TaskRecord;
  /** Set while it waits for a worker. */
  task?: Task;
}

/** A kernel that is being run on the server's sample input. */
interface WarmUp {
  hash: string;
  module: WebAssembly.Module;
  input: Uint8Array<ArrayBuffer>;
  runs: number;
  untilMs: number;
  /** Of its fastest run, since the others include compiling or interruptions. */
  fuelPerMs: number;
}

/** Whether the server's signature of a receipt is valid; null if it has none. */
export type VerifyReceipt = (receipt: WorkReceipt, welcome: HelperWelcome) => Promise<boolean | null>;

const fromHex = (text: string) => Uint8Array.from(text.match(/../g) ?? [], (digits) => parseInt(digits, 16));

/**
 * The helper's side of the work protocol. It offers ("parks") one slot for each free worker, runs the tasks that the
 * server assigns, and sends the results. Its owner decides when it pauses, and calls {@link tick} a few times a second.
 */
export class Lender {
  readonly ledger = new Ledger();
  /** The last error that belongs to no task, as text for the user. */
  notice = '';

  private readonly link: Pick<
    Link,
    'send' | 'state' | 'welcome' | 'onWelcome' | 'onClosed' | 'onMessage' | 'onRefusal'
  >;
  private readonly pool: RunnerPool;
  private readonly kernels: Pick<Kernels, 'module' | 'sample' | 'held'>;
  private readonly verify: VerifyReceipt;
  private readonly now: () => number;
  private readonly leases = new Map<number, Lease>();
  private readonly shared = new Map<string, Uint8Array<ArrayBuffer>>();
  private hosted: HostedKernel | null = null;
  private cores = 0;
  private isPaused = false;
  private lastId = 0;
  private queueMax = 0;
  /** Offered slots that the server has not used yet. */
  private offeredSlots = 0;
  private heldSent = '';
  /** Null until the kernels that the welcome names have been downloaded. */
  private warmUps: WarmUp[] | null = null;
  private warmUpId: number | null = null;
  /** The fuel per millisecond of each kernel that was warmed up. */
  private readonly speeds = new Map<string, number>();
  private speedsSent = 0;

  constructor(
    link: Lender['link'],
    pool: RunnerPool,
    kernels: Lender['kernels'],
    verify: VerifyReceipt,
    now = () => performance.now(),
  ) {
    this.link = link;
    this.pool = pool;
    this.kernels = kernels;
    this.verify = verify;
    this.now = now;
    link.onWelcome = () => void this.onWelcome();
    link.onClosed = () => this.onClosed();
    link.onMessage = (envelope) => this.onMessage(envelope);
    link.onRefusal = (text) => (this.notice = `The server refused a message: ${text}`);
    pool.onRan = (ran) => this.onRan(ran);
    pool.onFree = () => this.fill();
  }

  /** Tasks that are loading, waiting or running. */
  get running(): number {
    return this.leases.size;
  }

  /**
   * @param share Of each worker's time, 0.1 to 1.
   * @param queueMax By default, workers that never rest each have a task queued, so as not to wait for the network.
   */
  set(cores: number, share: number, queueMax = share === 1 ? cores : 0): void {
    if (cores < this.cores) this.withdrawSlots();
    this.cores = cores;
    this.queueMax = queueMax;
    this.pool.share = share;
    this.pool.resize(cores);
    this.fill();
  }

  /** Also accepts the tasks of this kernel. The next offer of slots tells the server. */
  host(kernel: HostedKernel): void {
    this.hosted = kernel;
    this.withdrawSlots();
    this.fill();
  }

  /** A paused or banned helper finishes its tasks, and accepts no new ones. */
  tick(wantsPause: boolean): void {
    const nowMs = this.now();
    const wasPaused = this.isPaused;
    this.isPaused = wantsPause || this.ledger.bannedMs(nowMs) > 0;
    if (this.isPaused && !wasPaused) this.withdrawSlots();
    this.pool.tick(nowMs);
    for (const lease of this.leases.values()) {
      if (lease.record.state !== 'running' && nowMs > lease.deadlineMs)
        this.fail(lease, Fault.TooLate, lease.task ? 'no worker was free in time' : 'its kernel did not load in time');
    }
    this.fill();
  }

  /** Withdraws the offered slots, and abandons all tasks. */
  leave(): void {
    this.withdrawSlots();
    for (const lease of [...this.leases.values()]) {
      this.pool.drop(lease.id);
      this.fail(lease, Fault.Declined, 'the helper is stopping');
    }
  }

  /** Prepares the kernels that the server expects to need, so that no task waits for a download or a compiler. */
  private async onWelcome(): Promise<void> {
    const { welcome } = this.link;
    [this.offeredSlots, this.heldSent, this.speedsSent, this.notice] = [0, '', 0, ''];
    const hashes = toHex(welcome?.kernels.slice(0, WARM_UPS_MAX * 32) ?? EMPTY).match(/.{64}/g);
    const warmUps = hashes ? await Promise.all(hashes.map((hash) => this.prepare(hash))) : [];
    if (this.link.welcome !== welcome || this.link.state !== 'online') return;
    this.warmUps = warmUps.filter((warmUp) => warmUp !== null);
    this.fill();
  }

  private async prepare(hash: string): Promise<WarmUp | null> {
    try {
      const module = await this.kernels.module(hash);
      const input = this.speeds.has(hash) ? null : await this.kernels.sample(hash);
      return input && { hash, module, input, runs: 0, untilMs: 0, fuelPerMs: 0 };
    } catch {
      // The kernel's first task reports the error.
      return null;
    }
  }

  private onWarmUpRan({ fault, fuel, runMs }: Ran): void {
    this.warmUpId = null;
    const warmUp = this.warmUps?.[0];
    if (!warmUp) return;
    // The first run includes compiling, so it does not count.
    if (warmUp.runs === 0) warmUp.untilMs = this.now() + WARM_UP_MS;
    warmUp.fuelPerMs = Math.max(warmUp.fuelPerMs, Number(fuel) / Math.max(0.001, runMs));
    if (fault === Fault.None && ++warmUp.runs < WARM_UP_RUNS_MAX && this.now() <= warmUp.untilMs) return;
    this.speeds.set(warmUp.hash, fault === Fault.None ? warmUp.fuelPerMs : 0);
    this.warmUps?.shift();
  }

  /** The server reassigns the tasks of a closed connection, and would refuse their results. */
  private onClosed(): void {
    [this.offeredSlots, this.warmUps] = [0, null];
    for (const { id, record } of this.leases.values()) {
      this.pool.drop(id);
      this.ledger.ended(record, 'cancelled', 0);
    }
    this.leases.clear();
  }

  /** Gives free workers a waiting task or a warm-up run, or else offers them to the server. */
  private fill(): void {
    this.runWaiting();
    if (!this.warmUps || this.link.state !== 'online' || this.isPaused) return;
    const [warmUp] = this.warmUps;
    if (!warmUp) this.offerSlots(this.offerableSlots());
    else if (this.warmUpId === null) {
      const task = { id: ++this.lastId, module: warmUp.module, shared: EMPTY, input: warmUp.input, ...SAMPLE_LIMITS };
      if (this.pool.run(task, this.now() + SAMPLE_RUN_MS_MAX)) this.warmUpId = task.id;
    }
  }

  /** How many more slots can be offered. */
  private offerableSlots(): number {
    if (this.isPaused) return 0;
    let free = this.pool.free + this.queueMax;
    for (const { record } of this.leases.values()) if (record.state !== 'running') free--;
    return Math.max(0, Math.min(free, this.link.welcome?.creditsMax || this.cores) - this.offeredSlots);
  }

  private runWaiting(): void {
    for (const lease of this.leases.values()) {
      if (!lease.task || this.now() > lease.deadlineMs) continue;
      if (!this.pool.run(lease.task, lease.deadlineMs + GRACE_MS)) return;
      lease.task = undefined;
      lease.record.state = 'running';
    }
  }

  /** Offers slots. The message also has the cached hashes if they changed, and the speeds that were not sent yet. */
  private offerSlots(slots: number): void {
    if (slots === 0) return;
    const hashes = [...this.kernels.held(), ...this.shared.keys(), this.hosted?.hash ?? ''].slice(-HELD_MAX).join('');
    const speeds = [...this.speeds].slice(this.speedsSent, WARM_UPS_MAX);
    const tried = fromHex(speeds.map(([hash]) => `${hash}00000000`).join(''));
    speeds.forEach(([, speed], i) =>
      new DataView(tried.buffer).setUint32(i * 36 + 32, Math.min(0xffffffff, speed), true),
    );
    const held = hashes === this.heldSent ? EMPTY : fromHex(hashes);
    this.offeredSlots += slots;
    this.heldSent = hashes;
    this.speedsSent += speeds.length;
    this.link.send(Kind.WorkPark, wire.WorkPark.write({ slots, held, tried }));
  }

  private withdrawSlots(): void {
    if (this.link.state !== 'online') return;
    this.offeredSlots = 0;
    this.link.send(Kind.WorkPark, wire.WorkPark.write({ paused: true }));
  }

  /** Ignores unknown kinds, which a newer server may send. */
  private onMessage({ kind, payload }: Envelope): void {
    if (kind === Kind.WorkAssign) void this.onAssign(wire.WorkAssign.read(payload));
    else if (kind === Kind.WorkCancel) this.onCancel(wire.WorkCancel.read(payload).lease);
    else if (kind === Kind.WorkReceipt) void this.onReceipt(wire.WorkReceipt.read(payload));
    else if (kind === Kind.WorkStanding) this.ledger.setStanding(wire.WorkStanding.read(payload), this.now());
  }

  private async onAssign(assign: WorkAssign): Promise<void> {
    const { input, fuel, outputMax, sharedBytes } = assign;
    const record = this.ledger.begin(assign.lease, toHex(assign.kernel), this.now(), sharedBytes.length + input.length);
    const lease: Lease = { id: ++this.lastId, deadlineMs: this.now() + assign.runMs, record };
    this.offeredSlots = Math.max(0, this.offeredSlots - 1);
    if (this.isPaused || this.leases.size >= LEASES_MAX)
      return this.fail(lease, Fault.Declined, this.isPaused ? 'the helper is paused' : 'too many tasks');
    this.leases.set(lease.id, lease);
    if (record.kernel === this.hosted?.hash) return this.runHosted(this.hosted, lease, assign);
    let task: Task;
    try {
      const shared = assign.shared.length > 0 ? await this.block(toHex(assign.shared), sharedBytes) : EMPTY;
      task = { id: lease.id, module: await this.kernels.module(record.kernel), shared, input, fuel, outputMax };
    } catch (error) {
      if (this.leases.has(lease.id)) this.fail(lease, Fault.Missing, messageOf(error));
      return;
    }
    // It may have been cancelled or timed out during the download.
    if (!this.leases.has(lease.id)) return;
    const queued = [...this.leases.values()].filter((other) => other.task).length;
    if (this.pool.free === 0 && queued >= this.queueMax) return this.fail(lease, Fault.Declined, 'no worker is free');
    lease.task = task;
    record.state = 'waiting';
    this.runWaiting();
  }

  /** It needs no worker, so its slot is free again at once. */
  private async runHosted(kernel: HostedKernel, lease: Lease, { input, runMs }: WorkAssign): Promise<void> {
    lease.record.state = 'running';
    this.fill();
    const run = await kernel.run(input, runMs);
    if (run)
      this.onRan({ ...run, id: lease.id, fault: Fault.None, hash: await sha256(run.output), text: '', restMs: 0 });
    else if (this.leases.has(lease.id)) this.fail(lease, Fault.Declined, 'the page did not finish it');
  }

  private onRan(ran: Ran): void {
    const { fault, output, hash, fuel, runMs } = ran;
    const lease = this.leases.get(ran.id);
    if (ran.id === this.warmUpId) this.onWarmUpRan(ran);
    if (!lease) return this.fill();
    Object.assign(lease.record, { fuel, bytesOut: output.length } satisfies Partial<TaskRecord>);
    if (fault !== Fault.None) return this.fail(lease, fault, ran.text, runMs);
    const park = this.release(lease);
    const runUs = Math.max(1, Math.round(runMs * 1000));
    this.ledger.ended(lease.record, 'sent', runMs);
    this.link.send(
      Kind.WorkResult,
      wire.WorkResult.write({ lease: lease.record.lease, output, hash, fuel, runUs, park }),
    );
    this.fill();
  }

  private fail(lease: Lease, code: Fault, text: string, runMs = 0): void {
    const { record } = lease;
    const park = this.release(lease);
    record.text = text.slice(0, TEXT_MAX);
    this.ledger.ended(record, code === Fault.Declined ? 'cancelled' : 'failed', runMs);
    this.link.send(Kind.WorkFailure, wire.WorkFailure.write({ ...record, code, park }));
  }

  /** Ends a lease. Returns the slots, 0 or 1, that its result or failure offers again. */
  private release(lease: Lease): number {
    const wasAccepted = this.leases.delete(lease.id);
    this.runWaiting();
    const park = wasAccepted ? Math.min(1, this.offerableSlots()) : 0;
    this.offeredSlots += park;
    return park;
  }

  private onCancel(lease: bigint): void {
    for (const { id, record } of this.leases.values()) {
      if (record.lease !== lease) continue;
      this.leases.delete(id);
      this.pool.shortenDeadline(id, this.now() + GRACE_MS);
      this.ledger.ended(record, 'cancelled', record.state === 'running' ? this.now() - record.atMs : 0);
    }
    this.fill();
  }

  private async onReceipt(receipt: WorkReceipt): Promise<void> {
    if (!this.link.welcome) return;
    const signed = await this.verify(receipt, this.link.welcome);
    this.ledger.receipt(receipt, signed);
    if (signed === false) this.notice = "A receipt's signature is not that of the server. The receipt is not counted.";
  }

  /** Returns a shared block from the cache, or else verifies and caches the bytes that came with the task. */
  private async block(hash: string, bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer>> {
    const block = this.shared.get(hash) ?? bytes;
    if (block === bytes && toHex(await sha256(bytes)) !== hash) throw new Error('the shared block is missing');
    this.shared.delete(hash);
    this.shared.set(hash, block);
    let total = [...this.shared.values()].reduce((sum, { length }) => sum + length, 0);
    for (const [oldest, { length }] of this.shared) {
      if (this.shared.size <= SHARED_MAX && total <= SHARED_BYTES_MAX) break;
      this.shared.delete(oldest);
      total -= length;
    }
    return block;
  }
}
