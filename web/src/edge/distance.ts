import type { Transmit } from './carry';
import { clockNow, clockTicker } from './clock';

/** How often delayed messages are checked, in milliseconds. */
const RELEASE_MS = 4;

/** The parameters of a simulated connection, with their maximums. */
export const BOUNDS = {
  /** The added round-trip time in milliseconds, half in each direction. */
  latency: 2000,
  /** The largest random extra delay, in milliseconds. */
  jitter: 500,
  /** The loss on unreliable channels in each direction, in percent. */
  loss: 50,
} as const;

export type Distance = Record<keyof typeof BOUNDS, number>;

/** Reads `?latency=150&jitter=40&loss=2`. A missing or invalid value is 0. */
export function readDistance(address: string): Distance {
  const query = new URLSearchParams(address);
  const read = (name: keyof Distance) => Math.min(Math.max(Number(query.get(name)) || 0, 0), BOUNDS[name]);
  return { latency: read('latency'), jitter: read('jitter'), loss: read('loss') };
}

/** Delays and drops messages. Those of reliable channels keep their order. */
export class SimulatedLink {
  private readonly distance: Distance;
  private readonly random: () => number;
  private readonly last = { in: 0, out: 0 };
  private waiting: { dueMs: number; deliver: () => void }[] = [];

  constructor(distance: Distance, random = Math.random) {
    this.distance = distance;
    this.random = random;
  }

  send(direction: 'in' | 'out', mayBeLost: boolean, deliver: () => void, nowMs: number): void {
    const { latency, jitter, loss } = this.distance;
    if (mayBeLost && this.random() * 100 < loss) return;
    let dueMs = nowMs + (latency + jitter * this.random()) / 2;
    if (!mayBeLost) dueMs = this.last[direction] = Math.max(dueMs, this.last[direction]);
    const behind = this.waiting.findLastIndex((other) => other.dueMs <= dueMs);
    this.waiting.splice(behind + 1, 0, { dueMs, deliver });
  }

  /** Delivers what has arrived by now. */
  release(nowMs: number): void {
    while (this.waiting.length > 0 && this.waiting[0]!.dueMs <= nowMs) this.waiting.shift()!.deliver();
  }
}

export function distance(address: string): Transmit {
  const link = new SimulatedLink(readDistance(address));
  let isLeaving = false;
  clockTicker(() => link.release(clockNow()), RELEASE_MS);
  // A page that is closing cannot wait, so its remaining messages are sent at once.
  window.addEventListener('pagehide', () => {
    isLeaving = true;
    link.release(Infinity);
  });
  window.addEventListener('pageshow', () => (isLeaving = false));
  return (direction, mayBeLost, deliver) =>
    isLeaving ? deliver() : link.send(direction, mayBeLost, deliver, clockNow());
}
