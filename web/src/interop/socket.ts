import { transmit } from './carry';
import { sessionWhyNoSocket, type Refused } from './session';

/** Bytes that may wait in the browser's send buffer before messages are dropped. */
const SEND_BUFFER_BYTES_MAX = 4 * 1024 * 1024;
/** The server waits five seconds for a hello. */
const SPARE_MS = 3500;
/** Some proxies never answer a handshake. After this long, the server is asked why. */
const HANDSHAKE_MS = 4000;

export interface SocketListener {
  open(): void;
  message(bytes: Uint8Array): void;
  /** `refused` is the server's reason for a failed handshake, if it gives one. */
  close(refused: Refused | null): void;
}

/** A WebSocket, or what takes its place in a room that a player hosts. */
export interface Line extends Pick<WebSocket, 'url' | 'readyState' | 'bufferedAmount' | 'binaryType' | 'close'> {
  onopen: ((event: never) => void) | null;
  onmessage: ((event: MessageEvent<ArrayBuffer>) => void) | null;
  onclose: ((event: CloseEvent) => void) | null;
  send(message: Uint8Array<ArrayBuffer>): void;
  /** Present if it carries datagrams itself. */
  openDatagrams?(): RTCPeerConnection;
}

/** One WebSocket at a time. Addresses begin with `http` or `https`. */
export class Socket {
  readonly counters = { messagesIn: 0, messagesOut: 0, bytesIn: 0, bytesOut: 0, refusedSends: 0 };
  /** Sees each message, while the network is monitored. */
  tap: ((direction: 'in' | 'out', message: Uint8Array) => void) | undefined;
  line: Line | null = null;
  #spare: { address: string; socket: Line } | null = null;
  readonly #dial: (address: string) => Line;

  constructor(dial = (address: string): Line => new WebSocket(address.replace(/^http/, 'ws'))) {
    this.#dial = dial;
  }

  /** The host name under which the open socket has reached its server. */
  get host(): string {
    return this.line ? new URL(this.line.url).hostname : '';
  }

  /** Begins a handshake that {@link open} will probably need soon. */
  prepare(address: string): void {
    const spare = (this.#spare = { address, socket: this.#dial(address) });
    setTimeout(() => spare.socket === this.line || spare.socket.close(), SPARE_MS);
  }

  /** Throws if the browser refuses the address. */
  open(address: string, listener: SocketListener): void {
    const spare = this.#spare?.address === address && this.#spare.socket;
    const socket = (this.line = spare && spare.readyState <= WebSocket.OPEN ? spare : this.#dial(address));
    this.#spare = null;
    let isOpen = false;
    const isCurrent = () => socket === this.line;
    const begin = () => {
      isOpen = true;
      if (isCurrent()) listener.open();
    };
    const explain = async (isClosed: boolean) => {
      const refused = isCurrent() && !isOpen ? await sessionWhyNoSocket(address) : null;
      if (isCurrent() && (isClosed || (refused && !isOpen))) listener.close(refused);
    };
    socket.binaryType = 'arraybuffer';
    socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) =>
      transmit('in', socket, () => {
        if (!isCurrent()) return;
        this.counters.messagesIn++;
        this.counters.bytesIn += data.byteLength;
        const message = new Uint8Array(data);
        this.tap?.('in', message);
        listener.message(message);
      });
    socket.onclose = () => transmit('in', socket, () => void explain(true));
    setTimeout(explain, HANDSHAKE_MS, false);
    if (socket.readyState === WebSocket.OPEN) begin();
    else socket.onopen = begin;
  }

  /** Drops the message, and counts it, if the socket is not open or its send buffer is full. */
  send(message: Uint8Array): void {
    const socket = this.line;
    if (socket?.readyState !== WebSocket.OPEN || socket.bufferedAmount > SEND_BUFFER_BYTES_MAX) {
      this.counters.refusedSends++;
      return;
    }
    transmit('out', socket, () => socket.send(message as Uint8Array<ArrayBuffer>));
    this.counters.messagesOut++;
    this.counters.bytesOut += message.length;
    this.tap?.('out', message);
  }

  /** Closes the socket after the buffered messages are sent. The listener is not called again. */
  close(): void {
    const socket = this.line;
    this.line = null;
    if (socket) transmit('out', socket, () => socket.close(1000));
  }
}
