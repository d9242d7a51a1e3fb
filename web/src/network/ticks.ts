// Measures the parts of a rollback room's messages. TickRecorder.cs and PublicState.cs describe the format.
import { camelCase, type GameDescription } from '../client/description';
import { fromUtf8, toUtf8, viewOf } from '../interop/bytes';
import { Reader } from '../thin/delta';
import { SNAPSHOT_HEADER_BYTES } from '../thin/visible';
import { ModuleMessage } from '../wire/messages';
import type { Share } from './share';

/** `TickEntry` in C#. A patch has the other two values. */
const [CALL, EVENT] = [1, 3];
/** An entry's kind and length. */
const ENTRY_HEAD_BYTES = 5;
/** `EventAudience` in C#. */
const AUDIENCE_BYTES = 32;
/** In place of a row's length. */
const DELETED = 0xffff_ffff;

/** Each method throws if the message is malformed. */
export class TickMeter {
  /** The tables' names by their ids. */
  readonly #tables: Map<number, string>;
  readonly #inputBytes: number;
  readonly #avatarBytes: () => number;

  constructor(game: GameDescription, avatarBytes: () => number) {
    this.#tables = new Map(game.tables.map(({ name }) => [fnv(name), camelCase(name)]));
    [this.#inputBytes, this.#avatarBytes] = [game.motion.inputBytes, avatarBytes];
  }

  splitKeyframe(payload: Uint8Array): Share[] {
    const reader = new Reader(payload);
    reader.raw(8);
    reader.raw(reader.byte() * this.#inputBytes);
    return [...this.#splitPatch(reader)];
  }

  splitConfirmation(payload: Uint8Array): Share[] {
    const reader = new Reader(payload);
    // The number of ticks, and the checksum.
    reader.raw(SNAPSHOT_HEADER_BYTES + 5);
    const shares: Share[] = [];
    for (let slots = reader.byte(); slots > 0; slots--) {
      const [start, , count] = [reader.at, reader.byte(), reader.byte()];
      reader.raw(count * (1 + this.#inputBytes));
      shares.push({ kind: 'engine', name: 'Inputs', bytes: reader.at - start, count });
    }
    while (reader.at < payload.length) {
      reader.byte();
      for (const entries = new Reader(reader.raw(uint32(reader))); entries.at < entries.bytes.length;)
        for (const share of this.#splitEntry(entries.byte(), entries.raw(uint32(entries)))) shares.push(share);
    }
    return shares;
  }

  #splitEntry(kind: number, body: Uint8Array): Iterable<Share> {
    const [reader, bytes] = [new Reader(body), ENTRY_HEAD_BYTES + body.length];
    if (kind === EVENT) {
      const { name } = ModuleMessage.read(body.subarray(AUDIENCE_BYTES));
      return [{ kind: 'event', name: camelCase(name), bytes, count: 1 }];
    }
    if (kind !== CALL) return this.#splitPatch(reader);
    // The caller's slot, and its request.
    reader.raw(5);
    return [{ kind: 'call', name: camelCase(fromUtf8(reader.raw(uint16(reader)))), bytes, count: 1 }];
  }

  *#splitPatch(reader: Reader): Iterable<Share> {
    for (let avatars = reader.byte(); avatars > 0; avatars--) {
      const bytes = reader.byte() && reader.raw(this.#avatarBytes()).length;
      if (bytes) yield { kind: 'engine', name: 'Player positions', bytes, count: 1 };
    }
    while (reader.at < reader.bytes.length) {
      const [start, id, keyBytes, rowBytes] = [reader.at, uint32(reader), uint16(reader), uint32(reader)];
      reader.raw(keyBytes + (rowBytes === DELETED ? 0 : rowBytes));
      const name = this.#tables.get(id);
      yield { kind: name ? 'table' : 'engine', name: name ?? 'Internal tables', bytes: reader.at - start, count: 1 };
    }
  }
}

const uint16 = (reader: Reader) => viewOf(reader.raw(2)).getUint16(0, true);
const uint32 = (reader: Reader) => viewOf(reader.raw(4)).getUint32(0, true);

/** FNV-1a, as `TableDefinition.Fnv`. */
const fnv = (name: string) => toUtf8(name).reduce((hash, byte) => Math.imul(hash ^ byte, 16777619) >>> 0, 2166136261);
