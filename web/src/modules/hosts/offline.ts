/**
 * Stores the whole game on this device, so that it starts without a network. It does nothing where that is impossible:
 * in some frames, without HTTPS, or if the engine's scripts come from another origin.
 * @param root The folder of egregore.js.
 */
export async function keepOffline(root: string | URL): Promise<void> {
  try {
    const script = new URL('egregore-offline.js', root).href;
    const found = await navigator.serviceWorker.getRegistration(root);
    const worker = found?.scope === String(root) && (found.installing ?? found.waiting ?? found.active);
    // A game's own service worker stays.
    if (!worker || worker.scriptURL === script) await navigator.serviceWorker.register(script);
  } catch (error) {
    console.info('This game will need a network to start.', error);
  }
}
