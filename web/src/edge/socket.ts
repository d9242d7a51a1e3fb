import type { ByteView } from './bytes';
import { carry } from './carry';
import { RecordQueue } from './queue';
import { CODE_END, sessionAddress, sessionWhyNoSocket, type Refused } from './session';

/**
 * The one WebSocket of a session. C# opens it, sends, and drains what came once a frame; there are no callbacks into
 * C#.
 *
 * Drained records (see queue.ts for the head; `source` is the connection number that `socketOpen` returned, modulo
 * 65,536):
 * | type | body |
 * |---|---|
 * | 0 message | the bytes of one binary message |
 * | 1 open | none |
 * | 2 close | `[u16 code][reason, UTF-8]`; the code is the WebSocket's (RFC 6455 section 7.4), 4000 and up are the
 * edge's own, below |
 */
export const SocketEvent = { Message: 0, Open: 1, Close: 2 } as const;

/** Close codes that the edge itself reports. */
export const SocketClose = {
  /** The page did not drain: the receive queue was full. */
  QueueFull: 4090,
  /** The server sent text; the wire is binary. */
  NotBinary: 4091,
  /** The address was refused by the browser before a connection was tried. */
  BadAddress: 4092,
  /** So much and a `RefusalCode`: the server answered, but gave no socket. */
  Refused: 4100,
} as const;

const RECORDS_MAX = 8192;
const BYTES_MAX = 16 * 1024 * 1024;
/** Bytes that may wait in the browser's send buffer before `socketSend` refuses. */
const SEND_BUFFER_BYTES_MAX = 4 * 1024 * 1024;
/** Truth waits five seconds for a hello. */
const SPARE_MS = 3500;
/** Some proxies never answer a handshake. C# gives up after five seconds; the server is asked why before that. */
const HANDSHAKE_MS = 4000;

const queue = new RecordQueue(RECORDS_MAX, BYTES_MAX);
let socket: WebSocket | null = null;
let spare: WebSocket | null = null;
let connection = 0;
let host = '';
const counters = { messagesIn: 0, messagesOut: 0, bytesIn: 0, bytesOut: 0, refusedSends: 0 };

/**
 * Opens `url` (absolute, or a path of the server such as `/ws`), closing an earlier connection. Returns the
 * connection's number.
 */
export function socketOpen(url: string): number {
  socketClose();
  connection = (connection + 1) & 0xffff;
  const mine = connection;
  let opened: WebSocket;
  try {
    const address = addressOf(url);
    opened = spare?.url === address && spare.readyState <= WebSocket.OPEN ? spare : new WebSocket(address);
    spare = null;
    host = new URL(address).hostname;
  } catch (error) {
    pushClose(mine, SocketClose.BadAddress, String(error));
    return mine;
  }
  opened.binaryType = 'arraybuffer';
  socket = opened;
  const end = (code: number, reason: string) => {
    if (socket !== opened) return;
    socket = null;
    pushClose(mine, code, reason);
  };
  let open = false;
  const begin = () => {
    open = true;
    if (socket === opened) queue.push(mine, SocketEvent.Open, new Uint8Array(), true);
  };
  if (opened.readyState === WebSocket.OPEN) begin();
  else opened.onopen = begin;
  const receive = (event: MessageEvent<unknown>) => {
    if (socket !== opened) return;
    if (!(event.data instanceof ArrayBuffer)) {
      end(SocketClose.NotBinary, 'text where bytes were expected');
      opened.close();
      return;
    }
    counters.messagesIn++;
    counters.bytesIn += event.data.byteLength;
    if (queue.push(mine, SocketEvent.Message, new Uint8Array(event.data))) return;
    // Losing one message of an ordered stream would desynchronise the cache; a reconnect resumes it in one batch.
    end(SocketClose.QueueFull, 'receive queue full');
    opened.close();
  };
  const refuse = ({ code, errorCode, text }: Refused) => end(SocketClose.Refused + code, errorCode + CODE_END + text);
  const isOpening = () => socket === opened && !open;
  setTimeout(async () => {
    const refused = isOpening() && (await sessionWhyNoSocket(url));
    if (!refused || !isOpening()) return;
    refuse(refused);
    opened.onclose = null;
    opened.close();
  }, HANDSHAKE_MS);
  const close = async (event: CloseEvent) => {
    const refused = open ? null : await sessionWhyNoSocket(url);
    if (refused) refuse(refused);
    else end(event.code, event.reason);
  };
  opened.onmessage = (event) => carry('in', false, () => receive(event));
  opened.onclose = (event) => carry('in', false, () => void close(event));
  return mine;
}

/** Opens the socket to the next zone before the player crosses; {@link socketOpen} takes it, if it asks soon. */
export function socketPrepare(url: string): void {
  try {
    const prepared = (spare = new WebSocket(addressOf(url)));
    setTimeout(() => prepared === socket || prepared.close(), SPARE_MS);
  } catch {
    // `socketOpen` tells of a bad address.
  }
}

/** The host name under which the newest connection has reached its server. */
export function socketHost(): string {
  return host;
}

function addressOf(url: string): string {
  return sessionAddress(url).replace(/^http/, 'ws');
}

/** Sends one binary message. Returns false when the socket is not open or too much waits already. */
export function socketSend(message: ByteView): boolean {
  if (!socket || socket.readyState !== WebSocket.OPEN || socket.bufferedAmount > SEND_BUFFER_BYTES_MAX) {
    counters.refusedSends++;
    return false;
  }
  const [to, bytes] = [socket, message.slice()];
  carry('out', false, () => to.send(bytes));
  counters.messagesOut++;
  counters.bytesOut += message.byteLength;
  return true;
}

/** Closes the connection, if any, and forgets what was not drained. No close record follows. */
export function socketClose(): void {
  const old = socket;
  socket = null;
  queue.clear();
  if (!old) return;
  old.onopen = old.onmessage = old.onclose = null;
  // Behind what was sent before.
  carry('out', false, () => old.close(1000));
}

/** See {@link RecordQueue.drain}. */
export function socketDrain(destination: ByteView): number {
  return queue.drain(destination);
}

/** For TypeScript callers: whether something waits to be drained. */
export function socketWaiting(): boolean {
  return queue.count > 0;
}

/** Counters since the page opened. */
export function socketCounters(): Readonly<typeof counters> & { queued: number; refused: number } {
  return { ...counters, queued: queue.count, refused: queue.refused };
}

function pushClose(source: number, code: number, reason: string): void {
  const text = new TextEncoder().encode(reason);
  const body = new Uint8Array(2 + text.byteLength);
  new DataView(body.buffer).setUint16(0, code, true);
  body.set(text, 2);
  queue.push(source, SocketEvent.Close, body, true);
}
