import { cryptoVerify } from '@web/src/interop/crypto';
import type { HelperWelcome, WorkReceipt } from './wire';

const DOMAIN = 'egregore-receipt-1';
const SIZE = 99;

/**
 * The bytes that the server signs, as `Egregore.Kernels.Work.ReceiptBytes` writes them. Only the owner is big-endian:
 * `"egregore-receipt-1" | owner 16 | lease u64 | kernel 32 | verdict u8 | fuel u64 | credits i64 | time u64`.
 */
export function receiptBytes(receipt: WorkReceipt, owner: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(SIZE);
  const view = new DataView(bytes.buffer);
  new TextEncoder().encodeInto(DOMAIN, bytes);
  for (let i = 0; i < 16; i++) bytes[18 + i] = parseInt(owner.slice(2 * i, 2 * i + 2), 16);
  view.setBigUint64(34, receipt.lease, true);
  bytes.set(receipt.kernel.subarray(0, 32), 42);
  view.setUint8(74, receipt.verdict);
  view.setBigUint64(75, receipt.fuel, true);
  view.setBigInt64(83, receipt.credits, true);
  view.setBigUint64(91, receipt.time, true);
  return bytes;
}

/** Whether the key in the welcome has signed this receipt for this helper; null if it is unsigned. */
export async function verifyReceipt(receipt: WorkReceipt, welcome: HelperWelcome): Promise<boolean | null> {
  if (receipt.signature.byteLength === 0) return null;
  return (
    receipt.kernel.byteLength === 32 &&
    cryptoVerify(welcome.publicKey, receipt.signature, receiptBytes(receipt, welcome.peer ?? ''))
  );
}
