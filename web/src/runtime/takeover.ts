import type { Identity } from '../client/core';
import { viewOf } from '../edge/bytes';
import type { ThinCore } from '../thin/core';
import { SNAPSHOT_HEADER_BYTES } from '../thin/visible';
import { Kind } from '../wire/egregore_generated';
import * as wire from '../wire/messages';

/** Rows in one delta, in bytes. The client core reads at most 64 KiB, and a row has at most 16. */
const DELTA_BYTES = 32 * 1024;
const ROW_OVERHEAD_BYTES = 32;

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
  areaX: 'length',
  areaY: 'length',
  areaZ: 'length',
  areaCells: 'int',
});

/** Whether the session is live, has a clock, and is not in the middle of a batch or of repeating its calls. */
export function canTakeOver({ welcome, clock, cache, calls, hasDropped }: ThinCore): boolean {
  const isRepeating = [...calls.pending.values()].some((call) => call.wasSent && !call.isInFlight && !call.result);
  return welcome !== null && clock.rttMs !== null && cache.isComplete && !hasDropped && !isRepeating;
}

/** The arguments of `ClientCore.TakeOver`. Call it right after a step, when all inputs have been sent. */
export function writeTakeover(thin: ThinCore, identity: Identity): [session: Uint8Array, known: Uint8Array] {
  const { clock, inputs } = thin;
  const [own, area, calls] = [thin.visible.own!, thin.area!, [...thin.calls.pending.values()]];
  // The server sends no state while a player rests, so an old state still holds.
  const oldest = inputs.tick - inputs.recent.length;
  const stateTick = Math.max(own.tick, oldest);
  const session = Takeover.write({
    welcome: thin.welcome!.bytes,
    offsetMs: BigInt(Math.round(clock.offsetMs)),
    rttMs: Math.round(clock.leastRttMs),
    calls,
    lastRequest: thin.calls.lastRequest,
    lastSent: calls.findLast(({ wasSent }) => wasSent)?.request,
    state: own.state,
    stateTick: BigInt(stateTick),
    inputs: concat(identity.isSpectator ? [] : inputs.recent.slice(stateTick - oldest)),
    areaX: area.x,
    areaY: area.y,
    areaZ: area.z,
    areaCells: area.cells,
  });
  const messages = [...repeatRows(thin, identity), ...repeatPlayers(thin)];
  for (const { result } of calls)
    if (result) messages.push(wire.envelope(Kind.CallResult, wire.CallResult.write(result)));
  if (thin.iceServers) messages.push(thin.iceServers);
  return [session, concat(messages.flatMap((message) => [lengthOf(message), message]))];
}

function* repeatRows({ cache }: ThinCore, { game }: Identity): Iterable<Uint8Array> {
  for (const [i, { name }] of game.tables.entries()) {
    const upserts: { bytes: Uint8Array }[] = [];
    const delta = (more: boolean) => {
      const tables = [{ name, upserts: upserts.splice(0), deletes: [], reset: false }];
      return wire.envelope(
        Kind.Delta,
        wire.Delta.write({ transaction: cache.transaction, tables, initial: i + 1, more }),
      );
    };
    let size = 0;
    for (const bytes of cache.tables[i]!.rows.values()) {
      upserts.push({ bytes });
      size += bytes.length + ROW_OVERHEAD_BYTES;
      if (size < DELTA_BYTES) continue;
      size = 0;
      yield delta(true);
    }
    yield delta(false);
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

function concat(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  parts.reduce((at, part) => (all.set(part, at), at + part.length), 0);
  return all;
}
