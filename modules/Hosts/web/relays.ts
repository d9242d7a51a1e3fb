// The routes of a meeting's signals: the game's server, and MQTT brokers. Neither is trusted.
import { concat, toUtf8 } from '@web/src/interop/bytes';
import { clockNow } from '@web/src/interop/clock';
import { request, sessionTicketFor } from '@web/src/interop/session';
import { IceServers, Kind, Ping, Refusal } from '@web/src/wire/egregore_generated';
import { Envelope, envelope } from '@web/src/wire/envelope';
import { EVERYBODY, randomHex, type Identity } from './signals';

/** Servers and proxies close a socket after a minute of silence. */
const PING_MS = 20_000;
const CONNECT_MS_MAX = 20_000;
const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 15_000;
/** A TURN login lasts an hour. */
const ICE_RENEWAL_MS = 20 * 60_000;

/** What a device reads at a relay. */
export interface Subscription {
  topic: string;
  mailbox: string;
  opened(): void;
  received(bytes: Uint8Array): void;
}

interface RelayConnection {
  send(mailbox: string, bytes: Uint8Array): void;
  tick?(nowMs: number): void;
  close(): void;
}

type Connect = (subscription: Subscription, fail: (reason: string) => void) => Promise<RelayConnection>;

/** Keeps a connection to one relay, from the first `tick` on. */
export class Relay {
  isOpen = false;
  /** Why the last connection has ended, for the player; empty if none has. */
  problem = '';
  readonly #connect: Connect;
  readonly #subscription: Subscription;
  #attempt: { connection?: RelayConnection } | null = null;
  #dueMs = 0;
  #retryMs = RETRY_MS_MIN;

  constructor(connect: Connect, subscription: Subscription) {
    this.#connect = connect;
    this.#subscription = subscription;
  }

  tick(nowMs: number): void {
    if (this.isOpen) this.#attempt?.connection?.tick?.(nowMs);
    if (nowMs < this.#dueMs) return;
    if (this.isOpen) this.#retryMs = RETRY_MS_MIN;
    else if (this.#attempt) this.#fail('no answer');
    else void this.#open();
  }

  send(mailbox: string, bytes: Uint8Array): void {
    if (this.isOpen) this.#attempt?.connection?.send(mailbox, bytes);
  }

  close(): void {
    const connection = this.#attempt?.connection;
    this.#attempt = null;
    this.isOpen = false;
    connection?.close();
  }

  async #open(): Promise<void> {
    const attempt = (this.#attempt = {});
    this.#dueMs = clockNow() + CONNECT_MS_MAX;
    const fail = (reason: string) => this.#attempt === attempt && this.#fail(reason);
    const opened = () => {
      if (this.#attempt !== attempt || this.isOpen) return;
      this.isOpen = true;
      this.#subscription.opened();
    };
    try {
      const connection = await this.#connect({ ...this.#subscription, opened }, fail);
      if (this.#attempt === attempt) this.#attempt.connection = connection;
      else connection.close();
    } catch (error) {
      fail((error as Error).message);
    }
  }

  #fail(reason: string): void {
    this.close();
    this.problem = reason || 'no connection';
    this.#dueMs = clockNow() + this.#retryMs * (0.5 + Math.random());
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
  }
}

/** The game's server, whose side is `Introducer`. */
export function throughServer(home: string, identity: Identity, onIce: (servers: RTCIceServer[]) => void): Connect {
  return async ({ topic, mailbox, opened, received }, fail) => {
    // In a cluster, all friends go to the node of the main world.
    const where = await request<{ node: string; nodes: string[] }>('/where', {}, home);
    const node = where.nodes.length > 0 ? where.node : home;
    const ticket = await sessionTicketFor(identity.publicKey, (bytes) => identity.sign(bytes), node);
    const socket = new WebSocket(node.replace(/^http/, 'ws').replace(/\/?$/, '/meet'));
    const send = (kind: Kind, ...parts: Uint8Array[]) => socket.send(envelope(kind, concat(parts)));
    let pingedMs = clockNow();
    let renewedMs = pingedMs;
    let isSilent = false;
    let refusal = '';
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => send(Kind.Hello, toUtf8(topic + mailbox + ticket));
    socket.onclose = () => fail(refusal);
    socket.onmessage = ({ data }) => {
      const { header, payload } = Envelope.read(new Uint8Array(data as ArrayBuffer));
      isSilent = false;
      if (header.kind === Kind.Signal) received(payload);
      else if (header.kind === Kind.Refusal) refusal = Refusal.read(payload).text;
      else if (header.kind === Kind.IceServers) {
        const { urls, stunPort, turnUsername: username, turnPassword: credential } = IceServers.read(payload);
        const all = stunPort ? [...urls, `stun:${new URL(node).hostname}:${stunPort}`] : urls;
        onIce(all.map((url) => (url.startsWith('turn') ? { urls: url, username, credential } : { urls: url })));
        renewedMs = clockNow();
        opened();
      }
    };
    return {
      send: (to, bytes) => send(Kind.Signal, toUtf8(to), bytes),
      close: () => socket.close(),
      tick(nowMs) {
        if (nowMs - pingedMs < PING_MS) return;
        if (isSilent) fail('no answer');
        else if (nowMs - renewedMs > ICE_RENEWAL_MS) send(Kind.IceServers);
        else send(Kind.Ping, Ping.write({}));
        pingedMs = nowMs;
        isSilent = true;
      },
    };
  };
}

/** MQTT.js is larger than the rest of this module, so only a page that uses a broker loads it. */
export const loadMqtt = () => import('mqtt');

/** An MQTT broker. The library's keep-alive runs in a worker, so it goes on in a hidden tab. */
export function throughBroker(url: string): Connect {
  return async ({ topic, mailbox, opened, received }, fail) => {
    const { default: mqtt } = await loadMqtt();
    const pathOf = (name: string) => `egregore/${topic}/${name}`;
    // A broker disconnects a client when another one uses its id, so the id must be secret.
    const client = mqtt.connect(url, { clientId: randomHex(11), keepalive: PING_MS / 1000, reconnectPeriod: 0 });
    client.on('connect', () =>
      client.subscribe([EVERYBODY, mailbox].map(pathOf), (error) => (error ? fail(error.message) : opened())),
    );
    client.on('message', (_, bytes) => received(new Uint8Array(bytes)));
    client.on('error', (error) => fail(error.message));
    client.on('close', () => fail(''));
    return {
      send: (to, bytes) => client.publish(pathOf(to), bytes as Buffer),
      close: () => client.end(true),
    };
  };
}
