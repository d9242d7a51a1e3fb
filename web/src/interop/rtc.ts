import type { ByteView } from './bytes';
import { transmit } from './carry';
import { RecordQueue, readRecords } from './queue';
import { nextTask } from './task';

/**
 * Direct links: one RTCPeerConnection for each neighbour, with two negotiated data channels: id 0 `reliable` (ordered)
 * and id 1 `motion` (unordered, maxRetransmits 0). C# decides who offers (the lower peer id, so that two offers never
 * collide), carries the signals, and closes a link that does not open in time.
 *
 * A link has an index, returned by `rtcOffer` and `rtcSignal`, unique while it lives. Drained records (queue.ts;
 * `source` is the index):
 * | type | body |
 * |---|---|
 * | 0 reliable | one message |
 * | 1 motion | one message |
 * | 16 signal | a signal to forward to the peer (see below) |
 * | 17 state | `[u8 LinkState]`; after `Failed` or `Closed` the index is gone |
 *
 * A signal is `[u32 connection][u8 SignalType][u8 mid length][mid, UTF-8][SDP or candidate, UTF-8]`; an empty candidate
 * means end-of-candidates.
 */
export const RtcEvent = { Reliable: 0, Motion: 1, Signal: 16, State: 17 } as const;

/** As in egregore.fbs. */
export const SignalType = { Offer: 0, Answer: 1, Candidate: 2, Bye: 3 } as const;

/** A link that is abandoned after this long has timed out. */
const SLOW_CONNECT_MS = 8000;

/** `Open`: both channels can send. `Disconnected`: ICE lost the path and may find it again. */
export const LinkState = { Connecting: 0, Open: 1, Disconnected: 2, Failed: 3, Closed: 4 } as const;

/** The results of {@link RtcLinks.send}. */
export const SendResult = { Sent: 0, NotOpen: 1, BufferFull: 2, TooLarge: 3 } as const;

/** The link to this id leads to the server. It is not counted among the direct links. */
const SERVER = '0'.repeat(32);
const LINKS_MAX = 32;
/** Chromium accepts 256 KiB, and the specification's minimum is 64 KiB. */
const MESSAGE_BYTES_MAX = 64 * 1024;
/** A motion state that would wait behind this many bytes is outdated, and is dropped. */
const MOTION_BUFFER_BYTES_MAX = 64 * 1024;
const RELIABLE_BUFFER_BYTES_MAX = 1024 * 1024;
const PENDING_CANDIDATES_MAX = 64;
const RECORDS_MAX = 8192;
const BYTES_MAX = 8 * 1024 * 1024;

export interface LinkStats {
  peer: string;
  state: keyof typeof LinkState;
  /** Candidate types of the selected pair (`host`, `srflx`, `prflx`, `relay`); empty before there is one. */
  localType: string;
  remoteType: string;
  protocol: string;
  rttMs: number | null;
  bytesSent: number;
  bytesReceived: number;
  motionDropped: number;
}

interface Link {
  index: number;
  peer: string;
  connection: number;
  /** Null until the next task, because creating it takes milliseconds and would delay the current frame. */
  pc: RTCPeerConnection | null;
  reliable: RTCDataChannel | null;
  motion: RTCDataChannel | null;
  state: number;
  /** Signals are applied one after the other. */
  work: Promise<void>;
  pendingCandidates: RTCIceCandidateInit[];
  remoteSet: boolean;
  readonly startMs: number;
  motionDropped: number;
}

/** All links of one peer. The page has one ({@link rtcOffer} and its siblings); tests make two and join them. */
export class RtcLinks {
  private readonly byPeer = new Map<string, Link>();
  private readonly byIndex = new Map<number, Link>();
  private readonly queue = new RecordQueue(RECORDS_MAX, BYTES_MAX);
  private hasWarned = false;
  private nextIndex = 0;
  private iceServers: RTCIceServer[] = [];
  /** Whether peers see only the address of a TURN server. */
  hidesAddress = false;
  /** Sees each message, while the network is monitored. The server's `peer` is null. */
  tap: ((direction: 'in' | 'out', message: Uint8Array, peer: string | null) => void) | undefined;
  /** Replaces the connection to the server, in a room that a player hosts. */
  toHost: (() => RTCPeerConnection | undefined) | undefined;
  /** Replaces the configured servers there. A host that could name its own would learn hidden addresses. */
  ownIceServers: (() => RTCIceServer[]) | undefined;
  readonly counters = { opened: 0, failed: 0, ignoredSignals: 0, motionDropped: 0, reliableRefused: 0 };

  /**
   * Applies to links made from now on. `urls` as in RFC 7064 and 7065; empty: host candidates only. User name and
   * password are for the TURN servers among them.
   */
  configure(urls: string[], username = '', credential = ''): void {
    this.iceServers = urls.map((url) => (/^turns?:/i.test(url) ? { urls: url, username, credential } : { urls: url }));
  }

  /**
   * Offers a link, replacing any to the same peer. Returns its index, or -1 if there are too many links or no WebRTC.
   */
  offer(peer: string, connection: number): number {
    const link = this.create(peer, connection);
    if (!link) return -1;
    this.apply(link, async (pc) => {
      await pc.setLocalDescription();
      this.pushSignal(link, SignalType.Offer, pc.localDescription!.sdp, '');
    });
    return link.index;
  }

  /**
   * Handles a peer's signal. An offer creates or replaces the link. Returns its index, or -1 if the signal is ignored.
   */
  signal(peer: string, connection: number, type: number, data: string, mid: string): number {
    let link = this.byPeer.get(peer);
    if (type === SignalType.Offer) {
      link = this.create(peer, connection);
      if (!link) return -1;
      const created = link;
      this.apply(created, async (pc) => {
        await pc.setRemoteDescription({ type: 'offer', sdp: data });
        await this.onRemoteDescriptionSet(created, pc);
        await pc.setLocalDescription();
        this.pushSignal(created, SignalType.Answer, pc.localDescription!.sdp, '');
      });
      return created.index;
    }
    if (!link || link.connection !== connection) {
      this.counters.ignoredSignals++;
      return -1;
    }
    const known = link;
    switch (type) {
      case SignalType.Answer:
        this.apply(known, async (pc) => {
          await pc.setRemoteDescription({ type: 'answer', sdp: data });
          await this.onRemoteDescriptionSet(known, pc);
        });
        break;
      case SignalType.Candidate: {
        const candidate = { candidate: data, sdpMid: mid || '0' };
        this.apply(known, async (pc) => {
          if (known.remoteSet) await pc.addIceCandidate(candidate).catch(() => this.counters.ignoredSignals++);
          else if (known.pendingCandidates.length < PENDING_CANDIDATES_MAX) known.pendingCandidates.push(candidate);
          else this.counters.ignoredSignals++;
        });
        break;
      }
      case SignalType.Bye:
        this.end(known, LinkState.Closed);
        break;
      default:
        this.counters.ignoredSignals++;
        return -1;
    }
    return known.index;
  }

  send(index: number, channel: number, message: Uint8Array<ArrayBuffer>): number {
    const link = this.byIndex.get(index);
    const target = channel === RtcEvent.Motion ? link?.motion : link?.reliable;
    if (!link || !target || target.readyState !== 'open') return SendResult.NotOpen;
    if (message.byteLength > MESSAGE_BYTES_MAX) return SendResult.TooLarge;
    if (channel === RtcEvent.Motion && target.bufferedAmount > MOTION_BUFFER_BYTES_MAX) {
      link.motionDropped++;
      this.counters.motionDropped++;
      return SendResult.BufferFull;
    }
    if (channel !== RtcEvent.Motion && target.bufferedAmount > RELIABLE_BUFFER_BYTES_MAX) {
      this.counters.reliableRefused++;
      return SendResult.BufferFull;
    }
    const stream = channel === RtcEvent.Motion ? null : target;
    transmit('out', stream, () => target.readyState === 'open' && target.send(message), link.peer !== SERVER);
    this.tap?.('out', message, link.peer === SERVER ? null : link.peer);
    return SendResult.Sent;
  }

  /** Ends a link; no state record follows. */
  close(index: number): void {
    const link = this.byIndex.get(index);
    if (!link) return;
    this.remove(link);
    this.queue.clear(index);
  }

  closeAll(): void {
    for (const index of [...this.byIndex.keys()]) this.close(index);
  }

  /** Whether there are records to drain. */
  get waiting(): boolean {
    return this.queue.count > 0;
  }

  drain(destination: ByteView): number {
    return this.queue.drain(destination);
  }

  async stats(): Promise<LinkStats[]> {
    return Promise.all([...this.byIndex.values()].filter(({ peer }) => peer !== SERVER).map(readStats));
  }

  private create(peer: string, connection: number): Link | undefined {
    const old = this.byPeer.get(peer);
    if (old) this.end(old, LinkState.Closed);
    if (this.byIndex.size >= LINKS_MAX || typeof RTCPeerConnection === 'undefined') {
      this.counters.failed++;
      this.warnOnce(peer, this.byIndex.size > 0 ? `${LINKS_MAX} links are open` : 'this browser has no WebRTC');
      return undefined;
    }
    while (this.byIndex.has(this.nextIndex)) this.nextIndex = (this.nextIndex + 1) & 0xffff;
    const index = this.nextIndex;
    this.nextIndex = (index + 1) & 0xffff;

    const link: Link = {
      index,
      peer,
      connection,
      pc: null,
      reliable: null,
      motion: null,
      state: LinkState.Connecting,
      work: nextTask(),
      pendingCandidates: [],
      remoteSet: false,
      startMs: performance.now(),
      motionDropped: 0,
    };
    this.byPeer.set(peer, link);
    this.byIndex.set(index, link);
    return link;
  }

  private connect(link: Link): RTCPeerConnection {
    // The server has a public address, and already knows this machine's address.
    const pc = (link.pc = link.peer === SERVER ? (this.toHost?.() ?? new RTCPeerConnection()) : this.makeConnection());
    const reliable = (link.reliable = pc.createDataChannel('reliable', { negotiated: true, id: 0, ordered: true }));
    const motion = (link.motion = pc.createDataChannel('motion', {
      negotiated: true,
      id: 1,
      ordered: false,
      maxRetransmits: 0,
    }));
    pc.onicecandidate = ({ candidate }) =>
      this.pushSignal(link, SignalType.Candidate, candidate?.candidate ?? '', candidate?.sdpMid ?? '');
    pc.onconnectionstatechange = () => {
      if (pc.connectionState === 'failed') this.end(link, LinkState.Failed);
      else if (pc.connectionState === 'closed') this.end(link, LinkState.Closed);
      else if (pc.connectionState === 'disconnected') this.setState(link, LinkState.Disconnected);
      else if (pc.connectionState === 'connected') this.openWhenReady(link);
    };
    for (const channel of [reliable, motion]) {
      const type = channel === motion ? RtcEvent.Motion : RtcEvent.Reliable;
      channel.binaryType = 'arraybuffer';
      channel.onopen = () => this.openWhenReady(link);
      channel.onclose = () => this.end(link, LinkState.Closed);
      const receive = (data: unknown) => {
        if (this.byIndex.get(link.index) !== link) return;
        if (!(data instanceof ArrayBuffer) || data.byteLength > MESSAGE_BYTES_MAX) {
          this.end(link, LinkState.Failed);
          return;
        }
        const message = new Uint8Array(data);
        this.tap?.('in', message, link.peer === SERVER ? null : link.peer);
        const isQueued = this.queue.push(link.index, type, message);
        // A lost motion state is normal, but a gap in the reliable channel ends the link.
        if (!isQueued && type === RtcEvent.Reliable) this.end(link, LinkState.Failed);
      };
      channel.onmessage = ({ data }) =>
        transmit('in', channel === motion ? null : channel, () => receive(data), link.peer !== SERVER);
    }
    return pc;
  }

  /** Leaves out ICE servers that the browser rejects, because one of them would make every link fail. */
  private makeConnection(): RTCPeerConnection {
    const iceTransportPolicy = this.hidesAddress ? 'relay' : 'all';
    this.iceServers = this.ownIceServers?.() ?? this.iceServers;
    try {
      return new RTCPeerConnection({ iceServers: this.iceServers, iceTransportPolicy });
    } catch {
      this.iceServers = this.iceServers.filter((server) => {
        try {
          new RTCPeerConnection({ iceServers: [server] }).close();
          return true;
        } catch (error) {
          console.warn(`direct links ignore the ICE server ${String(server.urls)}:`, error);
          return false;
        }
      });
      return new RTCPeerConnection({ iceServers: this.iceServers, iceTransportPolicy });
    }
  }

  private apply(link: Link, step: (pc: RTCPeerConnection) => Promise<void>): void {
    link.work = link.work.then(async () => {
      if (this.byIndex.get(link.index) !== link) return;
      try {
        await step(link.pc ?? this.connect(link));
      } catch (error) {
        if (this.byIndex.get(link.index) === link) this.warnOnce(link.peer, String(error));
        this.end(link, LinkState.Failed);
      }
    });
  }

  private async onRemoteDescriptionSet(link: Link, pc: RTCPeerConnection): Promise<void> {
    link.remoteSet = true;
    for (const candidate of link.pendingCandidates.splice(0))
      await pc.addIceCandidate(candidate).catch(() => this.counters.ignoredSignals++);
  }

  private openWhenReady(link: Link): void {
    if (link.reliable?.readyState !== 'open' || link.motion?.readyState !== 'open') return;
    if (link.state === LinkState.Connecting && link.peer !== SERVER) this.counters.opened++;
    this.setState(link, LinkState.Open);
  }

  private setState(link: Link, state: number): void {
    if (link.state === state || this.byIndex.get(link.index) !== link) return;
    link.state = state;
    this.queue.push(link.index, RtcEvent.State, Uint8Array.of(state), true);
  }

  private end(link: Link, state: number): void {
    if (this.byIndex.get(link.index) !== link) return;
    if (state === LinkState.Failed && link.peer !== SERVER) this.counters.failed++;
    this.setState(link, state);
    this.remove(link);
  }

  private warnOnce(peer: string, reason: string): void {
    if (!this.hasWarned) console.warn(`no ${peer === SERVER ? 'UDP to the server' : 'direct link'}: ${reason}`);
    this.hasWarned = true;
  }

  private remove(link: Link): void {
    const hasTimedOut = link.state === LinkState.Connecting && performance.now() - link.startMs > SLOW_CONNECT_MS;
    if (hasTimedOut) this.warnOnce(link.peer, 'no answer; a firewall may block UDP, or a NAT may require TURN');
    this.byIndex.delete(link.index);
    if (this.byPeer.get(link.peer) === link) this.byPeer.delete(link.peer);
    const { pc } = link;
    if (!pc) return;
    pc.onicecandidate = pc.onconnectionstatechange = null;
    for (const channel of [link.reliable!, link.motion!]) channel.onopen = channel.onclose = channel.onmessage = null;
    void nextTask().then(() => pc.close());
  }

  private pushSignal(link: Link, type: number, data: string, mid: string): void {
    if (this.byIndex.get(link.index) !== link) return;
    const encoder = new TextEncoder();
    const midBytes = encoder.encode(mid).subarray(0, 255);
    const dataBytes = encoder.encode(data);
    const body = new Uint8Array(6 + midBytes.byteLength + dataBytes.byteLength);
    const view = new DataView(body.buffer);
    view.setUint32(0, link.connection, true);
    view.setUint8(4, type);
    view.setUint8(5, midBytes.byteLength);
    body.set(midBytes, 6);
    body.set(dataBytes, 6 + midBytes.byteLength);
    this.queue.push(link.index, RtcEvent.Signal, body, true);
  }
}

async function readStats(link: Link): Promise<LinkStats> {
  const names = Object.keys(LinkState) as (keyof typeof LinkState)[];
  const stats: LinkStats = {
    peer: link.peer,
    state: names.find((n) => LinkState[n] === link.state)!,
    localType: '',
    remoteType: '',
    protocol: '',
    rttMs: null,
    bytesSent: 0,
    bytesReceived: 0,
    motionDropped: link.motionDropped,
  };
  if (!link.pc) return stats;
  const report = await link.pc.getStats();
  for (const entry of report.values() as IterableIterator<Record<string, unknown> & { type: string }>) {
    if (entry.type !== 'transport' || typeof entry['selectedCandidatePairId'] !== 'string') continue;
    const pair = report.get(entry['selectedCandidatePairId']) as Record<string, unknown> | undefined;
    if (!pair) continue;
    const local = report.get(String(pair['localCandidateId'])) as Record<string, unknown> | undefined;
    const remote = report.get(String(pair['remoteCandidateId'])) as Record<string, unknown> | undefined;
    stats.localType = String(local?.['candidateType'] ?? '');
    stats.remoteType = String(remote?.['candidateType'] ?? '');
    stats.protocol = String(local?.['protocol'] ?? '');
    // The peer may send on a different candidate pair. The transport counts all of them.
    stats.bytesSent = Number(entry['bytesSent'] ?? pair['bytesSent'] ?? 0);
    stats.bytesReceived = Number(entry['bytesReceived'] ?? pair['bytesReceived'] ?? 0);
    const rtt = pair['currentRoundTripTime'];
    stats.rttMs = typeof rtt === 'number' ? rtt * 1000 : null;
  }
  return stats;
}

const links = new RtcLinks();

/** From now on, links go through TURN servers, so that peers do not learn this machine's address. */
export function rtcHideAddress(): void {
  links.hidesAddress = true;
}

/**
 * `urls`: ICE servers, separated by line feeds; empty for none. See {@link RtcLinks.configure}. `relayOnly`: as
 * {@link rtcHideAddress}.
 */
export function rtcConfigure(urls: string, user: string, password: string, relayOnly: boolean): void {
  const servers = urls.split('\n').filter((url) => url.length > 0);
  if (relayOnly) rtcHideAddress();
  links.configure(servers, user, password);
}

/**
 * `peer`: 32 hex digits. `connection`: identifies one connection attempt between two peers (u32 as a double or an
 * int). See {@link RtcLinks.offer}.
 */
export function rtcOffer(peer: string, connection: number): number {
  return links.offer(peer, connection >>> 0);
}

/** See {@link RtcLinks.signal}. */
export function rtcSignal(peer: string, connection: number, type: number, data: string, mid: string): number {
  return links.signal(peer, connection >>> 0, type, data, mid);
}

/**
 * Sends one step's messages from C#, packed as in {@link RecordQueue}: source is the link index, type is the channel.
 * Messages that cannot be sent are dropped.
 */
export function rtcSend(packed: ByteView): void {
  for (const { source, type, body } of readRecords(packed.slice())) links.send(source, type, body);
}

export function rtcClose(index: number): void {
  links.close(index);
}

/** See {@link RecordQueue.drain}. */
export function rtcDrain(destination: ByteView): number {
  return links.drain(destination);
}

/** For TypeScript callers: whether there are records to drain. */
export function rtcWaiting(): boolean {
  return links.waiting;
}

/** For TypeScript callers: links and counters. */
export function rtcLinks(): RtcLinks {
  return links;
}
