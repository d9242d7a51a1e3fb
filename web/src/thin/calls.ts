import type { CoreHost } from '../client/core';
import type { GameDescription } from '../client/description';
import { RefusalCode } from '../wire/egregore_generated';
import type { CallRequest, CallResult, Read, Welcome } from '../wire/messages';
import { Bucket } from './bucket';

const PENDING_MAX = 256;

export interface Call {
  request: number;
  reducer: string;
  arguments: Uint8Array;
  tick: number;
  /** Whether it was ever sent, and so may have run. */
  wasSent?: boolean;
  /** Whether it was sent on this connection. */
  isInFlight?: boolean;
  /** The server's confirmation, until the rows have arrived. */
  result?: Read<typeof CallResult>;
}

/** Unsettled reducer calls. They are sent at the server's rate limit, and again after a reconnect. */
export class Calls {
  readonly pending = new Map<number, Call>();
  lastRequest = 0;
  readonly #game: GameDescription;
  readonly #host: CoreHost;
  #rate!: Bucket;
  #bytes!: Bucket;

  constructor(game: GameDescription, host: CoreHost) {
    [this.#game, this.#host] = [game, host];
  }

  /** Returns the request's number, or 0 if too many calls wait. */
  add(reducer: string, args: Uint8Array, tick: number): number {
    if (this.pending.size >= PENDING_MAX) return 0;
    const request = ++this.lastRequest;
    this.pending.set(request, { request, reducer, arguments: args, tick });
    return request;
  }

  onWelcome(welcome: Read<typeof Welcome>, isSameSession: boolean): void {
    this.#rate = new Bucket(welcome.callsPerSecond, welcome.callsPerSecond);
    this.#bytes = new Bucket(welcome.bytesPerSecond / 4, welcome.bytesPerSecond);
    for (const call of this.pending.values()) {
      // A different world numbers its transactions differently. Confirmed changes arrive with its first rows.
      if (call.result) call.result.transaction = 1n;
      if (!call.result && call.wasSent && !isSameSession)
        this.#settle(call, RefusalCode.Unauthenticated, 'the session ended; the outcome is not known');
    }
    this.sendAgain();
  }

  /** Queues the unanswered calls once more. The server never runs a call twice. */
  sendAgain(): void {
    for (const call of this.pending.values()) call.isInFlight = false;
  }

  /** Yields the calls that may be sent now, in a live session, and marks them as sent. */
  *due({ callsPerSecond, argumentBytesMax }: Read<typeof Welcome>): Iterable<Partial<Read<typeof CallRequest>>> {
    let inFlight = 0;
    for (const call of this.pending.values()) {
      const { length } = call.arguments;
      // The server asks for large arguments in pieces. Calls run in order, so later ones wait.
      const isLarge = length > argumentBytesMax;
      if (call.result || inFlight++ >= callsPerSecond) continue;
      if (!call.isInFlight) {
        if (!this.charge(isLarge ? 0 : length)) return;
        call.wasSent = call.isInFlight = true;
        yield isLarge ? { ...call, arguments: new Uint8Array(), size: length } : call;
      }
      if (isLarge) return;
    }
  }

  /** Takes one message from the allowance, which calls share with modules' messages. */
  charge(bytes: number): boolean {
    const nowMs = this.#host.now();
    return this.#rate.has(1, nowMs) && this.#bytes.take(bytes, nowMs) && this.#rate.take(1, nowMs);
  }

  onResult(result: Read<typeof CallResult>): void {
    const call = this.pending.get(result.request);
    if (call) call.result ??= result;
  }

  /** Settles the calls that were refused, or whose rows have arrived. */
  settleUpTo(transaction: bigint): void {
    for (const call of this.pending.values()) {
      if (!call.result || call.result.transaction > transaction) continue;
      const { code, text, value } = call.result;
      if (code || value.length > 0 || !this.#game.reducers.find(({ name }) => name === call.reducer)!.result) {
        this.#settle(call, code, text, value);
        continue;
      }
      const lost = 'its return value was lost in a server restart or a zone handoff';
      this.#settle(call, RefusalCode.ValueLost, `The call of ${call.reducer} ran, but ${lost}.`);
    }
  }

  #settle({ request }: Call, code: number, text: string, value: Uint8Array = new Uint8Array()): void {
    this.pending.delete(request);
    this.#host.settle(request, code, text, value);
  }
}
