// The studio opens without its server, from what its page has kept (offline.ts). It controls no other page, and while
// the server answers, nothing comes from here.

interface FetchEvent extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

/** What a proxy says for a server that is away. */
const AWAY = [502, 503, 504];

self.addEventListener('fetch', (event) => {
  const { request, respondWith } = event as FetchEvent;
  if (request.method === 'GET') respondWith.call(event, answer(request));
});

async function answer(request: Request): Promise<Response> {
  const kept = () => caches.match(request, { ignoreSearch: request.mode === 'navigate', ignoreVary: true });
  const response = await fetch(request).catch(
    async (error: unknown) => (await kept()) ?? Promise.reject(error as Error),
  );
  return AWAY.includes(response.status) ? ((await kept()) ?? response) : response;
}
