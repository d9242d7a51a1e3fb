/**
 * Stores the whole game on this device, so that it starts without a network. It does nothing where that is impossible:
 * in some frames, without HTTPS, or if the engine's scripts come from another origin.
 * @param root The folder of egregore.js.
 */
export async function keepOffline(root: string | URL): Promise<void> {
  try {
    await navigator.serviceWorker.register(new URL('egregore-offline.js', root));
  } catch (error) {
    console.info('This game will need a network to start.', error);
  }
}
