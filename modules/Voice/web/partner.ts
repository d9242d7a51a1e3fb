import type { Link } from './link';
import type { VoiceSignal } from './voice_generated';

/** The page with the higher id offers this much later, so that offers seldom cross. */
const YIELD_MS = 2_000;
/** A link that has not been connected for this long is replaced. The time doubles with each failure. */
const CONNECT_MS = 8_000;
const CONNECT_MS_MAX = 64_000;
/** A partner can make this page open a connection no more often than this. */
const ANSWER_INTERVAL_MS = 1_000;
/** The link to a former partner stays open for this long, since a slow handoff or reconnect brings it back. */
const HOLD_MS = 5_000;

/**
 * Keeps a link to one partner. A page without a working link makes an offer, and an offer replaces the receiver's link.
 * If two offers cross, the one from the lower id wins.
 */
export class Partner {
  link: Link | undefined;
  /** When the player last heard it speak. */
  spokeMs = -Infinity;
  readonly #isLower: boolean;
  readonly #newLink: (call?: number) => Link;
  #offerAtMs: number;
  #timeoutMs = CONNECT_MS;
  #answeredMs = -Infinity;
  #updatedMs = -Infinity;

  /** `isLower`: whether the own id is lower than the partner's. */
  constructor(isLower: boolean, newLink: (call?: number) => Link, nowMs: number) {
    [this.#isLower, this.#newLink, this.#offerAtMs] = [isLower, newLink, nowMs + (isLower ? 0 : YIELD_MS)];
  }

  update(nowMs: number): void {
    this.#updatedMs = nowMs;
    if (this.link?.isConnected) this.#offerAtMs = nowMs + (this.#timeoutMs = CONNECT_MS);
    else if (nowMs >= this.#offerAtMs) this.#open(nowMs);
  }

  /** Silences the link while the server does not list this partner. Returns whether it is still worth keeping. */
  hold(nowMs: number): boolean {
    this.link?.send(null);
    this.link?.play(0, 0);
    return !!this.link?.isConnected && nowMs - this.#updatedMs < HOLD_MS;
  }

  receive({ call, isOffer, sdp }: VoiceSignal, nowMs: number): void {
    if (isOffer && call !== this.link?.call) {
      // The own offer may have been lost, so it is sent again.
      if (this.#isLower && this.link?.isOffer && !this.link.hasHeard) this.link.isUnsent = true;
      else if (nowMs - this.#answeredMs >= ANSWER_INTERVAL_MS) this.#open((this.#answeredMs = nowMs), call);
    }
    if (call === this.link?.call && isOffer !== this.link.isOffer) this.link.receive(sdp);
  }

  #open(nowMs: number, call?: number): void {
    this.#offerAtMs = nowMs + this.#timeoutMs;
    this.#timeoutMs = Math.min(2 * this.#timeoutMs, CONNECT_MS_MAX);
    this.link?.close();
    this.link = this.#newLink(call);
  }
}
