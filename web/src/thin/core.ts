import type { Core, CoreHost, Frame, Identity, LinkMetrics } from '../client/core';
import { distance, type Point } from '../client/players';
import { eventTiming } from '../client/timing';
import { fromUtf8, toUtf8 } from '../interop/bytes';
import { linkWithStrangers } from '../interop/consent';
import { Kind, RefusalCode } from '../wire/egregore_generated';
import * as wire from '../wire/messages';
import { Bucket } from './bucket';
import { RowCache } from './cache';
import { Calls } from './calls';
import { ServerClock } from './clock';
import { InterpolationDelay } from './delay';
import { VisiblePlayers } from './visible';
import { Inputs } from './inputs';

// Matches `ProtocolLimits` in C#.
const PROTOCOL = 14;
const CHAT_BYTES_MAX = 1_024;
const REASON_BYTES_MAX = 200;
const MODULE_BYTES_MAX = 60_000;
/** The first messages of modules are kept for their client parts, which start with .NET. */
const MODULE_MESSAGES_MAX = 256;
/** `Offence.Reported`. */
const REPORTED = 8;

/**
 * A client core without game rules: it sends inputs and calls, and shows the server's rows and positions. It does no
 * I/O. runtime/takeover.ts reads its public fields.
 */
export class ThinCore implements Core {
  readonly cache: RowCache;
  readonly calls: Calls;
  readonly visible: VisiblePlayers;
  readonly inputs: Inputs;
  readonly clock = new ServerClock();
  /** The welcome of this connection; null unless the session is live. */
  welcome: (wire.Read<typeof wire.Welcome> & { bytes: Uint8Array }) | null = null;
  /** The newest renewal of the welcome's TURN login, as an envelope. */
  iceServers: Uint8Array | undefined;
  /** As envelopes. */
  readonly moduleMessages: Uint8Array[] = [];
  camera: Point | undefined;
  /** Whether the server has dropped a message unread, which may have been a call. */
  hasDropped = false;
  readonly #identity: Identity;
  readonly #host: CoreHost;
  readonly #delay: InterpolationDelay;
  readonly #chatRate = new Bucket(2, 4);
  readonly #cameraRate = new Bucket(4, 1);
  #session = 0n;
  #sentConsent = false;
  #sentCamera: Point | undefined;

  constructor(identity: Identity, host: CoreHost) {
    [this.#identity, this.#host] = [identity, host];
    this.#delay = new InterpolationDelay(identity.game.smoothDelayMs);
    this.cache = new RowCache(identity.game, host, (table, atMs) =>
      this.#delay.add(table, atMs, host.now() + this.clock.offsetMs - this.clock.leastRttMs / 2 - atMs),
    );
    this.calls = new Calls(identity.game, host);
    this.visible = new VisiblePlayers(identity);
    this.inputs = new Inputs(identity.game);
  }

  opened(ticket: string): void {
    const { game, self, name, roomOptions, isSpectator } = this.#identity;
    this.clock.onHello(this.#host.now());
    const hello = wire.Hello.write({
      ticket,
      protocol: PROTOCOL,
      game: `${game.name}/${game.version}`,
      session: this.#session,
      name: plain(name),
      options: roomOptions,
      isSpectator,
      player: self,
      isThin: true,
    });
    this.#send(Kind.Hello, hello);
  }

  receive({ header: { kind, sequence }, payload, sender }: wire.Read<typeof wire.Envelope>, bytes: Uint8Array): void {
    const { cache, calls, clock, visible } = this;
    const nowMs = this.#host.now();
    clock.stopWaiting();
    if (kind === Kind.Part && !sender) [kind, payload] = cache.onPart(payload) ?? [kind, payload];
    if (kind === Kind.Chat) this.#host.said(sender, plain(fromUtf8(payload)));
    // Whatever else another player sends is for the mesh.
    else if (sender) return;
    else if (kind === Kind.Welcome) this.#onWelcome(payload);
    else if (kind === Kind.Delta) this.#onDelta(payload);
    else if (kind === Kind.CallResult) calls.onResult(wire.CallResult.read(payload));
    else if (kind === Kind.Piece) this.#sendPiece(payload);
    else if (kind === Kind.Event || kind === Kind.Module) this.#onNamed(kind, payload, sequence);
    else if (kind === Kind.OwnState) visible.onOwnState(payload);
    else if (kind === Kind.Neighbours) visible.onNeighbours(payload);
    else if (kind === Kind.Snapshot) visible.onSnapshot(payload, sequence, this.inputs.tickAt(nowMs + clock.offsetMs));
    else if (kind === Kind.Pong) clock.onPong(payload, nowMs);
    else if (kind === Kind.Refusal) this.#onRefusal(wire.Refusal.read(payload));
    else if (kind === Kind.IceServers) this.iceServers = bytes;
    if (kind === Kind.Module && this.moduleMessages.length < MODULE_MESSAGES_MAX) this.moduleMessages.push(bytes);
    calls.settleUpTo(cache.transaction);
    this.#flush();
  }

  closed(): void {
    this.welcome = null;
    this.clock.stopWaiting();
  }

  leave(mayReturn: boolean): void {
    const reason = mayReturn ? 'reload' : '';
    if (this.welcome) this.#send(Kind.PeerLeave, wire.PeerLeave.write({ peer: this.#identity.self, reason }));
    this.#session = 0n;
  }

  step(nowMs: number, input: Uint8Array): Frame {
    const { clock, visible } = this;
    const [timeMs, oneWayMs, delayMs] = clock.advance(nowMs, this.#delay.wantedMs);
    if (visible.own) this.inputs.advance(nowMs + clock.offsetMs + clock.leadMs, input);
    this.#flush();
    const { still, playersAreRows } = this.#identity.game;
    return {
      timeMs,
      smoothTimeMs: timeMs - oneWayMs - delayMs,
      playersTimeMs: still ? Infinity : timeMs - oneWayMs - (playersAreRows ? delayMs : visible.delayMs),
      delayMs,
      rttMs: clock.rttMs,
      isReady: !!visible.own && this.cache.isComplete,
      isSilent: clock.isSilent,
      players: visible.show(timeMs, oneWayMs, this.camera),
    };
  }

  sample(input: Uint8Array): void {
    this.inputs.latch.sample(input);
  }

  call(reducer: string, args: Uint8Array): number {
    const request = this.calls.add(reducer, args, (this.inputs.tick + 1) >>> 0);
    this.#flush();
    return request;
  }

  lookAt(position: Point): void {
    this.camera = wire.Camera.read(wire.Camera.write(position));
  }

  say(text: string): boolean {
    if (!this.welcome || !fits(text, CHAT_BYTES_MAX) || !this.#chatRate.take(1, this.#host.now())) return false;
    if (!this.welcome.filtersChat) this.#host.said(this.#identity.self, plain(text));
    return this.#send(Kind.Chat, toUtf8(text));
  }

  report(id: string, reason: string): boolean {
    const isNear = [...this.visible.others.values()].some(({ peer }) => peer === id);
    if (!this.welcome || !isNear || !reason.trim() || !fits(reason, REASON_BYTES_MAX)) return false;
    return this.#send(Kind.Vote, wire.Vote.write({ peer: id, offence: REPORTED, reason: plain(reason) }));
  }

  sendToModule(name: string, body: Uint8Array): boolean {
    // Waiting calls go first.
    this.#flush();
    if (!this.welcome || body.length > MODULE_BYTES_MAX || !this.calls.charge(body.length)) return false;
    return this.#send(Kind.Module, wire.ModuleMessage.write({ name, body }));
  }

  figures(): LinkMetrics {
    return {
      tick: this.inputs.tick,
      datagrams: false,
      direct: 0,
      relayed: 0,
      directMs: null,
      viaServerMs: null,
      rtc: {},
    };
  }

  #onWelcome(bytes: Uint8Array): void {
    const welcome = (this.welcome = { ...wire.Welcome.read(bytes), bytes });
    this.clock.onWelcome(Number(welcome.time), this.#host.now());
    this.cache.onWelcome();
    this.calls.onWelcome(welcome, welcome.session === this.#session);
    this.visible.onWelcome(Number(welcome.time));
    this.inputs.restart(Number(welcome.stateTick));
    this.#session = welcome.session;
    this.#sentConsent = false;
    this.#sentCamera = this.iceServers = undefined;
  }

  #sendPiece(payload: Uint8Array): void {
    const { request, start, end } = wire.Piece.read(payload);
    const bytes = this.calls.pending.get(request)?.arguments.subarray(start, end);
    if (bytes) this.#send(Kind.Piece, wire.Piece.write({ request, start, bytes }));
  }

  #onDelta(payload: Uint8Array): void {
    const ack = this.cache.onDelta(payload);
    if (ack) this.#send(Kind.DeltaAck, new Uint8Array(Uint32Array.of(ack).buffer));
  }

  #onNamed(kind: Kind, payload: Uint8Array, sequence: number): void {
    const { name, body } = wire.ModuleMessage.read(payload);
    const { events, modules } = this.#identity.game;
    if (kind === Kind.Event)
      this.#host.event(
        events.findIndex((event) => event.name === name),
        body,
        eventTiming(sequence, this.#host.now() + this.clock.offsetMs),
      );
    else this.#host.module(modules.indexOf(name), 'messages', body);
  }

  #onRefusal({ code, text, target }: wire.Read<typeof wire.Refusal>): void {
    if (target) return;
    this.hasDropped ||= code === RefusalCode.RateLimited || code === RefusalCode.Overloaded;
    this.#host.notice(text);
  }

  /** Sends whatever is due. */
  #flush(): void {
    const { welcome, inputs, camera } = this;
    if (welcome && this.#sentConsent !== linkWithStrangers())
      this.#send(Kind.Strangers, Uint8Array.of(+(this.#sentConsent = linkWithStrangers())));
    if (!welcome || !(camera ?? this.visible.own)) return;
    const nowMs = this.#host.now();
    this.#ping(nowMs);
    const runs = !this.#identity.isSpectator && !this.#identity.game.still && inputs.take();
    if (runs) this.#send(Kind.Inputs, runs, inputs.tick >>> 0);
    for (const call of this.calls.due(welcome)) this.#send(Kind.Call, wire.CallRequest.write(call));
    if (camera && !(this.#sentCamera && distance(camera, this.#sentCamera) < 1) && this.#cameraRate.take(1, nowMs))
      this.#send(Kind.Camera, wire.Camera.write((this.#sentCamera = camera)));
  }

  #ping(nowMs: number): void {
    const ping = this.clock.ping(nowMs);
    if (!ping) return;
    this.#send(Kind.Ping, ping);
    if (!this.hasDropped) return;
    this.hasDropped = false;
    this.calls.sendAgain();
  }

  #send(kind: Kind, payload: Uint8Array, sequence?: number): true {
    this.#host.send(wire.envelope(kind, payload, sequence));
    return true;
  }
}

const fits = (text: string, bytesMax: number) => text !== '' && toUtf8(text).length <= bytesMax;

/** Replaces control characters, and halves of surrogate pairs. */
const plain = (text: string) => text.replace(/[\p{Cc}\p{Cs}]/gu, ' ');
