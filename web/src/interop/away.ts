import { RefusalCode } from '../wire/egregore_generated';
import { EgregoreError, messageOf, sessionCode, type ErrorCode } from './errors';
import { Refused } from './session';

/** The server's reason for refusing or ending a session; `RefusalCode.None` if it did not answer. */
export interface Refusal {
  code: number;
  text: string;
  errorCode: ErrorCode;
}

/** Reads a refusal that came over the socket. */
export function readRefusal(code: number, reason: string, isInRoom = false): Refusal {
  const isRoomFull = isInRoom && code === RefusalCode.Overloaded;
  return { code, text: reason, errorCode: isRoomFull ? 'room-full' : sessionCode(code) };
}

/** Why there is no session, as a sentence without its full stop. */
export function awayText({ code, text, errorCode }: Refusal): string {
  if (code === RefusalCode.None) return 'Server unreachable';
  if (code === RefusalCode.Stopping) return 'The server was shut down';
  if (errorCode === 'rate-limited') return 'Too many requests came from your network';
  if (errorCode === 'room-full' || errorCode === 'server-full') {
    const full = `The ${errorCode === 'room-full' ? 'room' : 'server'} is full`;
    return /(room|server|world) is full|no free seat/.test(text) ? full : `${full} (${text})`;
  }
  return text.replace(/^(?!http)./, (first) => first.toUpperCase()).replace(/\.$/, '');
}

/** The title, text and button of the error screen for a refusal that is not retried. */
export function endText(
  { code, text }: Refusal,
  pendingActions: number,
): [title: string, text: string, button: string] {
  const lost =
    pendingActions === 0
      ? ''
      : pendingActions === 1
        ? ' One of your changes has not reached the server and is lost.'
        : ` ${pendingActions} of your changes have not reached the server and are lost.`;
  switch (code) {
    case RefusalCode.Replaced:
      return [
        'The game is open in another tab',
        `You have joined from that tab, so this one has stopped.${lost}`,
        'Play here',
      ];
    case RefusalCode.VersionMismatch:
      return ['There is a new version of the game', `Reload the page to continue.${lost}`, 'Reload'];
    case RefusalCode.RoomClosed:
      return ['The room is closed', `${text}${lost}`, 'Reload'];
    case RefusalCode.SignedOut:
      return ['You were signed out', `${text}${lost}`, 'Continue'];
    case RefusalCode.SignInRequired:
      return ['This game needs an account', `${text} Open /account in this tab.${lost}`, 'Try again'];
    case RefusalCode.Internal:
      return ['The game could not let you in', `Its code failed; the server's log has the error.${lost}`, 'Try again'];
    default:
      return ['The server refused to let you in', `${text}${lost}`, 'Try again'];
  }
}

/** The message of the error that ends a world. A reason from the game is shown without a prefix. */
export function endMessage(code: ErrorCode, title: string, text: string): string {
  const isReason = ['rejected', 'removed', 'room-closed', 'room-locked', 'room-not-found'].includes(code);
  return (isReason && text.trim()) || `${title}. ${text}`.trim();
}

/** Why the page could not start. */
export function startError(error: unknown): EgregoreError {
  if (error instanceof EgregoreError) return error;
  if (error instanceof Refused) return new EgregoreError(error.errorCode, `${awayText(error)}.`);
  return new EgregoreError('load-failed', `${messageOf(error)} Reload the page to try again.`);
}
