import { copyBytes, ReceivedBuffer, WireError, writeBuffer, writeBytes } from '../../wire/buffer';
import * as wire from '../../wire/egregore_generated';
import { Kind, WorkFault, WorkVerdict } from '../../wire/egregore_generated';

/** The helper's messages in `src/Protocol/egregore.fbs`, as plain objects. Readers throw a {@link WireError}. */
export { Kind, WorkFault as Fault };

export type Verdict = Lowercase<keyof typeof WorkVerdict>;
export const verdictName = (verdict: WorkVerdict) => (WorkVerdict[verdict] ?? 'None').toLowerCase() as Verdict;

/** Kernels that one standing names. */
const STANDINGS_MAX = 64;
/** Envelopes that one batch may hold. */
const BATCH_MAX = 4096;

type Bytes = Uint8Array<ArrayBuffer>;

export interface Ping {
  id: number;
  sent: bigint;
}

export interface HelperHello {
  ticket: string;
  protocol: number;
  name: string;
  slots: number;
}

export interface WorkPark {
  slots: number;
  held: Bytes;
  paused: boolean;
  tried: Bytes;
}

export interface WorkResult {
  lease: bigint;
  output: Bytes;
  hash: Bytes;
  fuel: bigint;
  runUs: number;
  park: number;
}

export interface WorkFailure {
  lease: bigint;
  code: WorkFault;
  text: string;
  fuel: bigint;
  park: number;
}

export type Refusal = ReturnType<typeof readRefusal>;
export type Pong = ReturnType<typeof readPong>;
export type HelperWelcome = ReturnType<typeof readHelperWelcome>;
export type WorkAssign = ReturnType<typeof readWorkAssign>;
export type WorkCancel = ReturnType<typeof readWorkCancel>;
export type WorkReceipt = ReturnType<typeof readWorkReceipt>;
export type WorkStanding = ReturnType<typeof readWorkStanding>;
export type KernelStanding = WorkStanding['kernels'][number];

export const writePing = ({ id, sent }: Ping) => writeBuffer((to) => wire.Ping.createPing(to, id, sent, 0, 0));

export const writeHelperHello = ({ ticket, protocol, name, slots }: HelperHello) =>
  writeBuffer((to) =>
    wire.HelperHello.createHelperHello(
      to,
      to.createString(ticket),
      protocol,
      to.createString(name),
      wire.HelperTier.Peer,
      0,
      slots,
    ),
  );

export const writeWorkPark = ({ slots = 0, held, paused = false, tried }: Partial<WorkPark>) =>
  writeBuffer((to) => wire.WorkPark.createWorkPark(to, slots, writeBytes(to, held), paused, writeBytes(to, tried)));

export const writeWorkResult = ({ lease, output, hash, fuel, runUs, park }: WorkResult) =>
  writeBuffer(
    (to) =>
      wire.WorkResult.createWorkResult(to, lease, writeBytes(to, output), writeBytes(to, hash), fuel, runUs, park),
    output.byteLength + 256,
  );

export const writeWorkFailure = ({ lease, code, text, fuel, park }: WorkFailure) =>
  writeBuffer((to) => wire.WorkFailure.createWorkFailure(to, lease, code, to.createString(text), fuel, park));

export function readRefusal(payload: Uint8Array) {
  const from = wire.Refusal.getRootAsRefusal(new ReceivedBuffer(payload));
  return { code: from.code(), text: from.text() ?? '' };
}

export function readPong(payload: Uint8Array) {
  const from = wire.Pong.getRootAsPong(new ReceivedBuffer(payload));
  return { id: from.id(), sent: from.sent(), received: from.received() };
}

export function readHelperWelcome(payload: Uint8Array) {
  const from = wire.HelperWelcome.getRootAsHelperWelcome(new ReceivedBuffer(payload));
  const peer = from.peer();
  return {
    /** 32 hexadecimal digits. */
    peer: peer ? hex64(peer.high()) + hex64(peer.low()) : '',
    creditsMax: from.creditsMax(),
    publicKey: copyBytes(from.publicKeyArray()),
    kernels: copyBytes(from.kernelsArray()),
  };
}

export function readWorkAssign(payload: Uint8Array) {
  const from = wire.WorkAssign.getRootAsWorkAssign(new ReceivedBuffer(payload));
  return {
    lease: from.lease(),
    kernel: copyBytes(from.kernelArray()),
    shared: copyBytes(from.sharedArray()),
    sharedBytes: copyBytes(from.sharedBytesArray()),
    input: copyBytes(from.inputArray()),
    runMs: from.runMs(),
    fuel: from.fuel(),
    outputMax: from.outputMax(),
  };
}

export function readWorkCancel(payload: Uint8Array) {
  return { lease: wire.WorkCancel.getRootAsWorkCancel(new ReceivedBuffer(payload)).lease() };
}

export function readWorkReceipt(payload: Uint8Array) {
  const from = wire.WorkReceipt.getRootAsWorkReceipt(new ReceivedBuffer(payload));
  return {
    lease: from.lease(),
    kernel: copyBytes(from.kernelArray()),
    verdict: from.verdict(),
    fuel: from.fuel(),
    credits: from.credits(),
    time: from.time(),
    text: from.text() ?? '',
    signature: copyBytes(from.signatureArray()),
  };
}

export function readWorkStanding(payload: Uint8Array) {
  const from = wire.WorkStanding.getRootAsWorkStanding(new ReceivedBuffer(payload));
  const length = from.kernelsLength();
  if (length > STANDINGS_MAX) throw new WireError(`${length} kernels, at most ${STANDINGS_MAX} are allowed`);
  return {
    balance: from.balance(),
    bannedMs: from.bannedMs(),
    reason: from.reason() ?? '',
    kernels: Array.from({ length }, (_, i) => {
      const kernel = from.kernels(i)!;
      return {
        kernel: copyBytes(kernel.kernelArray()),
        name: kernel.name() ?? '',
        trust: kernel.trust(),
        accepted: kernel.accepted(),
        late: kernel.late(),
        wrong: kernel.wrong(),
        sampled: kernel.sampled(),
      };
    }),
  };
}

export interface Envelope {
  kind: Kind;
  sequence: number;
  payload: Bytes;
}

export const writeEnvelope = (kind: Kind, sequence: number, payload: Uint8Array) =>
  writeBuffer((to) => {
    const bytes = writeBytes(to, payload);
    wire.Envelope.startEnvelope(to);
    wire.Envelope.addHeader(to, wire.Header.createHeader(to, sequence, kind, 0, 0));
    wire.Envelope.addPayload(to, bytes);
    return wire.Envelope.endEnvelope(to);
  }, payload.byteLength + 64);

/** The envelopes of a message: one, or those of a batch. */
export function readMessage(bytes: Uint8Array): Envelope[] {
  const envelope = readEnvelope(bytes);
  if (envelope.kind !== Kind.Batch) return [envelope];
  const batch = envelope.payload;
  const view = new DataView(batch.buffer);
  const envelopes: Envelope[] = [];
  for (let at = 0; at < batch.byteLength;) {
    const length = at + 4 <= batch.byteLength ? view.getUint32(at, true) : 0;
    if (length === 0 || at + 4 + length > batch.byteLength) throw new WireError('an envelope exceeds its batch');
    const inner = readEnvelope(batch.subarray(at + 4, at + 4 + length));
    if (inner.kind === Kind.Batch || envelopes.length >= BATCH_MAX)
      throw new WireError('a batch is nested or has too many envelopes');
    envelopes.push(inner);
    at += 4 + length;
  }
  return envelopes;
}

function readEnvelope(bytes: Uint8Array): Envelope {
  const from = wire.Envelope.getRootAsEnvelope(new ReceivedBuffer(bytes));
  const header = from.header();
  if (!header) throw new WireError('the envelope has no header');
  return { kind: header.kind(), sequence: header.sequence(), payload: copyBytes(from.payloadArray()) };
}

const hex64 = (value: bigint) => value.toString(16).padStart(16, '0');
