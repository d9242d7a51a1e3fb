import type * as api from './public/modules/npcs';

const RETRY_MS = 1_000;

/** The script `/modules/npcs.js`; npcs.d.ts documents it. */
export const hostNpcs: typeof api.hostNpcs = (world, help, count = 8) => {
  /** Null if it is unknown: the server may still have an earlier page's offer, or have dropped this one's. */
  let offered: number | null = null;
  let isCalling = false;

  const syncOffer = async (): Promise<void> => {
    if (world.status !== 'live') offered = null;
    const wanted = help.mayWork ? count : 0;
    if (world.status !== 'live' || isCalling || wanted === offered) return;
    [offered, isCalling] = [wanted, true];
    try {
      await world.hostNpcs(wanted);
    } catch (error) {
      const { code, message } = error as Error & { code?: string };
      // Asking again would not change the game's answer.
      if (code === 'rejected' || code === 'bad-arguments') return console.error(`hostNpcs: ${message}`);
      offered = null;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
    isCalling = false;
    await syncOffer();
  };

  const subscriptions = [help.onChange(syncOffer), world.onStatus(syncOffer)];
  void syncOffer();
  return () => {
    for (const unsubscribe of subscriptions) unsubscribe();
    count = 0;
    void syncOffer();
  };
};
