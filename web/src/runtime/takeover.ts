import type { Identity } from '../client/core';
import { concat, viewOf } from '../interop/bytes';
import type { ThinCore } from '../thin/core';
import { HAS_CELLS, HAS_CLOCK, HAS_LAYOUT, MORE_MASKS, PART_BITS, WINDOW_EDGES } from '../thin/delta';
import { SNAPSHOT_HEADER_BYTES } from '../thin/visible';
import { Kind } from '../wire/egregore_generated';
import * as wire from '../wire/messages';

/** The client core reads messages of at most 64 KiB. */
const PART_BYTES = 32 * 1024;

export const Takeover = wire.message({
  welcome: wire.bytes,
  offsetMs: 'long',
  rttMs: 'int',
  calls: { vector: wire.CallRequest },
  lastRequest: 'uint',
  lastSent: 'uint',
  state: wire.bytes,
  stateTick: 'long',
  inputs: wire.bytes,
  delayMs: 'int',
});

/** Whether the session is live, has a clock, and is not in the middle of a delta or of repeating its calls. */
export function canTakeOver({ welcome, clock, cache, calls, hasDropped }: ThinCore): boolean {
  const isRepeating = [...calls.pending.values()].some((call) => call.wasSent && !call.isInFlight && !call.result);
  return welcome !== null && clock.rttMs !== null && cache.isComplete && !hasDropped && !isRepeating;
}

/** The arguments of `ClientCore.TakeOver`. Call it right after a step, when all changes have been sent. */
export function writeTakeover(thin: ThinCore, identity: Identity): [session: Uint8Array, known: Uint8Array] {
  const { clock, inputs } = thin;
  const [own, calls] = [thin.visible.own!, [...thin.calls.pending.values()]];
  // The server sends no state while a player rests, so an old state still holds.
  const oldest = inputs.tick - inputs.recent.length;
  const stateTick = Math.max(own.tick, oldest);
  const session = Takeover.write({
    welcome: thin.welcome!.bytes,
    offsetMs: BigInt(Math.round(clock.offsetMs)),
    rttMs: Math.round(clock.leastRttMs),
    calls: calls.map((call) => ({ ...call, size: 0 })),
    delayMs: Math.round(thin.clock.delayMs),
    lastRequest: thin.calls.lastRequest,
    lastSent: calls.findLast(({ wasSent }) => wasSent)?.request,
    state: own.state,
    stateTick: BigInt(stateTick),
    inputs: concat(identity.isSpectator ? [] : inputs.recent.slice(stateTick - oldest)),
  });
  const messages = [...repeatRows(thin), ...repeatPlayers(thin), ...thin.moduleMessages];
  for (const { result } of calls) if (result) messages.push(...inParts(Kind.CallResult, wire.CallResult.write(result)));
  if (thin.iceServers) messages.push(thin.iceServers);
  return [session, concat(messages.flatMap((message) => [lengthOf(message), message]))];
}

/** A first delta that gives the client core the state on which the server's next deltas build. */
function* repeatRows({ cache }: ThinCore): Iterable<Uint8Array> {
  const bytes = [1, 0];
  const raw = (some: Uint8Array) => some.forEach((byte) => bytes.push(byte));
  const signed = (value: number) => varint(((value << 1) ^ (value >> 31)) >>> 0);
  function varint(value: number): void {
    for (; value >= 0x80; value = Math.floor(value / 128)) bytes.push((value % 128) | 0x80);
    bytes.push(value);
  }

  [Number(cache.transaction), 0].forEach(varint);
  for (const [number, { layout, clockMs, cells, rows }] of cache.sections) {
    varint((number << PART_BITS) | HAS_LAYOUT | HAS_CLOCK | (cells ? HAS_CELLS : 0));
    raw(layout);
    varint(clockMs);
    if (cells) varint(cells.length / WINDOW_EDGES);
    cells?.forEach(signed);
    [0, rows.size].forEach(varint);
    let last = 0;
    for (const [handle, { values, tail }] of rows) {
      signed(handle - last);
      last = handle;
      // Every lane, and then the tail as one run.
      for (let i = 0; i <= values.length; i++) {
        if (i % 7 === 0) bytes.push(i + 7 <= values.length ? MORE_MASKS | 0x7f : (2 << (values.length - i)) - 1);
        if (i < values.length) signed(values[i]!);
      }
      [tail.length, 1, tail.length].forEach(varint);
      raw(tail);
      varint(0);
    }
  }
  yield* inParts(Kind.Delta, Uint8Array.from(bytes));
}

function* inParts(kind: Kind, bytes: Uint8Array): Iterable<Uint8Array> {
  for (let at = 0; at < bytes.length; at += PART_BYTES) {
    const head = Uint8Array.of(at + PART_BYTES < bytes.length ? Kind.None : kind);
    yield wire.envelope(Kind.Part, concat([head, bytes.subarray(at, at + PART_BYTES)]));
  }
}

/** The server's next snapshots are deltas against these states. */
function* repeatPlayers({ visible }: ThinCore): Iterable<Uint8Array> {
  for (const [handle, other] of visible.others) {
    if (handle < 0) continue;
    yield wire.envelope(Kind.Neighbours, wire.Neighbours.write({ peers: [other] }));
    if (!other.bytes) continue;
    // A header that reports nothing, and one record with all bytes.
    const header = new Uint8Array(SNAPSHOT_HEADER_BYTES);
    header.set([0x00, 0x80, 0, 0, 0xff, 0x7f], 4);
    const mask = new Uint8Array((other.bytes.length + 7) >> 3).fill(0xff);
    const payload = concat([header, Uint8Array.of(0, handle, handle >> 8), mask, other.bytes]);
    yield wire.envelope(Kind.Snapshot, payload, other.tick >>> 0);
  }
}

function lengthOf(message: Uint8Array): Uint8Array {
  const length = new Uint8Array(4);
  viewOf(length).setUint32(0, message.length, true);
  return length;
}
