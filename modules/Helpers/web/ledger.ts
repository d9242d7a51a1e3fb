import { toHex } from '@web/src/interop/bytes';
import { verdictName, type KernelStanding, type Verdict, type WorkReceipt, type WorkStanding } from './wire';

/** The number of recent tasks that are listed with their receipts. */
export const TASKS_MAX = 200;

export interface TaskRecord {
  lease: bigint;
  kernel: string;
  atMs: number;
  bytesIn: number;
  bytesOut: number;
  /** Null until it has ended. */
  runMs: number | null;
  fuel: bigint;
  /** `cancelled` includes tasks that this helper declined. */
  state: 'loading' | 'waiting' | 'running' | 'sent' | 'failed' | 'cancelled';
  text: string;
  verdict: Verdict;
  /** In millionths. */
  credits: bigint;
  receipt: WorkReceipt | null;
  /** Whether the receipt's signature is valid; null if it has none. */
  signed: boolean | null;
}

/** The helper's totals, recent tasks and reputation with the server. */
export class Ledger {
  done = 0;
  failed = 0;
  accepted = 0;
  rejected = 0;
  busyMs = 0;
  fuel = 0n;
  /** The credits of this visit's receipts, in millionths. */
  earned = 0n;
  receipts = 0;
  standing: WorkStanding | null = null;
  standingAtMs = 0;
  /** Newest first. */
  readonly tasks: TaskRecord[] = [];
  private readonly doneByKernel = new Map<string, number>();

  begin(lease: bigint, kernel: string, atMs: number, bytesIn: number): TaskRecord {
    const record: TaskRecord = {
      lease,
      kernel,
      atMs,
      bytesIn,
      bytesOut: 0,
      runMs: null,
      fuel: 0n,
      state: 'loading',
      text: '',
      verdict: 'none',
      credits: 0n,
      receipt: null,
      signed: null,
    };
    this.tasks.unshift(record);
    if (this.tasks.length > TASKS_MAX) this.tasks.pop();
    return record;
  }

  ended(record: TaskRecord, state: 'sent' | 'failed' | 'cancelled', runMs: number): void {
    record.state = state;
    record.runMs = runMs;
    if (state === 'sent') {
      this.done++;
      this.doneByKernel.set(record.kernel, (this.doneByKernel.get(record.kernel) ?? 0) + 1);
    } else if (state === 'failed') this.failed++;
    this.busyMs += runMs;
    this.fuel += record.fuel;
  }

  /** Only validly signed credits count. The task may no longer be listed. */
  receipt(receipt: WorkReceipt, signed: boolean | null): void {
    const verdict = verdictName(receipt.verdict);
    this.receipts++;
    if (verdict === 'accepted') this.accepted++;
    else if (verdict === 'late' || verdict === 'wrong' || verdict === 'refused') this.rejected++;
    const credits = signed ? receipt.credits : 0n;
    this.earned += credits;
    const record = this.tasks.find((task) => task.lease === receipt.lease);
    if (record)
      Object.assign(record, {
        verdict,
        credits: record.credits + credits,
        receipt,
        text: receipt.text || record.text,
        signed,
      } satisfies Partial<TaskRecord>);
  }

  setStanding(standing: WorkStanding, nowMs: number): void {
    this.standing = standing;
    this.standingAtMs = nowMs;
  }

  /** The remaining time of a ban, or 0. */
  bannedMs(nowMs: number): number {
    return this.standing ? Math.max(0, this.standing.bannedMs - (nowMs - this.standingAtMs)) : 0;
  }

  /** The finished tasks by their kernel's name, which the server sends soon after the first receipt. */
  work(): Record<string, number> {
    const work: Record<string, number> = {};
    for (const { kernel, name } of this.standing?.kernels ?? []) {
      const done = this.doneByKernel.get(toHex(kernel));
      if (done) work[name] = (work[name] ?? 0) + done;
    }
    return work;
  }

  kernelName(kernel: string): string {
    return this.standing?.kernels.find((known) => toHex(known.kernel) === kernel)?.name || kernel.slice(0, 8);
  }

  /** The server's trust, 0 to 1, averaged over the kernels by their number of results; null if there are none. */
  trust(): number | null {
    const kernels = this.standing?.kernels ?? [];
    const weight = (kernel: KernelStanding) => 1 + kernel.accepted + kernel.late + kernel.wrong;
    const total = kernels.reduce((sum, kernel) => sum + weight(kernel), 0);
    return total === 0
      ? null
      : kernels.reduce((sum, kernel) => sum + (kernel.trust / 1000) * weight(kernel), 0) / total;
  }
}
