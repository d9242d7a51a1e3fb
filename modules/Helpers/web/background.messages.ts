// What the page and background.worker.ts send each other.
import type { HostedRun } from './hosted';
import type { LinkState } from './link';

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
