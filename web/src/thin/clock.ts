import { Ping, Pong } from '../wire/messages';

const PING_MS = 5_000;
/** One slow answer misleads the clock, so a connection starts with several pings. */
const BURST_PINGS = 4;
const BURST_MS = 400;
const DELAY_TOLERANCE_MS = 15;
const SILENCE_MS = 6_500;
/** The estimate is never further ahead than this. A larger error is corrected at once. */
const ERROR_MS_MAX = 250;
/** An input is sent this much earlier than the one-way delay requires, to allow for a frame and for jitter. */
const MARGIN_MS = 30;

/** Estimates the server's time and the round trip from pings, as `ServerSession` and `ServerClock` do in C#. */
export class ServerClock {
  /** The server's clock minus the page's. */
  offsetMs = 0;
  /** Smoothed; null before the first answer. */
  rttMs: number | null = null;
  /** The round trip from which the offset was computed. */
  leastRttMs = 0;
  /** The interpolation delay of the last frame. */
  delayMs = 0;
  #shown = { offsetMs: 0, oneWayMs: 0, atMs: 0 };
  #sentMs = 0;
  #sentDelayMs = 0;
  #pings = 0;
  /** Null while no answer is due. */
  #silenceMs: number | null = null;

  get isSilent(): boolean {
    return (this.#silenceMs ?? 0) >= SILENCE_MS;
  }

  /** How far ahead of the server's clock inputs are sampled. An input that still arrives late counts a tick later. */
  get leadMs(): number {
    return Math.min(this.leastRttMs / 2, ERROR_MS_MAX) + MARGIN_MS;
  }

  onHello(nowMs: number): void {
    [this.#sentMs, this.#silenceMs, this.#pings, this.rttMs] = [nowMs, 0, 0, null];
  }

  /** A message has arrived, or the socket has closed. */
  stopWaiting(): void {
    this.#silenceMs = null;
  }

  onWelcome(serverMs: number, nowMs: number): void {
    this.offsetMs = serverMs - nowMs + Math.min(nowMs - this.#sentMs, ERROR_MS_MAX) / 2;
    this.#sentMs = 0;
  }

  /** A ping, if one is due. */
  ping(nowMs: number): Uint8Array | null {
    const { delayMs } = this;
    // Lag compensation needs to hear of a new interpolation delay.
    const isUrgent = this.#pings < BURST_PINGS || Math.abs(delayMs - this.#sentDelayMs) > DELAY_TOLERANCE_MS;
    if (nowMs - this.#sentMs < (isUrgent ? BURST_MS : PING_MS)) return null;
    this.#sentDelayMs = delayMs;
    this.#sentMs = nowMs;
    this.#silenceMs ??= 0;
    const rttMs = Math.min(Math.ceil(this.rttMs ?? 0), 0xffff);
    return Ping.write({
      id: ++this.#pings,
      sent: BigInt(Math.floor(nowMs)),
      rttMs,
      viewMs: Math.min(rttMs + MARGIN_MS, 0xffff),
      delayMs: Math.round(delayMs),
    });
  }

  onPong(payload: Uint8Array, nowMs: number): void {
    const { id, sent, received } = Pong.read(payload);
    // It answers a probe of the network monitor, or no ping at all.
    if (id > this.#pings || sent > nowMs) return;
    const [rttMs, most] = [nowMs - Number(sent), Number(received - sent)];
    // With each ping, the fastest earlier one counts as 2 ms slower.
    this.leastRttMs = this.rttMs === null ? rttMs : Math.min(rttMs, this.leastRttMs + 2);
    this.rttMs = (3 * (this.rttMs ?? rttMs) + rttMs) / 4;
    // The server's clock lies in an interval as wide as the round trip. A slow answer only confirms the estimate.
    this.offsetMs =
      rttMs === this.leastRttMs
        ? most - rttMs + Math.min(rttMs / 2, ERROR_MS_MAX)
        : clamp(this.offsetMs, most - rttMs, most);
  }

  /** The server's time and the delays for a frame. They follow the estimates slowly, so that nothing jumps. */
  advance(nowMs: number, wantedDelayMs: number): [timeMs: number, oneWayMs: number, delayMs: number] {
    const shown = this.#shown;
    // After a machine's sleep, the server's answer is still on its way.
    const passedMs = Math.min(nowMs - shown.atMs, 1000);
    if (this.#silenceMs !== null) this.#silenceMs += passedMs;
    const slew = (value: number, target: number) => clamp(target, value - passedMs / 10, value + passedMs / 10);
    const approach = (value: number, target: number) =>
      Math.abs(target - value) > ERROR_MS_MAX ? target : slew(value, target);
    shown.atMs = nowMs;
    shown.offsetMs = approach(shown.offsetMs, this.offsetMs);
    shown.oneWayMs = approach(shown.oneWayMs, this.leastRttMs / 2);
    this.delayMs = slew(this.delayMs || wantedDelayMs, wantedDelayMs);
    return [nowMs + shown.offsetMs, shown.oneWayMs, this.delayMs];
  }
}

export const clamp = (value: number, min: number, max: number) => Math.min(Math.max(value, min), max);
