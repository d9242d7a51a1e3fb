// The studio opens without its server, from what its page has kept (offline.ts). It controls no other page, and while
// the server answers, nothing comes from here.

interface FetchEvent extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

/** A rate limit, and what a proxy says for a server that is away. */
const AWAY = [429, 502, 503, 504];
/** After this long without an answer, a stored file is used. */
const WAIT_MS = 8_000;

self.addEventListener('fetch', (event) => {
  const { request, respondWith } = event as FetchEvent;
  if (request.method === 'GET') respondWith.call(event, answer(request));
});

async function answer(request: Request): Promise<Response> {
  const kept = () => caches.match(request, { ignoreSearch: request.mode === 'navigate', ignoreVary: true });
  const fetched = fetch(request);
  const late = new Promise((resolve) => setTimeout(resolve, WAIT_MS)).then(async () => (await kept()) ?? fetched);
  const response = await Promise.race([fetched, late]).catch(
    async (error: unknown) => (await kept()) ?? Promise.reject(error as Error),
  );
  return AWAY.includes(response.status) ? ((await kept()) ?? response) : response;
}
