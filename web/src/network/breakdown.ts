import { camelCase, type GameDescription } from '../client/description';
import { concat, viewOf } from '../interop/bytes';
import { Kind } from '../wire/egregore_generated';
import * as wire from '../wire/messages';
import { DeltaMeter, type Layout } from './deltas';
import { PROBE_ID_MIN } from './probes';
import type { Share } from './share';
import { TickMeter } from './ticks';

/** A datagram from the server begins with its kind and its sequence. */
const DATAGRAM_HEAD_BYTES = 5;
/** A longer message is counted as a whole. */
const PARTS_BYTES_MAX = 16 << 20;
/** `SnapshotHeader.EarlyMs`: its offset, and its value if there is no report. */
const [EARLY_AT, NOT_TIMED] = [8, 0x7fff];

/** What a breakdown needs from the client, and what it notices besides sizes. */
export interface BreakdownHost {
  layouts(): Iterable<[number, Layout]>;
  avatarBytes(): number;
  /** The server has answered a probe. */
  onAnswer(id: number): void;
  /** The server reports that an input arrived this long before its tick. */
  onMargin(earlyMs: number): void;
}

/** The engine's messages. Those of other kinds belong to the session. */
const NAMES: Record<string, Kind[]> = {
  'Player positions': [Kind.Snapshot, Kind.OwnState, Kind.Neighbours, Kind.Camera],
  Corrections: [Kind.Motion],
  Inputs: [Kind.Inputs, Kind.RollbackInputs, Kind.Seat],
  Confirmations: [Kind.Confirmation],
  Keyframes: [Kind.Keyframe],
  Replays: [Kind.Replay],
  'Large calls': [Kind.Piece],
  'Call results': [Kind.CallResult],
  Acknowledgements: [Kind.DeltaAck, Kind.SnapshotAck],
  'Message headers': [Kind.Delta, Kind.Batch],
  'Clock sync': [Kind.Ping, Kind.Pong],
  'Link upkeep': [Kind.Signal, Kind.IceServers, Kind.Introductions, Kind.MeshReport],
  Chat: [Kind.Chat, Kind.Announcement],
};
const NAME_OF = new Map(Object.entries(NAMES).flatMap(([name, kinds]) => kinds.map((kind) => [kind, name])));

const PingOrPong = wire.message({ id: 'uint' });

const engine = (name: string, bytes: number): Share => ({ kind: 'engine', name, bytes, count: 1 });

/**
 * Divides the messages between a client and the server among their causes. The shares of a message add up to its
 * length, whatever it contains. Those of a long message come with its last part.
 */
export class Breakdown {
  readonly #host: BreakdownHost;
  readonly #deltas: DeltaMeter;
  readonly #ticks: TickMeter;
  /** The pieces of a long message, and the length of their envelopes. */
  #parts: Uint8Array[] = [];
  #partBytes = 0;

  constructor(game: GameDescription, host: BreakdownHost) {
    this.#host = host;
    this.#deltas = new DeltaMeter(game, () => host.layouts());
    this.#ticks = new TickMeter(game, () => host.avatarBytes());
  }

  /** Splits a message of the WebSocket, or a datagram to the server. */
  splitEnvelope(message: Uint8Array): Share[] {
    return orWhole(message.length, () => {
      const { header, payload, sender, hasTarget } = wire.Envelope.read(message);
      // Another player has written it, so it is not read any further.
      if ((sender || hasTarget) && header.kind !== Kind.Chat) return [engine('Relayed messages', message.length)];
      if (header.kind === Kind.Part) return this.#addPart(payload, message.length);
      const shares = this.#split(header.kind, payload, message.length);
      // The previous connection may have ended within a long message.
      if (header.kind === Kind.Welcome && this.#partBytes > 0) shares.push(engine('Other', this.#takeParts()[1]));
      return shares;
    });
  }

  /** Splits a datagram from the server. */
  splitDatagram(datagram: Uint8Array): Share[] {
    return orWhole(datagram.length, () => {
      const payload = datagram.subarray(DATAGRAM_HEAD_BYTES);
      if (datagram[0] !== Kind.Batch) return this.#split(datagram[0]!, payload, datagram.length, true);
      const firstBytes = viewOf(datagram).getUint32(1, true);
      const both = [payload.subarray(0, firstBytes), payload.subarray(firstBytes)];
      return [...both.flatMap((one) => this.splitDatagram(one)), engine('Message headers', DATAGRAM_HEAD_BYTES)];
    });
  }

  #addPart(payload: Uint8Array, length: number): Share[] {
    this.#partBytes += length;
    if (this.#partBytes <= PARTS_BYTES_MAX) this.#parts.push(payload.subarray(1));
    if (payload[0] === Kind.None) return [];
    const [whole, bytes] = this.#takeParts();
    return bytes > PARTS_BYTES_MAX
      ? [engine('Other', bytes)]
      : orWhole(bytes, () => this.#split(payload[0]!, whole, bytes));
  }

  #takeParts(): [payload: Uint8Array, bytes: number] {
    const bytes = this.#partBytes;
    this.#partBytes = 0;
    return [concat(this.#parts.splice(0)), bytes];
  }

  /** `bytes` is the length of the message with its envelope. */
  #split(kind: Kind, payload: Uint8Array, bytes: number, isDatagram = false): Share[] {
    if (kind === Kind.Event || kind === Kind.Module) {
      const name = camelCase(wire.ModuleMessage.read(payload).name);
      return [{ kind: kind === Kind.Event ? 'event' : 'module', name, bytes, count: 1 }];
    }
    if (kind === Kind.Call)
      return [{ kind: 'call', name: camelCase(wire.CallRequest.read(payload).reducer), bytes, count: 1 }];
    const id = kind === Kind.Ping || kind === Kind.Pong ? PingOrPong.read(payload).id : 0;
    if (id >= PROBE_ID_MIN) {
      if (kind === Kind.Pong) this.#host.onAnswer(id);
      return [{ kind: 'monitor', name: 'Probes', bytes, count: 1 }];
    }
    if (kind === Kind.Snapshot || kind === Kind.Confirmation) {
      const earlyMs = viewOf(payload).getInt16(EARLY_AT, true);
      if (earlyMs !== NOT_TIMED) this.#host.onMargin(earlyMs);
    }
    const shares = kind === Kind.Delta ? this.#deltas.split(payload, isDatagram) : this.#splitContents(kind, payload);
    const rest = shares.reduce((left, share) => left - share.bytes, bytes);
    shares.push(engine(NAME_OF.get(kind) ?? 'Session', rest));
    return shares;
  }

  #splitContents(kind: Kind, payload: Uint8Array): Share[] {
    if (kind === Kind.Confirmation) return this.#ticks.splitConfirmation(payload);
    if (kind === Kind.Keyframe) return this.#ticks.splitKeyframe(payload);
    const shares: Share[] = [];
    for (let at = 0; kind === Kind.Batch && at < payload.length;) {
      const length = viewOf(payload).getUint32(at, true);
      shares.push(...this.splitEnvelope(payload.subarray(at + 4, (at += 4 + length))));
    }
    return shares;
  }
}

/** A message that cannot be read still counts. */
function orWhole(bytes: number, split: () => Share[]): Share[] {
  try {
    return split();
  } catch {
    return [engine('Other', bytes)];
  }
}
