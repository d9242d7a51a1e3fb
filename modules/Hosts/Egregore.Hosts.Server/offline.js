// The service worker of a game that players can host. It stores all FILES of one BUILD. HostFiles.cs puts those
// constants first.
//
// Pages get one release at a time. While the network has another build, every file comes from there. Otherwise the code
// comes from the store, so that an update cannot reach a page halfway. modules/Hosts/web/offline.ts lets only the
// stored release change the device's saves.

/** A portal has many games on one origin. */
const PREFIX = `egregore ${registration.scope} `;
const CACHE = PREFIX + VERSION;
const DESCRIPTION = '_egregore/game.json';

/** The cache has this entry while the network has another build. It outlasts this worker, which stops when idle. */
const OUTDATED = '_egregore/outdated';

/** A page adds this entry to have the next one start from the store, even if that is outdated. */
const HELD = '_egregore/held';

/** The files whose contents make up a build. Pictures and sounds can change within one. */
const CODE = /^_egregore\/|\.(html|m?js|css|json)$/;

/** After this long without an answer, the stored file is used. */
const WAIT_MS = 8_000;

/** After a page has come from the store, so do all files for this long: each would wait again otherwise. */
const OFFLINE_MS = 30_000;

const root = new URL(registration.scope);
const addressOf = (file) => new URL(file.split('/').map(encodeURIComponent).join('/'), root);
let offlineUntilMs = 0;
/** For a disk that is too full for that entry. */
let isOutdated = false;

addEventListener('install', (event) => event.waitUntil(store().then(() => skipWaiting())));
addEventListener('activate', (event) => event.waitUntil(removeOlder().then(() => clients.claim())));
addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method !== 'GET' || !url.startsWith(root.href)) return;
  const path = new URL(url).pathname.replace(/\/$/, '/index.html');
  const file = decodeURIComponent(path.slice(root.pathname.length));
  if (FILES.includes(file)) event.respondWith(answer(event.request, file).then(uncached));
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
  const response = await fetchFresh(addressOf(file));
  if (!response.ok) throw new Error(`The game cannot be stored: ${response.url} has the status ${response.status}.`);
  return response;
}

async function removeOlder() {
  for (const name of await caches.keys()) if (name.startsWith(PREFIX) && name !== CACHE) await caches.delete(name);
}

async function answer(request, file) {
  const cache = await caches.open(CACHE);
  const isPage = request.mode === 'navigate';
  if (isPage) await chooseRelease(cache);
  const stored = await cache.match(addressOf(file), { ignoreVary: true });
  if (!stored || isOutdated || (await cache.match(addressOf(OUTDATED)))) return fetchFresh(request);
  if (Date.now() < offlineUntilMs) return stored;
  if (file !== DESCRIPTION) return CODE.test(file) && !isPage ? stored : ((await tryFetch(request)) ?? stored);
  const description = await tryFetch(request);
  if (await isOtherBuild(description)) await setOutdated(cache, true);
  return description ?? stored;
}

/** Under a `max-age`, the tab would reuse a script from its memory for the next page, without asking this worker. */
function uncached(response) {
  if (response.type === 'opaqueredirect') return response;
  const headers = new Headers(response.headers);
  headers.set('cache-control', 'no-cache');
  return new Response(response.body, { status: response.status, headers });
}

async function chooseRelease(cache) {
  const isHeld = await cache.delete(addressOf(HELD));
  const description = isHeld ? undefined : await tryFetch(addressOf(DESCRIPTION));
  offlineUntilMs = description ? 0 : Date.now() + OFFLINE_MS;
  await setOutdated(cache, await isOtherBuild(description));
}

async function isOtherBuild(description) {
  const game = await description?.clone().json().catch(console.warn);
  return game?.hash !== undefined && game.hash !== BUILD;
}

async function setOutdated(cache, value) {
  isOutdated = value;
  const entry = addressOf(OUTDATED);
  await (value ? cache.put(entry, new Response()).catch(console.warn) : cache.delete(entry));
}

/** Asks the server each time: under a `max-age`, the browser's own cache has files of earlier releases. */
function fetchFresh(request) {
  return fetch(request, { cache: 'no-cache' });
}

/** Resolves to undefined if the network or the server is down. */
async function tryFetch(request) {
  const late = new Promise((resolve) => setTimeout(resolve, WAIT_MS));
  const response = await Promise.race([fetchFresh(request), late]).catch(() => undefined);
  return response?.status < 500 ? response : undefined;
}
