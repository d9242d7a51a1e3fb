// The helper's messages and their envelopes. Readers throw a `RangeError` for malformed bytes.
import { Kind, WorkVerdict } from '@web/src/wire/egregore_generated';
import { envelope, Envelope as WireEnvelope } from '@web/src/wire/envelope';

export {
  HelperHello,
  HelperWelcome,
  KernelStanding,
  Kind,
  Ping,
  Pong,
  Refusal,
  WorkAssign,
  WorkCancel,
  WorkFailure,
  WorkFault as Fault,
  WorkPark,
  WorkReceipt,
  WorkResult,
  WorkStanding,
} from '@web/src/wire/egregore_generated';

export type Verdict = Lowercase<keyof typeof WorkVerdict>;
export const verdictName = (verdict: WorkVerdict) => (WorkVerdict[verdict] ?? 'None').toLowerCase() as Verdict;

/** Envelopes that one batch may hold. */
const BATCH_MAX = 4096;

export interface Envelope {
  kind: Kind;
  sequence: number;
  payload: Uint8Array<ArrayBuffer>;
}

export const writeEnvelope = (kind: Kind, sequence: number, payload: Uint8Array) => envelope(kind, payload, sequence);

/** The envelopes of a message: one, or those of a batch. */
export function readMessage(bytes: Uint8Array): Envelope[] {
  const envelope = readEnvelope(bytes);
  if (envelope.kind !== Kind.Batch) return [envelope];
  const batch = envelope.payload;
  const view = new DataView(batch.buffer);
  const envelopes: Envelope[] = [];
  for (let at = 0; at < batch.byteLength;) {
    const length = view.getUint32(at, true);
    if (at + 4 + length > batch.byteLength) throw new RangeError('an envelope exceeds its batch');
    const inner = readEnvelope(batch.subarray(at + 4, at + 4 + length));
    if (inner.kind === Kind.Batch || envelopes.length >= BATCH_MAX)
      throw new RangeError('a batch is nested or has too many envelopes');
    envelopes.push(inner);
    at += 4 + length;
  }
  return envelopes;
}

function readEnvelope(bytes: Uint8Array): Envelope {
  const { header, payload } = WireEnvelope.read(bytes);
  if (header.kind === Kind.None) throw new RangeError('the envelope has no header');
  return { kind: header.kind, sequence: header.sequence, payload };
}
