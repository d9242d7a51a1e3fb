import { messageOf } from '@web/src/interop/errors';
import { Refused, sessionTicket } from '@web/src/interop/session';
import { RefusalCode } from '@web/src/wire/egregore_generated';
import {
  HelperHello,
  HelperWelcome,
  Kind,
  Ping,
  Pong,
  Refusal,
  readMessage,
  writeEnvelope,
  type Envelope,
} from './wire';

export type LinkState = 'off' | 'connecting' | 'online' | 'waiting' | 'refused';

const PROTOCOL = 1;
const HELLO_TIMEOUT_MS = 10_000;
const PING_EVERY_MS = 5_000;
/** After this long without a message, the connection counts as lost. */
const SILENCE_MS = 20_000;
const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 30_000;
/** The delay after a refusal, which a quick retry is unlikely to change. */
const REFUSED_RETRY_MS = 60_000;
/** The maximum size of one message, in bytes. */
const MESSAGE_BYTES_MAX = 32 << 20;
/** The connection is closed if more than this waits to be sent. */
const SEND_BYTES_MAX = 32 << 20;

/** What the link needs of a WebSocket. */
export interface SocketPort {
  binaryType: string;
  readonly readyState: number;
  readonly bufferedAmount: number;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(code?: number, reason?: string): void;
  onopen: (() => void) | null;
  onmessage: ((event: MessageEvent<ArrayBuffer>) => void) | null;
  onclose: ((event: { code: number; reason: string }) => void) | null;
}

/**
 * The connection to the coordinator: it logs in, measures the round-trip time, and reconnects with exponential
 * backoff. Driven by {@link tick}.
 */
export class Link {
  state: LinkState = 'off';
  /** Why it is not online, as text for the user. During a retry, the previous reason. */
  text = '';
  rttMs: number | null = null;
  welcome: HelperWelcome | null = null;
  onWelcome: () => void = () => {};
  onClosed: () => void = () => {};
  onMessage: (envelope: Envelope) => void = () => {};
  /** The server has refused a message after the welcome. */
  onRefusal: (text: string) => void = () => {};

  private socket: SocketPort | null = null;
  private readonly open: () => SocketPort;
  private readonly ticket: () => Promise<string>;
  private readonly now: () => number;
  private readonly random: () => number;
  private name = '';
  private slots = 1;
  private sequence = 0;
  private attempt = 0;
  private failures = 0;
  private retryAtMs = 0;
  private receivedAtMs = 0;
  private pingAtMs = 0;
  private pings = 0;

  constructor(open: () => SocketPort, ticket = sessionTicket, now = () => performance.now(), random = Math.random) {
    this.open = open;
    this.ticket = ticket;
    this.now = now;
    this.random = random;
  }

  /** Seconds until the next attempt, while waiting for it. */
  get retryInS(): number {
    return Math.max(0, Math.ceil((this.retryAtMs - this.now()) / 1000));
  }

  start(name: string, slots: number): void {
    this.name = name.slice(0, 32);
    this.slots = Math.min(64, Math.max(1, slots));
    this.failures = 0;
    void this.connect();
  }

  stop(): void {
    this.attempt++;
    this.close();
    this.state = 'off';
    this.text = '';
  }

  /** Skips the wait before the next attempt. */
  retryNow(): void {
    if (this.state === 'waiting' || this.state === 'refused') void this.connect();
  }

  send(kind: number, bytes: Uint8Array<ArrayBuffer>): void {
    if (!this.socket || this.socket.readyState !== 1) return;
    if (this.socket.bufferedAmount > SEND_BYTES_MAX) {
      this.lost('the connection is too slow');
      return;
    }
    this.socket.send(writeEnvelope(kind, ++this.sequence, bytes));
  }

  tick(): void {
    const now = this.now();
    if ((this.state === 'waiting' || this.state === 'refused') && now >= this.retryAtMs) void this.connect();
    if (this.state === 'connecting' && this.socket && now - this.receivedAtMs > HELLO_TIMEOUT_MS)
      this.lost('the server did not answer');
    if (this.state !== 'online') return;
    if (now - this.receivedAtMs > SILENCE_MS) this.lost('the server stopped responding');
    else if (now >= this.pingAtMs) {
      this.pingAtMs = now + PING_EVERY_MS;
      this.send(Kind.Ping, Ping.write({ id: ++this.pings, sent: BigInt(Math.round(now * 1000)) }));
    }
  }

  private async connect(): Promise<void> {
    const attempt = ++this.attempt;
    this.close();
    this.state = 'connecting';
    this.receivedAtMs = this.now();
    let ticket: string;
    try {
      ticket = await this.ticket();
    } catch (error) {
      if (attempt !== this.attempt) return;
      if (error instanceof Refused) this.refused(error.text);
      else this.lost('the server cannot be reached');
      return;
    }
    if (attempt !== this.attempt) return;
    this.receivedAtMs = this.now();
    const socket = this.open();
    this.socket = socket;
    socket.binaryType = 'arraybuffer';
    this.sequence = 0;
    const hello = HelperHello.write({ ticket, protocol: PROTOCOL, name: this.name, slots: this.slots });
    socket.onopen = () => socket.send(writeEnvelope(Kind.HelperHello, ++this.sequence, hello));
    socket.onmessage = ({ data }) => attempt === this.attempt && this.onData(data);
    socket.onclose = ({ reason }) =>
      attempt === this.attempt &&
      this.lost(reason ? `the server closed the connection: ${reason}` : 'the server cannot be reached');
  }

  private onData(data: ArrayBuffer): void {
    this.receivedAtMs = this.now();
    try {
      if (data.byteLength > MESSAGE_BYTES_MAX) throw new Error(`a message of ${data.byteLength} bytes`);
      for (const envelope of readMessage(new Uint8Array(data))) this.onEnvelope(envelope);
    } catch (error) {
      this.lost(`this page cannot read the server's message: ${messageOf(error)}`);
    }
  }

  private onEnvelope(envelope: Envelope): void {
    switch (envelope.kind) {
      case Kind.Refusal: {
        const { code, text } = Refusal.read(envelope.payload);
        const name = RefusalCode[code]?.replace(/\B[A-Z]/g, ' $&').toLowerCase();
        const reason = [name ?? `refused (${code})`, text].filter(Boolean).join(': ');
        if (this.state === 'online') this.onRefusal(reason);
        else if (code === RefusalCode.Unauthenticated) this.lost(reason);
        else this.refused(reason);
        return;
      }
      case Kind.HelperWelcome:
        this.welcome = HelperWelcome.read(envelope.payload);
        this.state = 'online';
        this.text = '';
        this.failures = 0;
        this.pingAtMs = 0;
        this.onWelcome();
        return;
      case Kind.Pong: {
        const rtt = this.now() - Number(Pong.read(envelope.payload).sent) / 1000;
        this.rttMs = this.rttMs === null ? rtt : this.rttMs * 0.7 + rtt * 0.3;
        return;
      }
      default:
        if (this.state === 'online') this.onMessage(envelope);
    }
  }

  private lost(text: string): void {
    const wait = Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** Math.min(10, this.failures++));
    this.end('waiting', text, wait * (0.75 + 0.5 * this.random()));
  }

  private refused(text: string): void {
    this.end('refused', text, REFUSED_RETRY_MS);
  }

  private end(state: LinkState, text: string, waitMs: number): void {
    this.attempt++;
    this.close();
    this.state = state;
    this.text = text;
    this.retryAtMs = this.now() + waitMs;
  }

  private close(): void {
    const { socket } = this;
    this.socket = null;
    this.rttMs = null;
    if (!socket) return;
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close(1000);
    this.onClosed();
  }
}
