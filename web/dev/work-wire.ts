import { copyBytes, ReceivedBuffer, writeBuffer, writeBytes } from '../src/wire/buffer';
import * as wire from '../src/wire/egregore_generated';
import type {
  HelperHello,
  HelperWelcome,
  KernelStanding,
  Ping,
  Pong,
  Refusal,
  WorkAssign,
  WorkCancel,
  WorkFailure,
  WorkPark,
  WorkReceipt,
  WorkResult,
  WorkStanding,
} from '../src/modules/helpers/wire';

/** The server's side of the helper protocol, for tests. */
export function readPing(payload: Uint8Array): Ping {
  const from = wire.Ping.getRootAsPing(new ReceivedBuffer(payload));
  return { id: from.id(), sent: from.sent() };
}

export function readHelperHello(payload: Uint8Array): HelperHello {
  const from = wire.HelperHello.getRootAsHelperHello(new ReceivedBuffer(payload));
  return { ticket: from.ticket() ?? '', protocol: from.protocol(), name: from.name() ?? '', slots: from.slots() };
}

export function readWorkPark(payload: Uint8Array): WorkPark {
  const from = wire.WorkPark.getRootAsWorkPark(new ReceivedBuffer(payload));
  return {
    slots: from.slots(),
    held: copyBytes(from.heldArray()),
    paused: from.paused(),
    tried: copyBytes(from.triedArray()),
  };
}

export function readWorkResult(payload: Uint8Array): WorkResult {
  const from = wire.WorkResult.getRootAsWorkResult(new ReceivedBuffer(payload));
  return {
    lease: from.lease(),
    output: copyBytes(from.outputArray()),
    hash: copyBytes(from.hashArray()),
    fuel: from.fuel(),
    runUs: from.runUs(),
    park: from.park(),
  };
}

export function readWorkFailure(payload: Uint8Array): WorkFailure {
  const from = wire.WorkFailure.getRootAsWorkFailure(new ReceivedBuffer(payload));
  return { lease: from.lease(), code: from.code(), text: from.text() ?? '', fuel: from.fuel(), park: from.park() };
}

export const writeRefusal = ({ code = wire.RefusalCode.None, text }: Partial<Refusal>) =>
  writeBuffer((to) => {
    const said = to.createString(text);
    wire.Refusal.startRefusal(to);
    wire.Refusal.addCode(to, code);
    wire.Refusal.addText(to, said);
    return wire.Refusal.endRefusal(to);
  });

export const writePong = ({ id = 0, sent = 0n, received = 0n }: Partial<Pong>) =>
  writeBuffer((to) => wire.Pong.createPong(to, id, sent, received, 0));

export const writeHelperWelcome = ({ peer, creditsMax = 0, publicKey, kernels }: Partial<HelperWelcome>) =>
  writeBuffer((to) => {
    const [key, names] = [writeBytes(to, publicKey), writeBytes(to, kernels)];
    wire.HelperWelcome.startHelperWelcome(to);
    if (peer) {
      const [high, low] = [BigInt(`0x${peer.slice(0, 16)}`), BigInt(`0x${peer.slice(16)}`)];
      wire.HelperWelcome.addPeer(to, wire.PeerId.createPeerId(to, high, low));
    }
    wire.HelperWelcome.addCreditsMax(to, creditsMax);
    wire.HelperWelcome.addPublicKey(to, key);
    wire.HelperWelcome.addKernels(to, names);
    return wire.HelperWelcome.endHelperWelcome(to);
  });

export const writeWorkAssign = (assign: Partial<WorkAssign>) =>
  writeBuffer((to) =>
    wire.WorkAssign.createWorkAssign(
      to,
      assign.lease ?? 0n,
      writeBytes(to, assign.kernel),
      writeBytes(to, assign.shared),
      writeBytes(to, assign.sharedBytes),
      writeBytes(to, assign.input),
      assign.runMs ?? 0,
      assign.fuel ?? 0n,
      assign.outputMax ?? 0,
    ),
  );

export const writeWorkCancel = ({ lease = 0n }: Partial<WorkCancel>) =>
  writeBuffer((to) => wire.WorkCancel.createWorkCancel(to, lease));

export const writeWorkReceipt = (receipt: Partial<WorkReceipt>) =>
  writeBuffer((to) =>
    wire.WorkReceipt.createWorkReceipt(
      to,
      receipt.lease ?? 0n,
      writeBytes(to, receipt.kernel),
      receipt.verdict ?? wire.WorkVerdict.None,
      receipt.fuel ?? 0n,
      receipt.credits ?? 0n,
      receipt.time ?? 0n,
      to.createString(receipt.text),
      writeBytes(to, receipt.signature),
    ),
  );

export const writeWorkStanding = ({ balance = 0n, bannedMs = 0, reason, kernels = [] }: Partial<WorkStanding>) =>
  writeBuffer((to) =>
    wire.WorkStanding.createWorkStanding(
      to,
      balance,
      bannedMs,
      to.createString(reason),
      wire.WorkStanding.createKernelsVector(
        to,
        kernels.map((kernel: KernelStanding) =>
          wire.KernelStanding.createKernelStanding(
            to,
            writeBytes(to, kernel.kernel),
            to.createString(kernel.name),
            kernel.trust,
            kernel.accepted,
            kernel.late,
            kernel.wrong,
            kernel.sampled,
          ),
        ),
      ),
    ),
  );
