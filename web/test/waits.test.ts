// @vitest-environment happy-dom
import { readdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Device } from '../src/edge/device';
import { createSection } from '../src/modules/payments/wallet';
import { Photos } from '../src/modules/photos/main';

const ask = vi.hoisted(() => vi.fn());
vi.mock('../src/modules/payments/client', () => ({ connect: () => ({ ask }) }));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('sends every request and loads every script through edge/http.ts, which has the deadlines', () => {
  const bare = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && /\bfetch\(|@vite-ignore/.test(readFileSync(`src/${file}`, 'utf8')))
    .map((file) => file.replaceAll('\\', '/'));
  // While .NET loads, client/runtime.ts watches the server. The service worker passes on the page's requests.
  // The hosting worker loads .NET too, and modules/hosts/server.ts ends it at a deadline.
  expect(bare.sort()).toEqual([
    'client/bundles.ts',
    'client/runtime.ts',
    'edge/http.ts',
    'modules/content/worker.ts',
    'modules/hosts/program.ts',
  ]);
});

function answerWith(more: object): void {
  const terms = {
    provider: 'Stripe',
    currency: 'usd',
    creditsPerUnit: 100,
    depositMin: 1,
    payoutMin: 1,
    payoutDelayHours: 1,
  };
  const lists = {
    purchases: [],
    sales: [],
    deposits: [],
    payouts: [],
    history: [],
    days: [{ atMs: 0, earned: 0, spent: 0 }],
  };
  ask.mockResolvedValue({ terms, balances: { spendable: 0 }, ...lists, ...more });
}

async function showWallet(more: object): Promise<HTMLElement> {
  answerWith(more);
  const section = createSection({} as Device, { run: async () => {}, confirmThen() {} });
  await section.refresh();
  return section.element;
}

it('follows a checkout through an outage and for as long as it is open, and says that it has failed', async () => {
  const deposit = { id: 'deposit-1', atMs: 0, credits: 500, url: 'https://pay.example' };
  const wallet = await showWallet({ deposits: [{ ...deposit, state: 'Open' }] });
  await vi.advanceTimersByTimeAsync(600_000);
  ask.mockRejectedValue(new Error('No answer.'));
  await vi.advanceTimersByTimeAsync(30_000);
  expect(wallet.textContent).toContain('Your wallet may be out of date. No answer.');

  answerWith({ deposits: [{ ...deposit, state: 'Expired' }] });
  await vi.advanceTimersByTimeAsync(30_000);
  expect(wallet.textContent).toContain('its payment has failed');
  expect(wallet.textContent).not.toMatch(/Waiting for your payment|out of date/);
  expect(vi.getTimerCount()).toBe(0);
});

it.each([
  [0, {}, 'It will be sent after'],
  [7_200_000, {}, 'The payment provider has not confirmed it'],
  [7_200_000, { isPaused: true }, 'has paused payments'],
  [7_200_000, { isFrozen: true }, 'It is on hold while your wallet is frozen'],
])('says why a payout of %i ms ago is pending with %o', async (ageMs, more, expected) => {
  const payouts = [{ state: 'Pending', atMs: Date.now() - ageMs, credits: 5, reference: '' }];
  expect((await showWallet({ payouts, ...more })).textContent).toContain(expected);
});

it('ends a photo whose server has gone silent', async () => {
  const onProgress = vi.fn();
  const view = { x: 0, y: 0, z: 0, yaw: 0, pitch: 0, halfHeight: 1, width: 16, height: 16, samples: 1 };
  new Photos({ send: () => true, onMessage: () => () => {} }).request(view, { onPart() {}, onProgress });
  await vi.runAllTimersAsync();
  expect(onProgress).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ end: 'Unfinished' }));
});
