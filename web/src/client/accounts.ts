import { cryptoUsePlayerKey } from '../edge/crypto';
import { device, type AccountSession, type Device } from '../edge/device';
import { EgregoreError } from '../edge/errors';
import { unreachable } from '../edge/session';
import type { GameDescription } from './description';

let session: Promise<AccountSession> | null = null;
let attempts = 0;

/** The accounts module's script, loaded once. `onPlayer` hears the player's id after each change of the account. */
export function accountSession(game: GameDescription, onPlayer: (id: string) => void): Promise<AccountSession> {
  if (!game.modules.includes('accounts'))
    throw new EgregoreError(
      'bad-arguments',
      "This game has no accounts: add new AccountsModule() to the game's Modules.",
    );
  // A browser remembers a failed import by its address.
  session ??= import(
    /* @vite-ignore */ device.address(`/modules/accounts.js${attempts++ ? `?attempt=${attempts}` : ''}`)
  ).then(
    (script: { connect(device: Device): AccountSession }) => {
      const connected = script.connect(device);
      connected.account.onChange(() => onPlayer(connected.account.id));
      return connected;
    },
    () => {
      session = null;
      throw unreachable();
    },
  );
  return session;
}

/** Finds out whom this device plays. While the server is away, a page that may begin `early` plays whom it did last. */
export async function logIn(
  session: Promise<AccountSession>,
  token: string | undefined,
  early: boolean,
): Promise<void> {
  const key = await session
    .then((connected) => connected.logIn(token))
    .catch((error: EgregoreError) => (early && !token && error.code === 'unreachable' ? null : Promise.reject(error)));
  await cryptoUsePlayerKey(key);
}
