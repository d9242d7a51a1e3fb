import { startError } from '../edge/away';
import { toBase64Url } from '../edge/bytes';
import { request, sessionFind, sessionTicket } from '../edge/session';
import type { Progress } from './progress';

/** The server answers after 15 s at the latest. */
const POLL_MS_MAX = 30_000;

const SEARCHING = 'Looking for a match…';

/** Friends who search together. */
export interface Party {
  code: string;
  size: number;
}

/**
 * Returns a function that searches until there is a match, and resolves to its room. If it rejects because the server
 * is unreachable, another call continues the same search.
 */
export function matchSearch(options: Uint8Array, party: Party | undefined, progress: Progress): () => Promise<string> {
  const { signal } = progress;
  const search = toBase64Url(crypto.getRandomValues(new Uint8Array(12)));
  const criteria = { search, options: btoa(String.fromCharCode(...options)), party };
  progress.tell(SEARCHING);
  return async () => {
    progress.begin(SEARCHING);
    for (;;) {
      signal.throwIfAborted();
      try {
        // The queue is on the node of the main world.
        await sessionFind('/ws');
        const { room, reason } = await request<{ room?: string; reason?: string }>('/api/matches', {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ ...criteria, ticket: await sessionTicket() }),
          signal,
          timeoutMs: POLL_MS_MAX,
        });
        if (room) return room;
        progress.tell(reason ? `${SEARCHING} ${reason}` : SEARCHING);
      } catch (error) {
        signal.throwIfAborted();
        throw startError(error);
      }
    }
  };
}
