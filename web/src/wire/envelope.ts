// The envelope of docs/reference/wire.md, as EnvelopeCodec.cs has it. Pages send none of its optional fields.
import { peer } from '../client/values';
import { viewOf } from '../interop/bytes';
import type { Kind } from './egregore_generated';

const HEADER_BYTES = 8;
/** The sizes of the sender, the target, the time and the signature, by their bits in the header's flags. */
const FIELD_BYTES = [16, 16, 8, 64];

export const Envelope = {
  /** Throws a `RangeError` for malformed bytes. The payload is a copy, and the sender is empty if there is none. */
  read(bytes: Uint8Array) {
    const view = viewOf(bytes);
    const flags = view.getUint16(6, true);
    const payloadAt = FIELD_BYTES.reduce((at, size, bit) => at + ((flags >> bit) & 1) * size, HEADER_BYTES);
    if (flags >> FIELD_BYTES.length || payloadAt > bytes.length) throw new RangeError('An envelope is malformed.');
    return {
      header: { sequence: view.getUint32(0, true), kind: bytes[4] as Kind },
      sender: ((flags & 1 && peer.read(view, HEADER_BYTES)) || '') as string,
      hasTarget: (flags & 2) !== 0,
      payload: new Uint8Array(bytes.subarray(payloadAt)),
    };
  },
};

export function envelope(kind: Kind, payload: Uint8Array, sequence = 0): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(HEADER_BYTES + payload.length);
  viewOf(bytes).setUint32(0, sequence, true);
  bytes[4] = kind;
  bytes.set(payload, HEADER_BYTES);
  return bytes;
}
