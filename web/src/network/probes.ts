// The client pings only every five seconds, and its datagrams are not numbered. So the monitor sends probes of its own.
import type { Quality } from '../../npm/api';
import { Kind } from '../wire/egregore_generated';
import * as wire from '../wire/messages';

/** The ids of probes begin here, beyond those of the client's own pings and heartbeats. */
export const PROBE_ID_MIN = 2 ** 30;

/** Loss is measured over this many probes, and the round trip and its jitter over the newest answers. */
const PROBES_MAX = 150;
const NEWEST = 10;
/** A probe counts as lost after two round trips and this long, until its answer arrives. */
const TIMEOUT_MS = 500;

const Heartbeat = wire.message({ id: 'uint', replyTo: 'uint' });

export interface Probe {
  readonly id: number;
  readonly sentMs: number;
  rttMs?: number;
  isLost?: boolean;
}

/** The recent probes of one path. */
export class Probes {
  readonly #all: Probe[] = [];

  add(id: number, nowMs: number): Probe {
    if (this.#all.push({ id, sentMs: nowMs }) > PROBES_MAX) this.#all.shift();
    const { rttMs } = this.quality;
    for (const probe of rttMs === null ? [] : this.#all)
      if (probe.rttMs === undefined) probe.isLost = nowMs - probe.sentMs > 2 * rttMs! + TIMEOUT_MS;
    return this.#all.at(-1)!;
  }

  onAnswer(id: number, nowMs: number): void {
    const probe = this.#all.findLast((probe) => probe.id === id);
    if (probe && probe.rttMs === undefined) [probe.rttMs, probe.isLost] = [nowMs - probe.sentMs, false];
  }

  get quality(): Quality {
    const answered = this.#all.flatMap(({ rttMs }) => rttMs ?? []);
    if (answered.length === 0) return { rttMs: null, jitterMs: null, loss: null };
    const lost = this.#all.filter(({ isLost }) => isLost).length;
    const newest = answered.slice(-NEWEST);
    const steps = newest.slice(1).reduce((sum, rttMs, i) => sum + Math.abs(rttMs - newest[i]!), 0);
    return {
      rttMs: newest.toSorted((a, b) => a - b)[newest.length >> 1]!,
      jitterMs: steps / Math.max(1, newest.length - 1),
      // An answer has survived both directions.
      loss: 1 - Math.sqrt(answered.length / (answered.length + lost)),
    };
  }
}

/** Reads a message of a direct link, which may be hostile. Returns null unless it is a probe or the answer to one. */
export function readLinkProbe(message: Uint8Array): wire.Read<typeof Heartbeat> | null {
  try {
    const { header, payload } = wire.Envelope.read(message);
    const heartbeat = header.kind === Kind.Heartbeat && Heartbeat.read(payload);
    return heartbeat && Math.max(heartbeat.id, heartbeat.replyTo) >= PROBE_ID_MIN ? heartbeat : null;
  } catch {
    return null;
  }
}
