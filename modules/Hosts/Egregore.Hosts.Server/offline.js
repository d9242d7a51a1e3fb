// The service worker of a game that players can host. It stores all FILES of one BUILD, and uses them only when the
// network fails, so a player who is online never gets an old version. HostFiles.cs puts those constants first.

/** A portal has many games on one origin. */
const PREFIX = `egregore ${registration.scope} `;
const CACHE = PREFIX + VERSION;
const DESCRIPTION = '_egregore/game.json';

/** After this long without an answer, the stored file is used. */
const WAIT_MS = 8_000;

/** After a page has come from the store, so do all files for this long: each would wait again otherwise. */
const OFFLINE_MS = 30_000;

const root = new URL(registration.scope);
const addressOf = (file) => new URL(file.split('/').map(encodeURIComponent).join('/'), root);
let offlineUntilMs = 0;

addEventListener('install', (event) => event.waitUntil(store().then(() => skipWaiting())));
addEventListener('activate', (event) => event.waitUntil(removeOlder().then(() => clients.claim())));
addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method !== 'GET' || !url.startsWith(root.href)) return;
  const path = new URL(url).pathname.replace(/\/$/, '/index.html');
  const file = decodeURIComponent(path.slice(root.pathname.length));
  if (FILES.includes(file)) event.respondWith(answer(event.request, file));
});

/** If it fails, the browser keeps the previous version, and tries again at the next visit. */
async function store() {
  const cache = await caches.open(CACHE);
  try {
    for (const file of FILES.filter((file) => file !== DESCRIPTION)) {
      const { body, headers } = await download(file);
      // A copy, since a page cannot be opened from a response that was redirected.
      await cache.put(addressOf(file), new Response(body, { headers }));
    }
    const game = await (await download(DESCRIPTION)).json();
    if (game.hash !== BUILD) throw new Error('The game was updated while it was being stored.');
    // A server's content security policy allows no relay.
    if (game.hosts.server) Object.assign(game.hosts, { server: false, relays: [] });
    delete game.cdn;
    await cache.put(addressOf(DESCRIPTION), new Response(JSON.stringify(game)));
  } catch (error) {
    await caches.delete(CACHE);
    throw error;
  }
}

async function download(file) {
  const response = await fetch(addressOf(file), { cache: 'no-cache' });
  if (!response.ok) throw new Error(`The game cannot be stored: ${response.url} has the status ${response.status}.`);
  return response;
}

async function removeOlder() {
  for (const name of await caches.keys()) if (name.startsWith(PREFIX) && name !== CACHE) await caches.delete(name);
}

async function answer(request, file) {
  const stored = await caches.match(addressOf(file), { cacheName: CACHE, ignoreVary: true });
  if (!stored) return fetch(request);
  const isPage = request.mode === 'navigate';
  if (!isPage && Date.now() < offlineUntilMs) return stored;
  const late = new Promise((resolve) => setTimeout(resolve, WAIT_MS));
  const response = await Promise.race([fetch(request), late]).catch(() => undefined);
  const isOnline = response !== undefined && response.status < 500;
  if (isPage) offlineUntilMs = isOnline ? 0 : Date.now() + OFFLINE_MS;
  return isOnline ? response : stored;
}
