import type { Alias } from '@web/src/client/core';
import type { GameDescription } from '@web/src/client/description';
import type { Device } from '@web/src/interop/device';

export interface Page extends Pick<Device, 'address' | 'error'>, Omit<Alias, 'iceServers'> {
  game: GameDescription;
  /** The player whose rooms and saves this device has. Only a second tab in a room among friends is another. */
  owner: string;
  hidesAddress: boolean;
}

/** What this module knows of /egregore.js, with which it shares no state. main.ts fills it before any use. */
export const page = {} as Page;
