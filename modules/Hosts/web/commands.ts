// The messages between the page (server.ts) and its worker. Each `postMessage` carries an array of them.
import type { ErrorCode } from '@web/npm/api';
import type { GameDescription } from '@web/src/client/description';
import type { Commit, ServerEvents, ServerSetup } from './types';

export type ServerCommand =
  | { type: 'start'; setup: Omit<ServerSetup, keyof ServerEvents> }
  | { type: 'connect'; pipe: number; player: string }
  | { type: 'send'; pipe: number; bytes: Uint8Array; isDatagram: boolean }
  | { type: 'close'; pipe: number }
  | { type: 'stored'; number: number }
  | { type: 'pause'; isPaused: boolean; pausedMs: number }
  /** Asks for `drained`. */
  | { type: 'drain'; player: string }
  | { type: 'stop' };

export type ServerReport =
  | { type: 'started' }
  | { type: 'message'; pipe: number; bytes: Uint8Array; isDatagram: boolean }
  | { type: 'closed'; pipe: number }
  | { type: 'commit'; commit: Commit }
  | { type: 'players'; players: string[] }
  | { type: 'drained'; player: string }
  | { type: 'failed'; code: ErrorCode; text: string };

/** `root` is the address of the folder with egregore.js, without a final slash. */
export type Command =
  { type: 'boot'; game: GameDescription; root: string } | { type: 'warm' } | (ServerCommand & { server: number });

export type Report =
  { type: 'booted' } | { type: 'warmed' } | { type: 'crashed'; text: string } | (ServerReport & { server: number });

/** Returns a function that collects messages, and posts them together when the current code has run. */
export function batching<Message>(post: (messages: Message[]) => void): (message: Message) => void {
  const messages: Message[] = [];
  return (message) => {
    if (messages.push(message) === 1) queueMicrotask(() => post(messages.splice(0)));
  };
}
