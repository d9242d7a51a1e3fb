// The studio opens without its server, from the cache that offline.ts fills. This service worker controls no other
// page, and uses the cache only if the network fails.

interface FetchEvent extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

/** A rate limit, and the statuses of a proxy whose server is down. */
const UNAVAILABLE = [429, 502, 503, 504];
/** After this long without an answer, a stored file is used. */
const WAIT_MS = 8_000;

self.addEventListener('fetch', (event) => {
  const { request, respondWith } = event as FetchEvent;
  if (request.method === 'GET') respondWith.call(event, answer(request));
});

async function answer(request: Request): Promise<Response> {
  const cached = () => caches.match(request, { ignoreSearch: request.mode === 'navigate', ignoreVary: true });
  const fetched = fetch(request);
  const late = new Promise((resolve) => setTimeout(resolve, WAIT_MS)).then(async () => (await cached()) ?? fetched);
  const response = await Promise.race([fetched, late]).catch(
    async (error: unknown) => (await cached()) ?? Promise.reject(error as Error),
  );
  return UNAVAILABLE.includes(response.status) ? ((await cached()) ?? response) : response;
}
