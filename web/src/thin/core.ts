import { VIEW_DEFAULT, type Core, type CoreHost, type Frame, type Identity, type LinkMetrics } from '../client/core';
import { distance, type Point } from '../client/players';
import { fromUtf8, toUtf8 } from '../edge/bytes';
import { Kind, RefusalCode } from '../wire/egregore_generated';
import * as wire from '../wire/messages';
import { Bucket } from './bucket';
import { RowCache } from './cache';
import { Calls } from './calls';
import { ServerClock } from './clock';
import { VisiblePlayers, pointOf } from './visible';
import { Inputs } from './inputs';

// Matches `ProtocolLimits` in C#.
const PROTOCOL = 5;
const CHAT_BYTES_MAX = 1_024;
const REASON_BYTES_MAX = 200;
const MODULE_BYTES_MAX = 60_000;
/** `Offence.Reported`. */
const REPORTED = 8;

/** A player walks this many cells before its area follows. The area is larger by as much, as in `RelevantRows`. */
const SLACK_CELLS = 2;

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
  /** Where rows with a cell are subscribed. */
  area: (Point & { cells: number }) | undefined;
  cells = VIEW_DEFAULT;
  camera: Point | undefined;
  /** Whether the server has dropped a message unread, which may have been a call or a subscription. */
  hasDropped = false;
  readonly #identity: Identity;
  readonly #host: CoreHost;
  readonly #chatRate = new Bucket(2, 4);
  readonly #cameraRate = new Bucket(4, 1);
  /** The ids of the subscriptions to send. */
  readonly #unsent = new Set<number>();
  #subscribeRate!: Bucket;
  #session = 0n;
  #sentCamera: Point | undefined;

  constructor(identity: Identity, host: CoreHost) {
    [this.#identity, this.#host] = [identity, host];
    this.cache = new RowCache(identity.game, host);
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
      lastTransaction: this.cache.transaction,
      name: plain(name),
      options: roomOptions,
      isSpectator,
      player: self,
      isThin: true,
      subscribesAll: true,
    });
    this.#send(Kind.Hello, hello);
  }

  receive({ header: { kind, sequence }, payload, sender }: wire.Read<typeof wire.Envelope>, bytes: Uint8Array): void {
    const { cache, calls, clock, visible } = this;
    const nowMs = this.#host.now();
    clock.stopWaiting();
    if (kind === Kind.Chat) this.#host.said(sender, plain(fromUtf8(payload)));
    // Whatever else another player sends is for the mesh.
    else if (sender) return;
    else if (kind === Kind.Welcome) this.#onWelcome(payload);
    else if (kind === Kind.Delta) cache.onDelta(payload);
    else if (kind === Kind.CallResult) calls.onResult(wire.CallResult.read(payload));
    else if (kind === Kind.Event || kind === Kind.Module) this.#onNamed(kind, payload);
    else if (kind === Kind.OwnState) visible.onOwnState(payload);
    else if (kind === Kind.Neighbours) visible.onNeighbours(payload);
    else if (kind === Kind.Snapshot) visible.onSnapshot(payload, sequence, this.inputs.tickAt(nowMs + clock.offsetMs));
    else if (kind === Kind.Pong) clock.onPong(payload, nowMs);
    else if (kind === Kind.Refusal) this.#onRefusal(wire.Refusal.read(payload));
    else if (kind === Kind.IceServers) this.iceServers = bytes;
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
    const [timeMs, oneWayMs] = clock.advance(nowMs);
    if (visible.own) this.inputs.advance(nowMs + clock.offsetMs + clock.leadMs, input);
    this.calls.rejectTooLarge();
    this.#flush();
    return {
      timeMs,
      smoothTimeMs: timeMs - oneWayMs - this.#identity.game.smoothDelayMs,
      rttMs: clock.rttMs,
      isReady: !!visible.own && this.cache.isComplete,
      isSilent: clock.isSilent,
      players: visible.show(timeMs, oneWayMs, this.camera),
    };
  }

  call(reducer: string, args: Uint8Array): number {
    const request = this.calls.add(reducer, args, (this.inputs.tick + 1) >>> 0);
    this.#flush();
    return request;
  }

  view(cells: number): void {
    this.cells = cells;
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
    this.cache.onWelcome(welcome.resumed);
    this.calls.onWelcome(welcome, welcome.session === this.#session);
    this.visible.onWelcome(Number(welcome.time));
    this.inputs.sentTick = Number(welcome.stateTick);
    this.#session = welcome.session;
    this.#subscribeRate = new Bucket(welcome.messagesPerSecond / 4, welcome.messagesPerSecond / 2);
    this.#sentCamera = this.iceServers = undefined;
    // The hello has subscribed to the other tables.
    for (const id of this.#areaIds()) this.#unsent.add(id);
  }

  #onNamed(kind: Kind, payload: Uint8Array): void {
    const { name, body } = wire.ModuleMessage.read(payload);
    const { events, modules } = this.#identity.game;
    if (kind === Kind.Event)
      this.#host.event(
        events.findIndex((event) => event.name === name),
        body,
      );
    else this.#host.module(modules.indexOf(name), 'messages', body);
  }

  #onRefusal({ code, text, target, subscription }: wire.Read<typeof wire.Refusal>): void {
    if (target) return;
    this.hasDropped ||= code === RefusalCode.RateLimited || code === RefusalCode.Overloaded;
    const table = this.#identity.game.tables[subscription - 1];
    if (table) this.#host.giveUp(RefusalCode.Rejected, `The server does not send the table ${table.name}: ${text}.`);
    else this.#host.notice(text);
  }

  /** Sends whatever is due. */
  #flush(): void {
    const { welcome, inputs, camera } = this;
    const position = camera ?? this.visible.own;
    if (!welcome || !position) return;
    const nowMs = this.#host.now();
    this.#ping(nowMs);
    this.#updateArea(position);
    this.#subscribe(nowMs);
    const runs = !this.#identity.isSpectator && !this.#identity.game.still && inputs.take();
    if (runs) this.#send(Kind.Inputs, runs, inputs.tick >>> 0);
    for (const call of this.calls.due()) this.#send(Kind.Call, wire.CallRequest.write(call));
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
    for (const id of this.cache.awaited) this.#unsent.add(id);
  }

  /** The area follows the player, one step at a time. */
  #updateArea(position: Point): void {
    const { area, cells, cache } = this;
    if (area) {
      const [from, to] = [this.#cellOf(area), this.#cellOf(position)];
      const isNear = Math.max(Math.abs(to.cellX - from.cellX), Math.abs(to.cellZ - from.cellZ)) < SLACK_CELLS;
      if ((isNear && cells === area.cells) || !cache.isComplete) return;
    }
    this.area = { ...pointOf(position), cells };
    for (const id of this.#areaIds()) {
      this.#unsent.add(id);
      cache.awaited.add(id);
    }
  }

  #subscribe(nowMs: number): void {
    for (const id of this.#unsent) {
      if (!this.#subscribeRate.take(1, nowMs)) return;
      this.#unsent.delete(id);
      const { name, hasCells } = this.#identity.game.tables[id - 1]!;
      const area = hasCells && { area: true, ...this.#cellOf(this.area!), radius: this.area!.cells + SLACK_CELLS };
      this.#send(Kind.Subscribe, wire.Subscribe.write({ id, tableName: name, ...area }));
    }
  }

  #areaIds(): number[] {
    return this.#identity.game.tables.flatMap(({ hasCells }, i) => (hasCells ? [i + 1] : []));
  }

  #cellOf({ x, y, z }: Point) {
    return { cellX: Math.floor(x / 16), cellZ: Math.floor((this.#identity.game.flat ? y : z) / 16) };
  }

  #send(kind: Kind, payload: Uint8Array, sequence?: number): true {
    this.#host.send(wire.envelope(kind, payload, sequence));
    return true;
  }
}

const fits = (text: string, bytesMax: number) => text !== '' && toUtf8(text).length <= bytesMax;

/** Replaces control characters, and halves of surrogate pairs. */
const plain = (text: string) => text.replace(/[\p{Cc}\p{Cs}]/gu, ' ');
