import script from './background.worker.ts?worker&url';
import type { HostedKernel, HostedRun } from './hosted';
import type { LinkState } from './link';
import { spawn } from './spawn';

/** How much a background helper may compute. It has one worker for kernels. */
export interface Throttle {
  /** The share of that worker's time, 0.1 to 1. */
  share: number;
  /** Whether it rests after each task. Otherwise it works in bursts, and the share is its average. */
  isSteady?: boolean;
  /** Results are held back as if the machine were no faster than this. */
  fuelPerMs: number;
  /** A pause also gives up the tasks that are running. */
  isPaused: boolean;
}

/** A background helper's state, twice a second. The counts are totals since its start. */
export interface Activity {
  state: LinkState;
  /** Why it is not online, or why the server has banned it; otherwise empty. */
  problem: string;
  /** Whether it has computed since the last report. */
  hasWorked: boolean;
  tasks: number;
  /** The tasks by their kernel's name. */
  work: Record<string, number>;
  busyMs: number;
  credits: number;
}

/** A login ticket, and the address of the node that issued it, without a final slash. */
export interface Login {
  ticket: string;
  server: string;
}

/** A failed login has the server's refusal, or nothing if the server did not answer. */
export type LoginAnswer = { login: Login } | { refusal: { code: number; text: string } | null };
export type ToBackground =
  | { name: string }
  | { throttle: Throttle }
  | { hosts: string }
  | { task: number; ran: HostedRun | null }
  | ({ attempt: number } & LoginAnswer);
export type FromBackground =
  { attempt: number } | { activity: Activity } | { task: number; input: Uint8Array; timeMs: number };

/**
 * A helper that runs outside the page's thread: its socket, its hashing and its bookkeeping are in a worker, and its
 * kernels in another. The page only signs its logins, since the page holds the key.
 */
export class BackgroundHelper {
  private readonly worker: Worker;
  private throttleSent = '';
  private hosted?: HostedKernel;

  constructor(name: string, logIn: () => Promise<Login>, onActivity: (activity: Activity) => void) {
    this.worker = spawn(script, 'helper');
    this.worker.onmessage = async ({ data }: MessageEvent<FromBackground>) => {
      if ('activity' in data) return onActivity(data.activity);
      if ('input' in data) return this.send({ task: data.task, ran: await this.hosted!.run(data.input, data.timeMs) });
      const answer = await logIn().then(
        (login): LoginAnswer => ({ login }),
        ({ code, text }: { code?: unknown; text: string }) => ({
          refusal: typeof code === 'number' ? { code, text } : null,
        }),
      );
      this.send({ attempt: data.attempt, ...answer });
    };
    this.worker.onerror = ({ message }) => {
      const problem = `the helper's worker failed: ${message ?? 'its script did not load'}`;
      onActivity({ state: 'refused', problem, hasWorked: false, tasks: 0, work: {}, busyMs: 0, credits: 0 });
    };
    this.send({ name });
  }

  /** It computes nothing before the first call. */
  set(throttle: Throttle): void {
    const text = JSON.stringify(throttle);
    if (text !== this.throttleSent) this.send({ throttle });
    this.throttleSent = text;
  }

  /** Lets it pass this kernel's tasks to the page. */
  host(kernel: HostedKernel): void {
    if (kernel !== this.hosted) this.send({ hosts: kernel.hash });
    this.hosted = kernel;
  }

  /** Closes its socket, and the server reassigns its tasks. */
  stop(): void {
    this.worker.onmessage = null;
    this.worker.terminate();
  }

  private send(message: ToBackground): void {
    this.worker.postMessage(message);
  }
}
