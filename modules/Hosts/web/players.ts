// Which of the browser's numbered players a tab is in a hosted room. See docs/internals/hosts.md.
import { tabValue } from '@web/src/interop/store';
import { lock } from './disk';
import { DEVICES_MAX } from './meeting';

/** The rooms and the saves on the device belong to this player. */
export const FIRST_PLAYER = 1;

/** In `sessionStorage`: the secret of this tab's last room among friends, and its player's number there. */
const CLAIM = 'egregore.hosted-player';

/** Takes the first player that no other tab is in that room, until `ended` aborts. A reload keeps its player. */
export async function claimPlayer(secret: string, ended: AbortSignal): Promise<number> {
  const [lastSecret, lastNumber] = (tabValue(CLAIM) ?? '').split(' ');
  const numbers = Array.from({ length: DEVICES_MAX }, (_, i) => FIRST_PLAYER + i);
  for (const number of lastSecret === secret ? [Number(lastNumber), ...numbers] : numbers) {
    const unlock = await lock(`egregore.hosts/${secret}/${number}`);
    if (!unlock) continue;
    ended.addEventListener('abort', unlock);
    tabValue(CLAIM, `${secret} ${number}`);
    return number;
  }
  // The meeting says that the room is full.
  return FIRST_PLAYER + DEVICES_MAX;
}
