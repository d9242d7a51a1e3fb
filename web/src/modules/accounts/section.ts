import { describe } from '../../client/login';
import { device } from '../../edge/device';

/** Another module's part of `/account`. */
export interface AccountSection {
  element: HTMLElement;
  /** Reads the data of the current player. */
  refresh(): Promise<void>;
  /** More properties for the download of the player's data. */
  export(): Promise<object>;
  deletionWarning(): string;
}

/** The wallet, if the game has payments. */
export async function loadWallet(run: (action: () => Promise<unknown>) => unknown): Promise<AccountSection | null> {
  if (!(await describe()).modules.includes('payments')) return null;
  const script = device.address('/modules/wallet.js');
  return ((await import(/* @vite-ignore */ script)) as typeof import('../payments/wallet')).createSection(device, run);
}
