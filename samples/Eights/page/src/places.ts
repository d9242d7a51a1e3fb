import type { World } from 'egregore';

/** A table on this device. It is still there on the next visit, until the player leaves it. */
export const PRACTICE = { host: 'device', options: { bots: 2 } } as const;

/** The address that leads back to a table. Except for practice, it is also the invitation. */
export function addressOf({ host, room, isSpectator }: World): string {
  if (host) return host.invitation?.link ?? '?host=device';
  return `?room=${room}${isSpectator ? '&watch' : ''}`;
}
