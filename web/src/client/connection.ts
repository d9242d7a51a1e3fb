import { readRefusal, type Refusal } from '../interop/away';
import { fromUtf8 } from '../interop/bytes';
import { clockNow } from '../interop/clock';
import { closeDeadConnections } from '../interop/http';
import { Refused } from '../interop/session';
import { Socket, type Line } from '../interop/socket';
import { Kind, RefusalCode } from '../wire/egregore_generated';
import * as wire from '../wire/messages';
import type { Core, Identity } from './core';

const RETRY_MS_FIRST = 500;
const RETRY_MS_MAX = 8_000;
/** While the server is away, the page retries this often, so that it is back within a second of the server's return. */
const OUTAGE_RETRY_MS = 500;
/** After an outage has lasted this long, the page backs off, to save the battery. */
const OUTAGE_MS_MAX = 600_000;
/** The handshake's timeout, because a server that hangs still accepts connections. */
const HANDSHAKE_MS_MAX = 5_000;
/** A session must last this long to reset the reconnect delay. */
const STEADY_MS = 10_000;
/** After a page has woken, its socket has this long and two round trips to prove that it still works. */
const PROBE_MS = 2_000;

/** These refusals also end a live session. Others reject only one message. */
const ENDS_SESSION = [
  RefusalCode.Replaced,
  RefusalCode.Removed,
  RefusalCode.RoomClosed,
  RefusalCode.SignedOut,
  RefusalCode.SignInRequired,
];
/** These refusals are not retried. */
const FINAL = [
  ...ENDS_SESSION,
  RefusalCode.VersionMismatch,
  RefusalCode.Forbidden,
  RefusalCode.Rejected,
  RefusalCode.BadArguments,
  RefusalCode.RoomLocked,
  RefusalCode.RoomNotFound,
  RefusalCode.Internal,
];

/** The HTTP side of connecting. A path is that of a world's WebSocket. */
export interface Login {
  /** Finds the world's node and logs in. It may call `onFound` in between, so that the handshake begins early. */
  ticket(path: string, onFound: () => void): Promise<string>;
  /** The address of a path on that node. */
  address(path: string): string;
  /** Opens something other than a WebSocket. */
  dial?: () => Line;
}

/** Keeps a core connected: it logs in, reconnects with exponential backoff, and follows zone handoffs. */
export class Connection {
  readonly socket: Socket;
  /** `refused` is final. */
  state: 'down' | 'greeting' | 'live' | 'refused' = 'down';
  /** Why there is no session; null if there is one, or if the server did not answer. */
  refusal: Refusal | null = null;
  /** When the next attempt begins; 0 during an attempt or a session. */
  retryAtMs = 1;
  /** Called after the core has received rows. */
  onDelta = () => {};
  onAnnouncement = (_: string) => {};
  readonly #identity: Identity;
  readonly #login: Login;
  readonly #core: () => Core;
  #path: string;
  #handoff: wire.Read<typeof wire.Handoff> | null = null;
  /** The last message, if it was a refusal: the server sends its reason before it closes. */
  #lastRefusal: Refusal | null = null;
  #retryMs = RETRY_MS_FIRST;
  #dialedMs = Infinity;
  #downSinceMs = clockNow();
  #attempt = 0;
  #probeEndsMs = Infinity;

  constructor(identity: Identity, login: Login, core: () => Core) {
    [this.#identity, this.#login, this.#core] = [identity, login, core];
    this.socket = new Socket(login.dial);
    this.#path = identity.room === null ? '/ws' : `/ws/${identity.room}`;
  }

  /** Whether the session is on its way to another zone. */
  get isMoving(): boolean {
    return this.refusal?.code === RefusalCode.Moved;
  }

  /** Runs the timers. */
  step(nowMs: number): void {
    if (this.state === 'live' && nowMs > this.#probeEndsMs) this.dropSilent();
    if (this.state !== 'down') return;
    if (nowMs - this.#dialedMs > HANDSHAKE_MS_MAX) this.#fail(null);
    else if (this.retryAtMs && nowMs >= this.retryAtMs) void this.#connect();
  }

  /** The screen was unlocked, or the network has changed. Either can kill a socket without closing it. */
  wake(rttMs: number | null): void {
    this.#retryMs = RETRY_MS_FIRST;
    this.retryAtMs &&= 1;
    if (this.state !== 'live' || this.#probeEndsMs < Infinity) return;
    const [nowMs, roundTripMs] = [Math.floor(clockNow()), Math.ceil(rttMs ?? 0)];
    this.#probeEndsMs = nowMs + PROBE_MS + 2 * roundTripMs;
    const ping = wire.Ping.write({ sent: BigInt(nowMs), rttMs: Math.min(roundTripMs, 0xffff) });
    this.socket.send(wire.envelope(Kind.Ping, ping));
  }

  /** Closes the socket. The next step connects again. */
  drop(): void {
    if (this.state === 'refused') return;
    const wasOpen = this.state !== 'down';
    this.stop();
    [this.state, this.retryAtMs, this.#dialedMs] = ['down', 1, Infinity];
    if (wasOpen) this.#core().closed();
  }

  /** As {@link drop}, for a socket that has stopped answering. */
  dropSilent(): void {
    closeDeadConnections(this.#login.address(''));
    this.drop();
  }

  /** Closes the socket permanently. The first reason is kept. */
  stop(refusal = this.refusal): void {
    if (this.state === 'refused') return;
    this.#attempt++;
    this.socket.close();
    [this.state, this.refusal] = ['refused', refusal];
  }

  async #connect(): Promise<void> {
    const [attempt, next] = [this.#attempt, this.#handoff];
    [this.retryAtMs, this.#handoff] = [0, null];
    const path = (this.#path = next?.path ?? this.#path);
    const address = () => this.#login.address((next?.node ?? '') + path);
    try {
      const ticket = next?.ticket || (await this.#login.ticket(path, () => this.socket.prepare(address())));
      if (attempt !== this.#attempt) return;
      this.#dialedMs = clockNow();
      this.socket.open(address(), {
        open: () => {
          [this.state, this.#lastRefusal] = ['greeting', null];
          this.#core().opened(ticket);
        },
        message: (bytes) => this.#receive(bytes),
        close: (refused) => this.#fail(this.state === 'live' ? this.#lastRefusal : refused),
      });
    } catch (error) {
      if (attempt === this.#attempt) this.#fail(error instanceof Refused ? error : null);
    }
  }

  #receive(bytes: Uint8Array): void {
    const envelope = wire.Envelope.read(bytes);
    const { header, payload } = envelope;
    this.#lastRefusal = null;
    // Other messages may have waited in a buffer since before the page slept.
    if (header.kind === Kind.Pong || header.kind === Kind.Welcome) this.#probeEndsMs = Infinity;
    if (header.kind === Kind.Welcome) [this.state, this.refusal] = ['live', null];
    if (header.kind === Kind.Handoff) this.#onHandoff(wire.Handoff.read(payload));
    else if (header.kind === Kind.Announcement) this.onAnnouncement(fromUtf8(payload));
    else if (header.kind !== Kind.Refusal || !this.#onRefusal(wire.Refusal.read(payload)))
      this.#core().receive(envelope, bytes);
    if (header.kind === Kind.Delta || header.kind === Kind.Part) this.onDelta();
  }

  #onHandoff(handoff: wire.Read<typeof wire.Handoff>): void {
    if (handoff.isAhead) this.socket.prepare(this.#login.address(handoff.node + handoff.path));
    else this.#handoff = handoff;
  }

  /** Returns whether it has ended the connection. */
  #onRefusal({ code, text, target }: wire.Read<typeof wire.Refusal>): boolean {
    if (target && target !== this.#identity.self) return false;
    this.#lastRefusal = readRefusal(code, text, this.#identity.room !== null);
    const isLast = [...ENDS_SESSION, RefusalCode.Stopping, RefusalCode.Moved].includes(code);
    if (this.state === 'live' && !isLast) return false;
    this.#fail(this.#lastRefusal);
    return true;
  }

  #fail(refusal: Refusal | null): void {
    const wasLive = this.state === 'live';
    // A world that restarts backs off by itself. A second back-off here would only prolong the player's pause.
    const isRestart = refusal?.code === RefusalCode.Stopping;
    if (wasLive && (isRestart || clockNow() - this.#dialedMs > STEADY_MS)) this.#retryMs = RETRY_MS_FIRST;
    if (wasLive) this.#downSinceMs = clockNow();
    this.drop();
    // A server that has announced its stop is not expected to answer.
    if (refusal || this.refusal?.code !== RefusalCode.Stopping) this.refusal = refusal;
    if (refusal && (wasLive ? ENDS_SESSION : FINAL).includes(refusal.code)) this.stop();
    else if (this.#handoff) void this.#connect();
    else if (
      !wasLive &&
      (refusal?.errorCode ?? 'unreachable') === 'unreachable' &&
      clockNow() - this.#downSinceMs < OUTAGE_MS_MAX
    )
      this.retryAtMs = clockNow() + OUTAGE_RETRY_MS * (0.5 + Math.random() / 2);
    else {
      this.retryAtMs = clockNow() + this.#retryMs;
      this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
    }
  }
}
