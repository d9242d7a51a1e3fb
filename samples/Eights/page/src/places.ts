import type { JoinOptions, World } from 'egregore';

/** The room that the player wants to be in; null is the lobby. */
export type Destination = Pick<JoinOptions, 'host' | 'invitation' | 'room' | 'create' | 'options' | 'spectate'> | null;

/** A table on this device. It is still there on the next visit, until the player leaves it. */
export const PRACTICE = { host: 'device', options: { bots: 2 } } as const;

/** The address that leads back to a table. Except for practice, it is also the invitation. */
export function addressOf({ host, room, isSpectator }: World): string {
  if (host) return host.invitation?.link ?? '?host=device';
  return `?room=${room}${isSpectator ? '&watch' : ''}`;
}
