import type { Ghost, NetworkReport } from '../../npm/api';
import type { NetworkSource } from '../client/monitoring';
import { clockNow } from '../interop/clock';
import type { RuntimeCore } from '../runtime/core';
import { Kind } from '../wire/egregore_generated';
import * as wire from '../wire/messages';
import { Breakdown } from './breakdown';
import { Ledger, listTraffic } from './ledger';
import { PROBE_ID_MIN, Probes, readLinkProbe, type Probe } from './probes';
import type { Share } from './share';
import { readGhosts, readLayouts, readStatus, type CoreStatus } from './sources';

/** The length of a sample, and so the time between two probes. */
export const SAMPLE_MS = 200;
export const SAMPLES_MAX = 150;
/** Rates are averages over this long. */
const WINDOW_MS = 5_000;

type Direction = 'in' | 'out';

/** What has happened in one short period. */
export class Sample {
  readonly traffic = new Ledger();
  readonly messages = { in: 0, out: 0 };
  /** The bytes on direct links, by player. */
  readonly links = new Map<string, Record<Direction, number>>();
  readonly startMs = clockNow();
  durationMs = 0;
  probe: Probe | undefined;
  marginMs = Infinity;
  corrections = 0;
  rollbacks = 0;
  repeatedTicks = 0;
  frames = 0;
  frameMsMax = 0;
}

/** An id is never used twice in a page, so that a late answer to an earlier monitor matches nothing. */
let probeId = PROBE_ID_MIN;

/** Watches a world's messages, and samples its client core. It stops when the world ends. */
export class Monitor {
  /** The finished samples, oldest first. */
  readonly samples: Sample[] = [];
  isStopped = false;
  /** Called after each sample, and when the world has ended. */
  onSample = () => {};
  readonly #source: NetworkSource;
  readonly #breakdown: Breakdown;
  readonly #total = new Ledger();
  readonly #timer: ReturnType<typeof setInterval>;
  readonly #stopFrames: () => void;
  #sample = new Sample();
  #status: CoreStatus;
  #runtime: RuntimeCore | null = null;
  #transport: NetworkReport['transport'] = 'none';
  #probes = new Probes();
  #linkProbes = new Map<string, Probes>();
  #frameMs = clockNow();

  constructor(source: NetworkSource) {
    this.#source = source;
    this.#status = readStatus(source.cores);
    this.#breakdown = new Breakdown(source.game, {
      layouts: () => readLayouts(source),
      avatarBytes: () => (this.#status.rollback ?? readStatus(source.cores).rollback)!.avatarBytes,
      onAnswer: (id) => this.#probes.onAnswer(id, clockNow()),
      onMargin: (earlyMs) => (this.#sample.marginMs = Math.min(this.#sample.marginMs, earlyMs)),
    });
    source.connection.socket.tap = (direction, message) => {
      // .NET may have taken over. Its links are negotiated on this socket, so none of their messages is missed.
      this.#tapLinks();
      this.#count(direction, this.#breakdown.splitEnvelope(message));
    };
    this.#tapLinks();
    this.#stopFrames = source.world.onFrame(() => this.#onFrame());
    this.#timer = setInterval(() => this.#nextSample(), SAMPLE_MS);
    this.#probe();
  }

  report(): NetworkReport {
    const { world } = this.#source;
    const { leadMs, corrections, rollback, links } = this.#status;
    const recent = this.samples.filter(({ startMs }) => startMs >= this.#sample.startMs - WINDOW_MS);
    const sum = (read: (sample: Sample) => number) => recent.reduce((total, sample) => total + read(sample), 0);
    const seconds = sum(({ durationMs }) => durationMs) / 1000 || 1;
    const rate = (read: (sample: Sample) => number) => sum(read) / seconds;
    const traffic = listTraffic(
      this.#total,
      recent.map((sample) => sample.traffic),
      seconds,
    );
    const bytes = (direction: 'bytesIn' | 'bytesOut') =>
      traffic.reduce((total, { kind, perSecond }) => total + (kind === 'monitor' ? 0 : perSecond[direction]), 0);
    const marginMs = Math.min(...recent.map((sample) => sample.marginMs));
    return {
      transport: this.#transport,
      netcode: rollback ? 'rollback' : corrections === null ? 'thin' : 'replicated',
      prediction: world.prediction,
      ...this.#probes.quality,
      ...(this.#transport !== 'datagrams' && { loss: null }),
      leadMs,
      marginMs: marginMs === Infinity ? null : marginMs,
      correctionsPerSecond: rate((sample) => sample.corrections),
      rollback: rollback && {
        perSecond: rate((sample) => sample.rollbacks),
        depthTicks: sum((sample) => sample.repeatedTicks) / (sum((sample) => sample.rollbacks) || 1),
        predictedTicks: rollback.predictedTicks,
        inputDelayMs: rollback.inputDelayMs,
      },
      framesPerSecond: rate((sample) => sample.frames),
      frameMsMax: Math.max(0, ...recent.map((sample) => sample.frameMsMax)),
      bytesInPerSecond: bytes('bytesIn'),
      bytesOutPerSecond: bytes('bytesOut'),
      messagesInPerSecond: rate((sample) => sample.messages.in),
      messagesOutPerSecond: rate((sample) => sample.messages.out),
      traffic,
      links: links.map(({ id, state }) => ({
        id,
        name: world.nameOf(id),
        state,
        ...(this.#linkProbes.get(id) ?? new Probes()).quality,
        bytesInPerSecond: rate((sample) => sample.links.get(id)?.in ?? 0),
        bytesOutPerSecond: rate((sample) => sample.links.get(id)?.out ?? 0),
      })),
    };
  }

  ghosts(): Ghost[] {
    return this.isStopped || this.#hasWorldEnded ? [] : readGhosts(this.#source, !!this.#status.rollback);
  }

  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    clearInterval(this.#timer);
    this.#stopFrames();
    this.#source.connection.socket.tap = undefined;
    // .NET and the links may belong to the page's next world by now.
    if (this.#runtime?.links.tap === this.#onLink) this.#runtime.links.tap = undefined;
    if (this.#source.cores.runtime?.isReplaced === false) this.#source.cores.runtime.tab.stopInspecting();
  }

  get #hasWorldEnded(): boolean {
    return this.#source.world.status === 'refused';
  }

  #tapLinks(): void {
    if (this.#runtime) return;
    this.#runtime = this.#source.cores.runtime;
    if (this.#runtime) this.#runtime.links.tap = this.#onLink;
  }

  readonly #onLink = (direction: Direction, message: Uint8Array, peer: string | null): void => {
    if (this.#hasWorldEnded) return;
    if (peer === null) {
      const breakdown = this.#breakdown;
      this.#count(direction, direction === 'in' ? breakdown.splitDatagram(message) : breakdown.splitEnvelope(message));
      return;
    }
    const probe = readLinkProbe(message);
    if (probe && direction === 'in') this.#linkProbes.get(peer)?.onAnswer(probe.replyTo, clockNow());
    if (probe) return;
    const bytes = this.#sample.links.get(peer) ?? { in: 0, out: 0 };
    bytes[direction] += message.length;
    this.#sample.links.set(peer, bytes);
  };

  #count(direction: Direction, shares: Share[]): void {
    if (shares[0]?.kind !== 'monitor') this.#sample.messages[direction]++;
    for (const share of shares) {
      this.#total.add(direction, share);
      this.#sample.traffic.add(direction, share);
    }
  }

  #onFrame(): void {
    const [sample, nowMs] = [this.#sample, clockNow()];
    sample.frames++;
    sample.frameMsMax = Math.max(sample.frameMsMax, nowMs - this.#frameMs);
    this.#frameMs = nowMs;
  }

  #nextSample(): void {
    if (this.#hasWorldEnded) {
      this.#transport = 'none';
      this.stop();
      this.onSample();
      return;
    }
    const [sample, before, now] = [this.#sample, this.#status, readStatus(this.#source.cores)];
    [this.#sample, this.#status] = [new Sample(), now];
    sample.durationMs = this.#sample.startMs - sample.startMs;
    sample.corrections = (now.corrections ?? 0) - (before.corrections ?? 0);
    sample.rollbacks = now.rollback && before.rollback ? now.rollback.rollbacks - before.rollback.rollbacks : 0;
    sample.repeatedTicks =
      now.rollback && before.rollback ? now.rollback.repeatedTicks - before.rollback.repeatedTicks : 0;
    if (this.samples.push(sample) > SAMPLES_MAX) this.samples.shift();
    // A hidden page draws no frames.
    if (document.hidden) this.#frameMs = clockNow();
    this.#probe();
    this.onSample();
  }

  #probe(): void {
    const { connection, cores } = this.#source;
    const [id, nowMs] = [++probeId, clockNow()];
    const direct = this.#status.links.filter(({ state }) => state !== 'relayed');
    this.#linkProbes = new Map(direct.map((link) => [link.id, this.#linkProbes.get(link.id) ?? new Probes()]));
    for (const probes of this.#linkProbes.values()) probes.add(id, nowMs);

    const transport = cores.runtime?.tab.probe(id) ? 'datagrams' : connection.state === 'live' ? 'websocket' : 'none';
    if (transport !== this.#transport) [this.#transport, this.#probes] = [transport, new Probes()];
    if (transport !== 'none') this.#sample.probe = this.#probes.add(id, nowMs);
    if (transport === 'websocket') connection.socket.send(wire.envelope(Kind.Ping, wire.Ping.write({ id })));
  }
}
