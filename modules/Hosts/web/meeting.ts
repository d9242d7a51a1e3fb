// Links all devices that know a secret. See "Meetings" in docs/internals/hosts.md.
//
// A device says hello to everybody when it reaches a relay, and to one peer when it has lost their link. The receiver
// makes an offer. If two offers cross, that of the lower id stands. Offers and answers are signed for one receiver, and
// contain the fingerprint of the link's DTLS key, so an open link proves who is at its other end.
import type { GameDescription } from '@web/src/client/description';
import { clockNow, clockTicker } from '@web/src/interop/clock';
import { Bucket } from '@web/src/thin/bucket';
import { Link } from './link';
import { Relay, throughBroker, throughServer } from './relays';
import { EVERYBODY, idOf, randomHex, SIGNAL_BYTES_MAX, SignalCipher, type Identity, type Signal } from './signals';
import type { Meeting, MeetingListener } from './types';

export const DEVICES_MAX = 16;
/** With those that have no link. */
const PEERS_MAX = 2 * DEVICES_MAX;
/** Signals that wait to be verified. */
const INBOX_MAX = 512;
/** The offers, answers and refusals that the others can cause. */
const REPLIES_PER_SECOND = 2;
const REPLIES_BURST = 4 * DEVICES_MAX;
const TICK_MS = 500;
const ANSWER_MS_MAX = 10_000;
const CONNECT_MS_MAX = 20_000;
const HELLO_MS_MIN = 2_000;
const HELLO_MS_MAX = 30_000;
/** A peer is forgotten after this many hellos without a reply. It says hello itself if it returns. */
const UNANSWERED_MAX = 5;

const REASONS = {
  noWebRtc: 'This browser has no WebRTC, or it is turned off. Turn it on, or use another browser.',
  noRelay: 'This game cannot introduce friends. Its maker must name a relay in Egregore:Hosts:Relays.',
  hidden: 'Your address must stay hidden, but this game has no TURN server. Its maker must name one.',
  build: 'You and your friend have different versions of the game. Both of you should reload the page.',
  full: `The room is full: it has ${DEVICES_MAX} devices.`,
  blocked:
    'Your friend was found, but your networks allow no direct connection, and this game has no TURN server. ' +
    'Join the same Wi-Fi, or turn off your VPN.',
  blockedWithTurn:
    "Your friend was found, but neither a direct connection nor the game's TURN server works. " +
    'Join the same Wi-Fi, or turn off your VPN.',
  absent: 'Nobody answers. Check the invitation, and that your friend still has the game open.',
};

/** What a meeting needs of its page. */
export interface Device extends Identity {
  game: Pick<GameDescription, 'hash' | 'hosts'>;
  /** The absolute URL of a path at the game's server. */
  address(path: string): string;
  /** Whether friends may see only the address of a TURN server. */
  hidesAddress?: boolean;
}

interface Peer {
  readonly id: string;
  mailbox: string;
  /** That of its last signal. Earlier ones are replays, or copies from another relay. */
  sequence: number;
  link: Link | null;
  /** When a link that is not open is given up; without a link, when the next hello is due. */
  dueMs: number;
  /** The hellos since its last open link, and those since its last signal. */
  hellos: number;
  unanswered: number;
  problem: string;
}

export interface BrowserMeeting extends Meeting {
  /** Those of the maker and of the game's server, with a current TURN login. */
  iceServers(): RTCIceServer[];
  /** Whether newcomers can reach this device. */
  readonly hasRelay: boolean;
}

/** Never throws: `explain` tells what is wrong. The secret comes from secret.ts. */
export function meet(secret: string, device: Device, listener: MeetingListener): BrowserMeeting {
  return new RelayedMeeting(secret, device, listener);
}

class RelayedMeeting implements BrowserMeeting {
  readonly #device: Device;
  readonly #listener: MeetingListener;
  readonly #mailbox = randomHex(8);
  readonly #peers = new Map<string, Peer>();
  readonly #replies = new Bucket(REPLIES_PER_SECOND, REPLIES_BURST);
  #self = '';
  #cipher!: SignalCipher;
  #server: Relay | null = null;
  #relays: Relay[] = [];
  #serverIce: RTCIceServer[] = [];
  #sequence = Date.now() * 1000;
  #hellos = 0;
  #helloDueMs = 0;
  #inbox = Promise.resolve();
  #inboxCount = 0;
  #outbox = Promise.resolve();
  #isClosed = false;
  #stopTicker = () => {};

  constructor(secret: string, device: Device, listener: MeetingListener) {
    this.#device = device;
    this.#listener = listener;
    if (typeof RTCPeerConnection !== 'undefined') void this.#start(secret);
  }

  send(peer: string, bytes: Uint8Array, isDatagram: boolean): void {
    this.#peers.get(peer)?.link?.send(bytes, isDatagram);
  }

  iceServers(): RTCIceServer[] {
    return [...(this.#device.game.hosts?.iceServers ?? []), ...this.#serverIce];
  }

  explain(id?: string): string {
    const { hosts } = this.#device.game;
    if (typeof RTCPeerConnection === 'undefined') return REASONS.noWebRtc;
    if (!hosts?.server && !hosts?.relays.length) return REASONS.noRelay;
    if (!this.hasRelay) {
      const names = hosts.server ? "the game's server" : hosts.relays.map((url) => new URL(url).host).join(' or ');
      const problem = this.#relays[0]?.problem || 'no answer';
      return `This device cannot reach ${names}, which introduces friends (${problem}). Check your connection.`;
    }
    if (this.#hidesAddress && !this.#hasTurn) return REASONS.hidden;
    return [...this.#peers.values()].find((peer) => peer.problem && (!id || peer.id === id))?.problem ?? REASONS.absent;
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTicker();
    for (const relay of this.#relays) relay.close();
    for (const peer of this.#peers.values()) peer.link?.close();
    this.#peers.clear();
  }

  get hasRelay(): boolean {
    return this.#relays.some((relay) => relay.isOpen);
  }

  get #hasTurn(): boolean {
    return this.iceServers().some(({ urls }) => [urls].flat().some((url) => url.startsWith('turn')));
  }

  get #hidesAddress(): boolean {
    return !!(this.#device.hidesAddress || this.#device.game.hosts?.hidesAddresses);
  }

  get #openLinks(): number {
    return [...this.#peers.values()].filter(({ link }) => link?.state === 'open').length;
  }

  async #start(secret: string): Promise<void> {
    const device = this.#device;
    this.#self = await idOf(device.publicKey);
    this.#cipher = await SignalCipher.derive(secret);
    if (this.#isClosed) return;
    const subscription = {
      topic: this.#cipher.topic,
      mailbox: this.#mailbox,
      opened: () => this.#greetEverybody(),
      received: (bytes: Uint8Array) => this.#verify(bytes),
    };
    this.#relays = (device.game.hosts?.relays ?? []).map((url) => new Relay(throughBroker(url), subscription));
    if (device.game.hosts?.server) {
      const connect = throughServer(device.address('/'), device, (servers) => (this.#serverIce = servers));
      this.#server = new Relay(connect, subscription);
      this.#relays.unshift(this.#server);
    }
    this.#stopTicker = clockTicker(() => this.#tick(), TICK_MS);
    this.#tick();
  }

  #tick(): void {
    if (this.#isClosed) return;
    const nowMs = clockNow();
    // Brokers learn nothing about a game whose server has never failed.
    for (const relay of this.#server && !this.#server.problem ? [this.#server] : this.#relays) relay.tick(nowMs);
    // A relay may lose a hello.
    if (this.hasRelay && this.#peers.size === 0 && nowMs >= this.#helloDueMs) this.#greetEverybody();
    for (const peer of this.#peers.values()) {
      if (peer.link?.state === 'open' || nowMs < peer.dueMs) continue;
      if (peer.link) this.#unlink(peer);
      else if (peer.unanswered >= UNANSWERED_MAX) this.#peers.delete(peer.id);
      else if (this.hasRelay) {
        if (peer.unanswered++ > 0) peer.problem = '';
        peer.dueMs = nowMs + helloDelayMs(peer.hellos++);
        void this.#signal(peer, 'hello');
      }
    }
  }

  #greetEverybody(): void {
    this.#helloDueMs = clockNow() + helloDelayMs(this.#hellos++);
    void this.#signal(null, 'hello');
  }

  #signal(peer: Peer | null, type: Signal['type'], link = '', text = ''): Promise<void> {
    const target = peer?.mailbox ?? EVERYBODY;
    const to = peer ? peer.id + target : '';
    const sender = { mailbox: this.#mailbox, sequence: ++this.#sequence, build: this.#device.game.hash };
    const send = async () => {
      const bytes = await this.#cipher.seal({ type, to, link, text, ...sender }, this.#device);
      if (bytes.length > SIGNAL_BYTES_MAX) return;
      for (const relay of this.#relays) relay.send(target, bytes);
    };
    return (this.#outbox = this.#outbox.then(send).catch(console.error));
  }

  #verify(bytes: Uint8Array): void {
    if (bytes.length > SIGNAL_BYTES_MAX || this.#inboxCount >= INBOX_MAX) return;
    this.#inboxCount++;
    const opening = this.#cipher.open(bytes);
    const receive = async () => {
      const opened = await opening;
      this.#inboxCount--;
      if (opened && !this.#isClosed) this.#receive(opened.sender, opened.signal);
    };
    this.#inbox = this.#inbox.then(receive).catch(console.error);
  }

  #receive(sender: string, signal: Signal): void {
    const isForMe = signal.to ? signal.to === this.#self + this.#mailbox : signal.type === 'hello';
    const peer = isForMe && sender !== this.#self && (this.#peers.get(sender) ?? this.#addPeer(sender));
    if (!peer || signal.sequence <= peer.sequence) return;
    peer.sequence = signal.sequence;
    peer.unanswered = 0;
    if (peer.mailbox !== signal.mailbox) this.#unlink(peer);
    peer.mailbox = signal.mailbox;

    const { link } = peer;
    switch (signal.type) {
      case 'hello':
        if (signal.to || !link || link.state === 'offered') this.#reply(peer, signal);
        break;
      case 'offer':
        if (link?.state !== 'offered' || sender < this.#self) this.#reply(peer, signal);
        break;
      case 'answer':
        if (link?.name !== signal.link || link.state !== 'offered') break;
        link.receiveAnswer(signal.text);
        this.#awaitConnection(peer);
        break;
      case 'candidates':
        if (link?.name === signal.link) link.receiveCandidates(signal.text);
        break;
      case 'refusal':
        this.#unlink(peer);
        peer.problem = signal.build === this.#device.game.hash ? REASONS.full : REASONS.build;
        break;
    }
  }

  /** If there are too many, it replaces the oldest one that has no open link. */
  #addPeer(id: string): Peer {
    if (this.#peers.size >= PEERS_MAX) {
      const oldest = [...this.#peers.values()].find(({ link }) => link?.state !== 'open')!;
      this.#unlink(oldest);
      this.#peers.delete(oldest.id);
    }
    const peer = { id, mailbox: '', sequence: -Infinity, link: null, dueMs: 0, hellos: 0, unanswered: 0, problem: '' };
    this.#peers.set(id, peer);
    return peer;
  }

  /** Replies to a hello or an offer. Both show that the peer has given up any earlier link. */
  #reply(peer: Peer, signal: Signal): void {
    this.#unlink(peer);
    if (this.#isClosed || !this.#replies.take(1, clockNow())) return;
    const isSameBuild = signal.build === this.#device.game.hash;
    if (!isSameBuild || this.#openLinks >= DEVICES_MAX - 1) {
      peer.problem = isSameBuild ? REASONS.full : REASONS.build;
      void this.#signal(peer, 'refusal');
    } else if (signal.type === 'offer') {
      this.#awaitConnection(peer);
      this.#link(peer, signal.link, signal.text);
    } else {
      peer.dueMs = clockNow() + ANSWER_MS_MAX;
      this.#link(peer, randomHex(4), null);
    }
  }

  /** Both devices have heard each other, so only the network can still keep them apart. */
  #awaitConnection(peer: Peer): void {
    peer.dueMs = clockNow() + CONNECT_MS_MAX;
    peer.problem = this.#hasTurn ? REASONS.blockedWithTurn : REASONS.blocked;
  }

  #link(peer: Peer, name: string, offer: string | null): void {
    const configuration: RTCConfiguration = {
      iceServers: this.iceServers(),
      iceTransportPolicy: this.#hidesAddress ? 'relay' : 'all',
    };
    try {
      peer.link = new Link(name, offer, configuration, {
        signal: (type, text) => this.#signal(peer, type, name, text),
        opened: () => this.#onOpened(peer),
        message: (bytes, isDatagram) => this.#listener.message(peer.id, bytes, isDatagram),
        failed: () => this.#unlink(peer),
      });
    } catch (error) {
      peer.problem = `This browser cannot open a connection (${(error as Error).message}).`;
    }
  }

  #onOpened(peer: Peer): void {
    if (this.#openLinks >= DEVICES_MAX) {
      peer.link!.close();
      this.#unlink(peer);
      return;
    }
    peer.hellos = 0;
    peer.problem = '';
    this.#listener.linked(peer.id);
  }

  #unlink(peer: Peer): void {
    const wasOpen = peer.link?.state === 'open';
    peer.link?.close();
    peer.link = null;
    peer.dueMs = clockNow() + (wasOpen ? 0 : helloDelayMs(peer.hellos));
    if (wasOpen) this.#listener.unlinked(peer.id);
  }
}

const helloDelayMs = (hellos: number) => Math.min(HELLO_MS_MIN * 2 ** hellos, HELLO_MS_MAX);
