import type { Alias } from '../client/core';
import type { GameDescription } from '../client/description';
import type { Transmit } from '../interop/carry';
import type { PlayerStore } from './store';

/** What .NET uses of the page's client. */
export interface Page extends PlayerStore {
  game: GameDescription;
  /** The address of `/_egregore/`, and the import of the SDK's loader in it. */
  folder: string;
  loader: Promise<unknown>;
  carry: Transmit;
  /** The key that the server knows. */
  playerKey(): Uint8Array;
  sign: Alias['sign'];
  /** The page may change these while .NET loads. `onProgress` gets the share that has loaded, below 1. */
  options: { hidesAddress?: boolean; onProgress?(share: number): void };
}
