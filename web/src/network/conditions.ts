import type { Transmit } from '../interop/carry';
import { clockNow, clockTicker } from '../interop/clock';

/** How often delayed messages are checked, in milliseconds. */
const RELEASE_MS = 4;
/** TCP's and SCTP's minimum retransmission timeout, as in `TestNetwork`. */
const RETRANSMIT_MS_MIN = 200;
/** Beyond this many delayed messages, the oldest is delivered early. */
const WAITING_MAX = 8192;

/** The parameters of a simulated connection, with their maximums. */
export const BOUNDS = {
  /** The added round-trip time in milliseconds, half in each direction. */
  delay: 2000,
  /** The largest random extra delay of a round trip, in milliseconds. */
  jitter: 500,
  /** The packet loss in each direction, in percent. */
  loss: 50,
} as const;

/**
 * The average player of each of the `TestLines`, one way. `directMs` is this player's half of a direct link, and `loss`
 * is in percent.
 */
const LINES = new Map([
  ['good', { serverMs: 14, directMs: 12, jitterMs: 5, loss: 0.2, spikeEveryMs: 120_000 }],
  ['rough', { serverMs: 20, directMs: 17, jitterMs: 18, loss: 1.5, spikeEveryMs: 30_000 }],
  ['overseas', { serverMs: 69, directMs: 15, jitterMs: 18, loss: 1.5, spikeEveryMs: 30_000 }],
]);
const JITTER_EVERY_MS = 16;
const SPIKE_MS_MIN = 60;
const SPIKE_MS_MAX = 200;

export type Amount = keyof typeof BOUNDS;

/** The amounts add to those of the line. */
export type Conditions = Record<Amount, number> & { line?: string | undefined };

/** Reads `?line=rough&delay=150&loss=2`, and a frame's `data-` attributes, which win. A missing value is 0. */
export function readConditions(search: string, frame: Record<string, string | undefined> = {}): Conditions {
  const query = new URLSearchParams(search);
  const read = (name: Amount) => {
    const text = frame[name] ?? query.get(name);
    const value = Math.min(Math.max(Number(text) || 0, 0), BOUNDS[name]);
    if (value !== Number(text)) console.warn(`${name} is '${text}'; it must be 0 to ${BOUNDS[name]}. Using ${value}.`);
    return value;
  };
  const line = (frame['line'] ?? query.get('line')) || undefined;
  if (line && !LINES.has(line)) console.warn(`line is '${line}'; it must be one of ${[...LINES.keys()].join(', ')}.`);
  return { line, delay: read('delay'), jitter: read('jitter'), loss: read('loss') };
}

/** Delays and drops messages. A reliable channel retransmits a lost one, and the later ones wait for it. */
export class SimulatedLink {
  readonly #conditions: Conditions;
  readonly #random: () => number;
  readonly #lastMs = new WeakMap<object, { in: number; out: number }>();
  readonly #waiting: { dueMs: number; deliver: () => void }[] = [];
  /** When the line's queue is empty again. */
  #drainedMs = 0;

  /** Later changes of `conditions` apply to later messages. */
  constructor(conditions: Conditions, random = Math.random) {
    [this.#conditions, this.#random] = [conditions, random];
  }

  /** Takes the arguments of {@link Transmit}, and the time. */
  send(direction: 'in' | 'out', stream: object | null, deliver: () => void, nowMs: number, isDirect = false): void {
    const { delay, jitter, loss } = this.#conditions;
    const line = LINES.get(this.#conditions.line ?? '');
    const isLost = this.#random() * 100 < loss + (line?.loss ?? 0);
    const lineMs = (isDirect ? line?.directMs : line?.serverMs) ?? 0;
    let dueMs = Math.max(nowMs, this.#drainedMs) + lineMs + (delay + jitter * this.#random()) / 2;
    if (stream) {
      const last = this.#lastMs.get(stream) ?? { in: 0, out: 0 };
      dueMs = last[direction] = Math.max(dueMs + (isLost ? Math.max(RETRANSMIT_MS_MIN, delay) : 0), last[direction]);
      this.#lastMs.set(stream, last);
    } else if (isLost) return;
    const behind = this.#waiting.findLastIndex((other) => other.dueMs <= dueMs);
    this.#waiting.splice(behind + 1, 0, { dueMs, deliver });
    if (this.#waiting.length > WAITING_MAX) this.#waiting.shift()!.deliver();
  }

  /** Lets other traffic fill the line's queue. Call it every {@link RELEASE_MS}. */
  congest(nowMs: number): void {
    const line = LINES.get(this.#conditions.line ?? '');
    if (!line) return;
    const isDue = (everyMs: number) => this.#random() < RELEASE_MS / everyMs;
    const spikeMs = isDue(line.spikeEveryMs) ? SPIKE_MS_MIN + (SPIKE_MS_MAX - SPIKE_MS_MIN) * this.#random() : 0;
    const jitterMs = isDue(JITTER_EVERY_MS) ? line.jitterMs * this.#random() : 0;
    this.#drainedMs = Math.max(this.#drainedMs, nowMs + spikeMs, nowMs + jitterMs);
  }

  /** Delivers what has arrived by now. */
  release(nowMs: number): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.dueMs <= nowMs) this.#waiting.shift()!.deliver();
  }
}

/** This page's conditions. They apply after {@link simulate}, and may change at any time. */
export const conditions: Conditions = { delay: 0, jitter: 0, loss: 0 };

let transmit: Transmit | undefined;

/** The one function that applies {@link conditions}. */
export function simulate(): Transmit {
  if (transmit) return transmit;
  const link = new SimulatedLink(conditions);
  let isLeaving = false;
  clockTicker(() => {
    link.congest(clockNow());
    link.release(clockNow());
  }, RELEASE_MS);
  // A page that is closing cannot wait, so its remaining messages are sent at once.
  window.addEventListener('pagehide', () => {
    isLeaving = true;
    link.release(Infinity);
  });
  window.addEventListener('pageshow', () => (isLeaving = false));
  return (transmit = (direction, stream, deliver, isDirect) =>
    isLeaving ? deliver() : link.send(direction, stream, deliver, clockNow(), isDirect));
}

/** Takes the conditions from the address, and follows the attributes of the page's frame. */
export function followConditions(search: string, frame: HTMLElement | null): void {
  const read = () => Object.assign(conditions, readConditions(search, frame?.dataset));
  read();
  if (!frame) return;
  const observer = new MutationObserver(read);
  observer.observe(frame, { attributeFilter: ['line', ...Object.keys(BOUNDS)].map((name) => `data-${name}`) });
  // The frame's element outlives this page.
  window.addEventListener('pagehide', ({ persisted }) => persisted || observer.disconnect());
}
