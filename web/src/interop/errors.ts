import type { ErrorCode } from '../../npm/api';
import { RefusalCode } from '../wire/egregore_generated';

export type { ErrorCode };

/** What `join` and calls reject with: a sentence for the player, and a code for the page. */
export class EgregoreError extends Error {
  override readonly name = 'EgregoreError';
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

const CODES: Readonly<Record<number, ErrorCode>> = {
  [RefusalCode.None]: 'unreachable',
  [RefusalCode.Stopping]: 'unreachable',
  [RefusalCode.TooLarge]: 'too-large',
  [RefusalCode.RateLimited]: 'rate-limited',
  [RefusalCode.BadArguments]: 'bad-arguments',
  [RefusalCode.Rejected]: 'rejected',
  [RefusalCode.StorageUnavailable]: 'storage-unavailable',
  [RefusalCode.Overloaded]: 'server-full',
  [RefusalCode.UnknownReducer]: 'version-mismatch',
  [RefusalCode.VersionMismatch]: 'version-mismatch',
  [RefusalCode.Internal]: 'game-error',
  [RefusalCode.Replaced]: 'replaced',
  [RefusalCode.Removed]: 'removed',
  [RefusalCode.RoomLocked]: 'room-locked',
  [RefusalCode.RoomClosed]: 'room-closed',
  [RefusalCode.SignedOut]: 'signed-out',
  [RefusalCode.SignInRequired]: 'sign-in-required',
  [RefusalCode.RoomNotFound]: 'room-not-found',
};

/** The page's code for a `RefusalCode` that ends or prevents a session. */
export function sessionCode(code: number): ErrorCode {
  return CODES[code] ?? 'refused';
}

/** The page's code for the `RefusalCode` of a reducer call. */
export function callCode(code: number): ErrorCode {
  if (code === RefusalCode.Unauthenticated || code === RefusalCode.Replayed) return 'outcome-unknown';
  if (code === RefusalCode.ValueLost) return 'value-lost';
  return code === RefusalCode.Overloaded ? 'rate-limited' : sessionCode(code);
}

/** Whether `join` waits and tries again after this error, instead of rejecting. */
export const isTransient = (code: ErrorCode) => code === 'unreachable' || code === 'rate-limited';

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
