// @vitest-environment happy-dom
// The whole thin client, on a virtual clock and a fake network.
import { act, createElement, StrictMode, useEffect } from 'react';
import { createRoot } from 'react-dom/client';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { JoinOptions, World } from '../src/client/main';
import { Kind, RefusalCode } from '../src/wire/egregore_generated';
import * as wire from '../src/wire/messages';
import { answerTo, game, repliesTo } from './fake-server';

// WebCrypto answers in real time.
vi.mock('../src/interop/crypto', async (original) => {
  const key = () => new Uint8Array(65);
  const fakes = { cryptoStart: async () => '', cryptoPublicKey: key, playerKey: key, sign: async () => key() };
  return { ...(await original<object>()), ...fakes };
});
vi.mock('../src/client/bundles', async () => {
  const matches = await import('../src/client/matches');
  return { importBundle: async () => matches };
});
vi.mock('../src/client/loop', () => ({
  runInPage({ step }: { step(): void }) {
    const timer = setInterval(step, 50);
    return () => clearInterval(timer);
  },
}));

const server = 'https://play.example';
let client: typeof import('../src/client/main');
let texts: string[];
let rooms: number;
let sockets: FakeSocket[];
/** Answers a request instead of the server. */
let intercept: (url: URL, init: RequestInit) => Response | Promise<Response> | undefined;

class FakeSocket {
  static OPEN = 1;
  readyState = 0;
  onopen?: () => void;
  onmessage?: (event: { data: ArrayBufferLike }) => void;

  constructor() {
    sockets.push(this);
    setTimeout(() => this.readyState === 0 && ((this.readyState = 1), this.onopen?.()), 10);
  }

  send(message: Uint8Array): void {
    for (const reply of repliesTo(message)) setTimeout(() => this.onmessage?.({ data: reply.slice().buffer }), 10);
  }

  close(): void {
    this.readyState = 3;
  }
}

const pass = (ms: number) => act(() => vi.advanceTimersByTimeAsync(ms));
const json = (body: object, init: ResponseInit = {}) => {
  const response = new Response(null, init);
  return Object.assign(response, { text: async () => JSON.stringify(body) });
};
const never = ({ signal }: RequestInit) =>
  new Promise<Response>((_, reject) => signal!.addEventListener('abort', reject));
const limited = (seconds: number) => json({}, { status: 429, headers: { 'retry-after': `${seconds}` } });
const openSockets = () => sockets.filter(({ readyState }) => readyState === 1).length;

/** Joins, and shows the outcome as soon as there is one. */
function join(options: JoinOptions = {}) {
  const outcome: { world?: World; error?: Error } = {};
  client.join({ server, onStatus: ({ text }) => texts.push(text), ...options }).then(
    (world) => (outcome.world = world),
    (error: Error) => (outcome.error = error),
  );
  return outcome;
}

beforeEach(async () => {
  vi.resetModules();
  client = await import('../src/client/main');
  [texts, rooms, sockets, intercept] = [[], 0, [], () => undefined];
  vi.useFakeTimers();
  vi.spyOn(crypto.subtle, 'digest').mockResolvedValue(new ArrayBuffer(32));
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const deadline = new AbortController();
    setTimeout(() => deadline.abort(), ms);
    return deadline.signal;
  });
  vi.stubGlobal('IS_REACT_ACT_ENVIRONMENT', true);
  vi.stubGlobal('WebSocket', FakeSocket);
  vi.stubGlobal('fetch', async (address: string, init: RequestInit) => {
    const url = new URL(address);
    await new Promise((resolve) => setTimeout(resolve, 10));
    const answer = intercept(url, init);
    if (answer || url.pathname !== '/api/rooms') return answer ?? json(answerTo(url.pathname));
    return json({ room: (JSON.parse(init.body as string) as JoinOptions).room ?? `room-${++rooms}` });
  });
  sessionStorage.clear();
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

it('searches again when a running match rejects the player', async () => {
  intercept = ({ pathname }) => (pathname === '/api/matches' ? json({ room: `m-${++rooms}` }) : undefined);
  const refusal = wire.envelope(Kind.Refusal, wire.Refusal.write({ code: RefusalCode.RoomLocked, text: 'Too late.' }));
  vi.spyOn(FakeSocket.prototype, 'send').mockImplementationOnce(() => {
    setTimeout(() => sockets[0]!.onmessage?.({ data: refusal.slice().buffer }), 10);
  });
  const outcome = join({ match: true });
  await pass(2_000);
  expect(outcome.world?.room).toBe('m-2');
  expect(texts.join()).not.toContain('Too late.');
  outcome.world!.leave();
});

describe.each([
  ['leaves', true, false],
  ['aborts and leaves', true, true],
  ['aborts', false, true],
  ['does nothing', false, false],
])('an effect in strict mode whose clean-up %s', (_, leaves, aborts) => {
  let world: World | undefined;

  function Game(options: JoinOptions) {
    useEffect(() => {
      const abort = new AbortController();
      const joined = client.join({ server, ...options, signal: aborts ? abort.signal : undefined });
      joined.then((entered) => (world = entered)).catch(() => {});
      return () => {
        abort.abort();
        if (leaves) joined.then((entered) => entered.leave()).catch(() => {});
      };
    }, [options.room]);
    return null;
  }

  function mount() {
    world = undefined;
    const root = createRoot(document.createElement('div'));
    return (options: JoinOptions | null) =>
      act(async () => root.render(options && createElement(StrictMode, null, createElement(Game, options))));
  }

  it('ends in one live world, which a single leave ends', async () => {
    await mount()({ create: true });
    await pass(1_000);
    expect([world?.status, rooms, openSockets()]).toEqual(['live', 1, 1]);
    world!.leave();
    expect([world!.status, openSockets()]).toEqual(['refused', 0]);
  });

  if (!leaves) return;
  it.each([0, 35, 1_000])('follows a change of the room after %i ms, and leaves when unmounted', async (ms) => {
    const render = mount();
    await render({ room: 'red' });
    await pass(ms);
    await render({ room: 'blue' });
    await pass(5_000);
    expect([world?.status, world?.room, openSockets()]).toEqual(['live', 'blue', 1]);
    await render(null);
    expect(openSockets()).toBe(0);
  });
});

describe('a second join', () => {
  it('gets the same world and its status, but no other room', async () => {
    const first = join({ room: 'red' });
    await pass(1_000);
    const onStatus = vi.fn();
    const [same, other] = [join({ onStatus }), join({ room: 'blue' })];
    const renamed = join({ name: 'Bob' });
    await pass(100);
    expect(renamed.error).toMatchObject({ code: 'already-joined' });
    expect(same.world).toBe(first.world);
    expect(other.error).toMatchObject({ code: 'already-joined' });
    first.world!.leave();
    expect(onStatus.mock.calls.map(([{ status }]) => status)).toEqual(['live', 'refused']);
  });

  it('reports why the first join waits, and shares its failure but not its deadline', async () => {
    intercept = () => json({}, { status: 502 });
    const [first, second] = [join({ onStatus() {}, timeoutMs: 5_000 }), join()];
    await pass(1_000);
    expect(texts).toEqual(['Server unreachable. The game will start when it is back.']);
    await pass(5_000);
    expect(first.error).toMatchObject({ code: 'timeout' });
    expect(second).toEqual({});
    const third = join();
    intercept = () => json({ detail: 'no', code: 'origin-refused' }, { status: 403 });
    await pass(5_000);
    expect(second.error).toMatchObject({ code: 'origin-refused' });
    expect(third.error).toBe(second.error);
  });
});

describe('a join that waits', () => {
  it("says that the room's node runs another version, and enters after the upgrade", async () => {
    let hash = 'old';
    intercept = ({ host, pathname }) =>
      pathname.startsWith('/where')
        ? json({ node: 'https://b.example', nodes: [] })
        : host === 'b.example' && pathname.endsWith('game.json')
          ? json({ ...game, hash })
          : undefined;
    const outcome = join({ room: 'red' });
    await pass(60_000);
    expect(texts.at(-1)).toMatch(/^The server is being upgraded.* Trying again/);
    expect(texts.join()).not.toContain('unreachable');
    hash = 'new';
    await pass(10_000);
    expect(outcome.world?.status).toBe('live');
  });

  const paths = ['/_egregore/game.json', '/api/rooms', '/api/matches', '/api/session/ticket'];
  it.each(paths)('says that %s is rate limited, and goes on afterwards', async (path) => {
    const match = path === '/api/matches';
    intercept = ({ pathname }) => (pathname === path ? limited(1) : undefined);
    const outcome = join(match ? { match } : { room: 'red' });
    await pass(60_000);
    expect(texts.at(-1)).toMatch(/^Too many requests came from your network. Trying again/);
    intercept = ({ pathname }) => (pathname === '/api/matches' ? json({ room: 'red' }) : undefined);
    await pass(10_000);
    expect(outcome.world?.status).toBe('live');
  });

  it.each(paths)('says that %s never answers, and ends at its deadline', async (path) => {
    intercept = ({ pathname }, init) => (pathname === path ? never(init) : undefined);
    const outcome = join({ timeoutMs: 31_500, ...(path === '/api/matches' ? { match: true } : { room: 'red' }) });
    await pass(31_500);
    expect(outcome.error).toMatchObject({ code: 'timeout', message: expect.stringContaining('Server unreachable') });
  });

  it('reports what is delaying a search', async () => {
    const reason = "Only 1 of the party's 2 players are searching.";
    intercept = ({ pathname }) => (pathname === '/api/matches' ? json({ reason }) : undefined);
    join({ match: true });
    await pass(1_000);
    expect(texts).toEqual(['Looking for a match…', `Looking for a match… ${reason}`]);
  });
});

it.each([
  [2, 'answers'],
  [60, 'rate-limited'],
])('a request with a Retry-After of %i s: %s', async (seconds, expected) => {
  const endsMs = Date.now() + 1_000 * seconds;
  const handler = vi.fn(() => (Date.now() < endsMs ? limited(seconds) : json([])));
  intercept = ({ pathname }) => (pathname === '/api/rooms' ? handler() : undefined);
  const outcome = client.listRooms({ server }).then(
    () => 'answers',
    ({ code }: { code: string }) => code,
  );
  await pass(5_000);
  expect([await outcome, handler.mock.calls.length]).toEqual([expected, expected === 'answers' ? 2 : 1]);
});

describe('what a game lacks', () => {
  it('names the module for shared state', async () => {
    const joined = join();
    await pass(1_000);
    expect(() => joined.world!.broadcast(1)).toThrow(/add new SharedStateModule\(\)/);
    expect(() => joined.world!.shared.set('a', 1)).toThrow(/add new SharedStateModule\(\)/);
  });

  it('names the package for other hosts', async () => {
    const joined = join({ host: 'device' });
    await pass(1_000);
    expect(joined.error?.message).toMatch(/add the package Egregore.Hosts/);
    expect(await client.listHosts()).toEqual(['server']);
  });

  it('says what needs a server', async () => {
    const hosts = { server: false, relays: [] };
    intercept = ({ pathname }) =>
      pathname.endsWith('game.json') ? json({ ...game, hosts }) : json({}, { status: 404 });
    const joined = join({ host: 'server' });
    await pass(1_000);
    const failures = Promise.allSettled([client.listRooms(), client.account(), client.find('a'), client.helping()]);
    await pass(1_000);
    expect(joined.error).toMatchObject({ code: 'no-server' });
    expect(await failures).toMatchObject(Array(4).fill({ reason: { code: 'no-server' } }));
    expect(await client.listHosts()).toEqual(['device']);
  });
});
