import { viewOf } from '@web/src/interop/bytes';
import { FrameType, Status } from './friends_generated';
import type { Meeting } from './types';

export const HEAD_BYTES = 5;
export const EPOCHS_MAX = 64;
/** A device counts as gone after this much silence. */
export const SILENCE_MS = 2_000;

const HEARTBEAT_MS = 200;
/** A longer gap between two ticks means that this device was frozen. The others are not to blame for that time. */
const TICK_MS_MAX = 400;
const STATUS_BYTES_MAX = 2_048;
/** This includes the devices whose links have closed. */
const PEERS_MAX = 64;

export interface Peer extends Status {
  id: string;
  /** The number of its status; 0 after its link has closed. */
  version: number;
  heardMs: number;
}

/** The failure detector: what each other device has last said about itself, and whether it is still there. */
export class Peers {
  /** The time for which this device has been awake. All timeouts use it. */
  nowMs = 0;
  /** When it last woke from a freeze that the others have noticed. */
  wokeMs = -Infinity;
  readonly #meeting: Pick<Meeting, 'send'>;
  readonly #linked = new Set<string>();
  readonly #known = new Map<string, Peer>();
  #status = new Uint8Array();
  #announced = '';
  #version = 0;
  #heartbeatMs = 0;

  constructor(meeting: Pick<Meeting, 'send'>) {
    this.#meeting = meeting;
  }

  /** In the order in which they came. */
  get all(): Peer[] {
    return [...this.#known.values()];
  }

  get live(): Peer[] {
    return this.all.filter(({ heardMs }) => this.nowMs - heardMs < SILENCE_MS);
  }

  /** After a freeze, the messages that have waited make old statuses look current. */
  get isCatchingUp(): boolean {
    return this.nowMs - this.wokeMs < SILENCE_MS;
  }

  findLive(id: string | null): Peer | undefined {
    return this.live.find((peer) => peer.id === id);
  }

  isLinked(id: string): boolean {
    return this.#linked.has(id);
  }

  tick(elapsedMs: number): void {
    this.nowMs += Math.min(elapsedMs, TICK_MS_MAX);
    if (elapsedMs > SILENCE_MS) this.wokeMs = this.nowMs;
    if (this.nowMs < this.#heartbeatMs) return;
    this.#heartbeatMs = this.nowMs + HEARTBEAT_MS;
    for (const id of this.#linked) this.send(id, FrameType.Heartbeat, this.#version, undefined, true);
  }

  /** Sends this device's status to all others, if it has changed. */
  announce(status: Partial<Status>): void {
    const text = JSON.stringify(status);
    if (text === this.#announced) return;
    [this.#announced, this.#status] = [text, Status.write(status)];
    this.#version++;
    for (const id of this.#linked) this.send(id, FrameType.Status, this.#version, this.#status);
  }

  send(id: string, type: FrameType, number: number, payload?: Uint8Array, isDatagram = false): void {
    const frame = new Uint8Array(HEAD_BYTES + (payload?.length ?? 0));
    frame[0] = type;
    viewOf(frame).setUint32(1, number, true);
    if (payload) frame.set(payload, HEAD_BYTES);
    this.#meeting.send(id, frame, isDatagram);
  }

  linked(id: string): void {
    this.#linked.add(id);
    this.send(id, FrameType.Status, this.#version, this.#status);
  }

  unlinked(id: string): void {
    this.#linked.delete(id);
    const peer = this.#known.get(id);
    if (peer) peer.version = 0;
    if (this.#known.size > PEERS_MAX) this.#known.delete(this.all.find(({ version }) => !version)?.id ?? id);
  }

  /** A malformed status counts as silence. */
  onStatus(id: string, version: number, bytes: Uint8Array): void {
    if (bytes.length > STATUS_BYTES_MAX) return;
    try {
      const [status, before] = [Status.read(bytes), this.#known.get(id)];
      // After an outage, old statuses arrive first. Only a heartbeat shows which one is current.
      const heardMs = before?.version && !this.findLive(id) ? before.heardMs : this.nowMs;
      this.#known.set(id, { ...status, epochs: status.epochs.slice(0, EPOCHS_MAX), id, version, heardMs });
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }

  /** After an outage, datagrams overtake the retransmitted status, and must not vouch for the old one. */
  onHeartbeat(id: string, version: number): void {
    const peer = this.#known.get(id);
    if (peer?.version === version) peer.heardMs = this.nowMs;
  }
}

export const isHosting = (peer: Peer) => peer.host === peer.id && peer.hearsHost;

/** Whether a room with these epochs has everything that was acknowledged in the other. */
export const descends = (epochs: number[], from: number[]) => epochs.includes(from[0]!);
