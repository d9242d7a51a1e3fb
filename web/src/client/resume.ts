// A page reloads when its world runs another version of the game. This file carries the player across that reload.
import type { JoinOptions } from './options';
import { sessionAddress } from '../interop/session';
import { tabValue } from '../interop/store';

/** In `sessionStorage`. `npm/index.js` reads it too. */
const RESUMED = 'egregore.resumed';

type Resumed = Pick<JoinOptions, 'name' | 'host' | 'room' | 'spectate' | 'hideAddress' | 'options'>;

/**
 * If this page has just reloaded itself for a new version: the options with which to join the same world again, under
 * the same name. Otherwise null. It is reset by the end of the next `join`.
 */
export function resumed(): Resumed | null {
  return JSON.parse(tabValue(RESUMED) || 'null') as Resumed | null;
}

/** Sets what {@link resumed} returns. */
export function setResumed(join: Resumed | null): void {
  tabValue(
    RESUMED,
    JSON.stringify(join, (_, value: unknown) => (typeof value === 'bigint' ? Number(value) : value)),
  );
}

/** From now on, the server sends this browser the files of that version, for as long as it runs anywhere. */
export function pinBuild(hash: string): void {
  const { origin, pathname } = new URL(sessionAddress('/', ''));
  if (origin !== location.origin) return;
  // Only a partitioned cookie works in another site's frame.
  const scope = window === parent ? 'samesite=lax' : 'samesite=none; secure; partitioned';
  try {
    document.cookie = `egregore-build=${hash}; path=${pathname}; ${scope}`;
  } catch {
    // A sandboxed frame has no cookies.
  }
}
