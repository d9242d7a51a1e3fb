// /modules/hosts/anonymous.js: meetings without a room, for the studio and for benchmarks.
import { meet, type BrowserMeeting, type Device } from './meeting';
import { newIdentity } from './signals';
import type { MeetingListener } from './types';

export { loadMqtt } from './relays';
export { newSecret, parseSecret } from './secret';

/** Meets with a new key. The page must be in the server's root folder. */
export async function meetAnonymously(
  secret: string,
  game: Device['game'],
  listener: MeetingListener,
): Promise<BrowserMeeting> {
  const address = (path: string) => new URL(`.${path}`, location.href).href;
  return meet(secret, { ...(await newIdentity()), game, address }, listener);
}
