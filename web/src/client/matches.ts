import { startError } from '../edge/away';
import { toBase64Url } from '../edge/bytes';
import { request, sessionFind, sessionTicket } from '../edge/session';

/** The server answers after 15 s at the latest. */
const POLL_MS_MAX = 30_000;

/** Friends who search together. */
export interface Party {
  code: string;
  size: number;
}

/**
 * Returns a function that searches until there is a match, and resolves to its room. If it rejects because the server
 * is unreachable, another call continues the same search.
 */
export function matchSearch(options: Uint8Array, party: Party | undefined, signal: AbortSignal): () => Promise<string> {
  const search = toBase64Url(crypto.getRandomValues(new Uint8Array(12)));
  const wish = { search, options: btoa(String.fromCharCode(...options)), party };
  return async () => {
    for (;;) {
      signal.throwIfAborted();
      try {
        // The queue is on the node of the main world.
        await sessionFind('/ws');
        const { room } = await request<{ room?: string }>('/api/matches', {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ ...wish, ticket: await sessionTicket() }),
          signal: AbortSignal.any([signal, AbortSignal.timeout(POLL_MS_MAX)]),
        });
        if (room) return room;
      } catch (error) {
        signal.throwIfAborted();
        throw startError(error);
      }
    }
  };
}
