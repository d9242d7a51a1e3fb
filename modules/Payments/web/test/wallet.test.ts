// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Device } from '@web/src/interop/device';
import { createSection } from '../wallet';

const ask = vi.hoisted(() => vi.fn());
vi.mock('../client', () => ({ connect: () => ({ ask }) }));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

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

it('counts held and locked credits in the warning before a deletion', async () => {
  answerWith({ balances: { spendable: 2, locked: 10, held: 30, heldGranted: 283.05 } });
  const section = createSection({} as Device, { run: async () => {}, confirmThen() {} });
  expect(section.deletionWarning()).toContain('all your credits');

  await section.refresh();
  expect(section.deletionWarning()).toContain('325.05 credits');
});
