// The page's side of the service worker, modules/Hosts/Egregore.Hosts.Server/offline.js, which explains these entries.
const SCRIPT = 'egregore-offline.js';
const DESCRIPTION = '_egregore/game.json';
const OUTDATED = '_egregore/outdated';
const HELD = '_egregore/held';

/**
 * Stores the whole game on this device, so that it starts without a network. It does nothing where that is impossible:
 * in some frames, without HTTPS, or if the engine's scripts come from another origin.
 * @param root The folder of egregore.js.
 */
export async function keepOffline(root: string | URL): Promise<void> {
  try {
    const script = new URL(SCRIPT, root).href;
    const found = await navigator.serviceWorker.getRegistration(root);
    const worker = found?.scope === String(root) && (found.installing ?? found.waiting ?? found.active);
    // A game's own service worker stays.
    if (!worker || worker.scriptURL === script) await navigator.serviceWorker.register(script);
  } catch (error) {
    console.info('This game will need a network to start.', error);
  }
}

/** Whether the device has stored no release but that one. If it has, this first tries to replace it. */
export async function isOnlyRelease(root: string, build: string): Promise<boolean> {
  const registration = await findRegistration(root);
  if (!registration || (await hasOnly(root, build))) return true;
  await registration.update().catch(console.warn);
  const worker = (registration.installing ?? registration.waiting ?? registration.active)!;
  while (worker.state !== 'activated' && worker.state !== 'redundant')
    await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
  return hasOnly(root, build);
}

/** If the network has a release that could not be stored, the next page starts with the stored one. */
export async function holdStoredRelease(root: string): Promise<void> {
  for (const cache of await openCaches(root)) {
    // A full disk may refuse even that.
    if (await cache.match(root + OUTDATED)) await cache.put(root + HELD, new Response()).catch(console.warn);
  }
}

async function findRegistration(root: string): Promise<ServiceWorkerRegistration | undefined> {
  try {
    const found = await navigator.serviceWorker.getRegistration(root);
    return found?.active?.scriptURL === root + SCRIPT ? found : undefined;
  } catch {
    // This page cannot have a service worker.
    return undefined;
  }
}

async function hasOnly(root: string, build: string): Promise<boolean> {
  for (const cache of await openCaches(root)) {
    // The description is stored last, so a cache without one is no release yet.
    const game = (await (await cache.match(root + DESCRIPTION))?.json()) as { hash: string } | undefined;
    if (game && (game.hash !== build || (await cache.match(root + OUTDATED)))) return false;
  }
  return true;
}

async function openCaches(root: string): Promise<Cache[]> {
  const names = (await caches.keys()).filter((name) => name.startsWith(`egregore ${root} `));
  return Promise.all(names.map((name) => caches.open(name)));
}
