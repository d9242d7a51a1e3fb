import type { GameDescription } from '../../client/description';
import type { Device } from '../../edge/device';

export interface Page extends Pick<Device, 'address' | 'error' | 'sign'> {
  game: GameDescription;
  /** The player's id, and the key of which it is the hash. */
  self: string;
  publicKey: Uint8Array;
  hidesAddress: boolean;
}

/** What this module knows of /egregore.js, with which it shares no state. main.ts fills it before any use. */
export const page = {} as Page;
