// Matchmaking. This is a bundle of its own, so it gets the page's session as an argument.
import { toBase64, toBase64Url } from '../interop/bytes';
import type * as session from '../interop/session';
import { RefusalCode } from '../wire/egregore_generated';
import type { Progress } from './progress';

/** The server answers after 15 s at the latest. */
const POLL_MS_MAX = 30_000;

const SEARCHING = 'Looking for a match…';

type Session = Pick<typeof session, 'Refused' | 'request' | 'sessionFind' | 'sessionTicket'>;

/** Friends who search together. */
export interface Party {
  code: string;
  size: number;
}

/**
 * Returns a function that searches until there is a match, and resolves to its room. If it rejects because the server
 * is unreachable, another call continues the same search.
 */
export function matchSearch(
  { Refused, request, sessionFind, sessionTicket }: Session,
  options: Uint8Array,
  party: Party | undefined,
  progress: Progress,
  seats?: number,
): () => Promise<string> {
  const { signal } = progress;
  const search = toBase64Url(crypto.getRandomValues(new Uint8Array(12)));
  const criteria = { search, options: toBase64(options), party, seats };
  progress.tell(SEARCHING);
  return async () => {
    progress.begin(SEARCHING);
    for (let wasRefused = false; ;) {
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
        wasRefused = false;
        progress.tell(reason ? `${SEARCHING} ${reason}` : SEARCHING);
      } catch (error) {
        signal.throwIfAborted();
        // A server that has just taken over does not know the tickets of its predecessor.
        if (wasRefused || !(error instanceof Refused && error.code === RefusalCode.Unauthenticated)) throw error;
        wasRefused = true;
      }
    }
  };
}
