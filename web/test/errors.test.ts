import { afterEach, expect, it, vi } from 'vitest';
import { Progress } from '../src/client/progress';
import { startError } from '../src/interop/away';
import { request, sessionAddress, sessionFindPlayer, sessionUse } from '../src/interop/session';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

function serve(status: number, body: string): void {
  vi.stubGlobal('document', { baseURI: 'https://portal.example/' });
  vi.stubGlobal('fetch', async () => new Response(body, { status }));
  sessionUse('https://play.example/game/');
}

it.each([
  [404, '{"detail":"there is no such room","code":"room-not-found"}', 'room-not-found', /^There is no such room\.$/],
  [409, '{"detail":"the room has no free seat","code":"room-full"}', 'room-full', /^The room is full\.$/],
  [429, '<html>', 'rate-limited', /^Too many requests/],
  [503, '{"detail":"the server is full"}', 'server-full', /^The server is full\.$/],
  [503, '<html>', 'unreachable', /does not answer/],
  [404, '<html>', 'bad-response', /^https:\/\/play.example\/game\/api\/rooms answers with status 404/],
  [200, '<html>', 'bad-response', /other than JSON/],
])('gives status %i with %s the code %s', async (status, body, code, message) => {
  serve(status, body);
  const error = startError(await request('/api/rooms', {}).catch((error: unknown) => error));
  expect(error.code).toBe(code);
  expect(error.message).toMatch(message);
});

it("keeps the server's code of a refusal", async () => {
  serve(403, '{"detail":"no: not you","code":"origin-refused"}');
  await expect(request('/where', {})).rejects.toMatchObject({ text: 'no: not you', errorCode: 'origin-refused' });
  expect(sessionAddress('/ws/blue')).toBe('https://play.example/game/ws/blue');
});

it('finds a player in a private room with the room null', async () => {
  serve(200, '{}');
  expect(await sessionFindPlayer('a'.repeat(32))).toStrictEqual({ room: null });
});

it('names a slow step, and gives up when the time is over', async () => {
  vi.useFakeTimers();
  const texts: string[] = [];
  const progress = new Progress(60_000, ({ text }) => texts.push(text));
  const failure = progress.timeout.catch((error: unknown) => error);
  progress.begin('Loading the game…');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(texts).toEqual(['Loading the game…']);
  expect(await failure).toMatchObject({ code: 'timeout', message: 'Joining took too long. Loading the game…' });
});
