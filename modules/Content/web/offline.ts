/** The prefix of the caches' names. */
const PREFIX = 'studio/';
/** The page's static files. API responses are not cached. */
const FILE = /\.(js|css|wasm|dll|dat|json|svg|webmanifest)$/;

/**
 * Caches all loaded files of this page, so that it opens without the server. They replace those of the previous visit
 * atomically. Rejects if the browser has no room.
 */
export async function cachePage(): Promise<void> {
  // It is missing outside secure contexts, such as HTTP in a local network.
  if (!navigator.serviceWorker) return;
  await navigator.serviceWorker.register('studio-worker.js', { scope: 'studio' });
  const loaded = performance
    .getEntriesByType('resource')
    .map(({ name }) => new URL(name))
    .filter(({ origin, pathname }) => origin === location.origin && FILE.test(pathname));
  const name = PREFIX + Date.now();
  const cache = await caches.open(name);
  try {
    await cache.addAll([...new Set(['studio', ...loaded.map(({ pathname }) => pathname)])]);
  } catch (error) {
    await caches.delete(name);
    throw error;
  }
  for (const before of await caches.keys())
    if (before.startsWith(PREFIX) && before !== name) await caches.delete(before);
}
