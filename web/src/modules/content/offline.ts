/** Names of caches begin so. */
const PREFIX = 'studio/';
/** What a page is made of; answers to questions are not kept. */
const FILE = /\.(js|css|wasm|dll|dat|json|svg|webmanifest)$/;

/**
 * Keeps all files of this page, as it runs now, so that it opens without the server. They replace those of the visit
 * before at once, and never mix with them. Rejects where the browser has no room.
 */
export async function keepPage(): Promise<void> {
  // Missing on addresses that the browser does not trust, such as http in a network.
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
