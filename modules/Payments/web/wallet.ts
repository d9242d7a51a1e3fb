import { button, h } from '@web/src/ui/dom';
import type { Device } from '@web/src/interop/device';
import { messageOf } from '@web/src/interop/errors';
import type { AccountPage, AccountSection } from '../../Accounts/web/section';
import { chart } from './chart';
import { connect } from './client';
import type { Deposit, HistoryLine, Order, Payout, Wallet } from './types';
import {
  afterHold,
  returnConfirmation,
  between,
  day,
  entry,
  field,
  statList,
  inCredits,
  note,
  number,
  price,
  warning,
  type Cell,
} from './widgets';

const POLL_MS = 2_000;
/** Polling slows down after this many polls. */
const QUICK_POLLS = 60;
const SLOW_POLL_MS = 30_000;
const HOUR_MS = 3_600_000;
const PAGE_SIZE = 50;
const PHASES = { Immediate: '', Pending: ', pending', Posted: ', completed', Voided: ', cancelled' };

/** The wallet on `/account`. */
export function createSection(device: Device, { run, confirmThen }: AccountPage): AccountSection {
  const { ask, askOnce } = connect(device);
  const element = h('div', { id: 'wallet', className: 'payments' });
  const problem = h('p', { className: 'warning', role: 'status' });
  const opened = new Set<string>();
  let wallet: Wallet | undefined;
  let timer: ReturnType<typeof setTimeout>;

  async function refresh(polls = 0): Promise<void> {
    const next = await ask<Wallet>('wallet');
    problem.remove();
    // Redrawing would discard a field's focus and text.
    if (JSON.stringify(next, withoutSchedule) !== JSON.stringify(wallet, withoutSchedule)) draw((wallet = next));
    clearTimeout(timer);
    const isOpen = [...next.deposits, ...next.payouts].some(({ state }) => state === 'Open' || state === 'Pending');
    if (isOpen || next.purchases.some(({ isDelivered }) => !isDelivered)) poll(polls + 1);
  }

  function poll(polls: number): void {
    const onError = (error: unknown) => {
      problem.textContent = `Your wallet may be out of date. ${messageOf(error)}`;
      element.prepend(problem);
      poll(polls + 1);
    };
    clearTimeout(timer);
    timer = setTimeout(() => refresh(polls).catch(onError), polls > QUICK_POLLS ? SLOW_POLL_MS : POLL_MS);
  }

  /** Runs a request, and goes to the provider's page if the answer names one. */
  function act(request: () => Promise<{ url?: string }>): void {
    void run(async () => {
      const { url } = await request();
      if (url) location.assign(url);
      else await refresh();
    });
  }

  function draw(shown: Wallet): void {
    const { balances, days, terms } = shown;
    const cards = [
      card('Credits', ...summary(shown), ...(shown.isFrozen ? [] : funding(shown))),
      terms.provider !== 'PlayMoney' &&
        (balances.earned + balances.held > 0 || shown.payouts.length > 0) &&
        card('Payouts', ...payouts(shown)),
      card(
        'Activity',
        chart(days, 'earned', 'Earned'),
        chart(days, 'spent', 'Spent'),
        list('Purchases', shown.purchases.map(purchase)),
        list('Sales and work', shown.sales.map(sale)),
        list('Deposits', shown.deposits.map(deposit)),
        list('History', history(shown.history)),
      ),
    ];
    element.replaceChildren(...cards.filter((one) => one !== false));
  }

  function funding({ terms, claimable, deposits }: Wallet): Cell[] {
    const next = terms.dailyGrant > 0 ? ' You can claim more tomorrow.' : ' Ask the operator of this game for some.';
    const open = deposits.find(({ state }) => state === 'Open');
    return [
      claimable > 0 && button(`Claim ${inCredits(claimable, 'free credit')}`, () => act(() => ask('claim'))),
      terms.provider === 'PlayMoney'
        ? note('This is play money. It has no value, and cannot be bought or paid out.', claimable === 0 && next)
        : field(
            `Credits to buy, from ${price(terms.depositMin, terms)}`,
            between(terms.depositMin, terms.depositMax, terms.depositMin),
            'Buy credits',
            (value) => act(() => askOnce('deposit', { credits: Number(value) })),
          ),
      !!open &&
        h(
          'p',
          { role: 'status' },
          `Waiting for your payment of ${price(open.credits, terms)}. `,
          ...(open.url
            ? [h('a', { href: open.url }, 'Open the checkout')]
            : [`${terms.instructions} `, h('br', {}), `Reference: ${open.id}`]),
        ),
      deposits[0]?.state === 'Expired' && warning('Your last checkout has expired, or its payment has failed.'),
      h('a', { href: `market${location.search}` }, terms.hasMarket ? 'Go to the marketplace' : 'Go to the shop'),
    ];
  }

  function payouts(shown: Wallet): Cell[] {
    const { terms, payee, payable, payouts: past } = shown;
    const details = (one: Payout) =>
      `${day(one.atMs)} ${one.state === 'Pending' ? whyPending(one, shown) : one.reference}`;
    const onboard = (text = '') => act(() => ask('onboard', { text }));
    return [
      note(`Earnings can be paid out ${afterHold(terms)}, from ${price(terms.payoutMin, terms)}.`),
      terms.payoutDelayHours > 0 && note(`A payout is sent after a ${terms.payoutDelayHours}-hour wait.`),
      terms.hasManualPayouts
        ? field('Bank account or wallet address', { value: payee ?? '', maxLength: 200 }, 'Save', onboard)
        : button(payee ? 'Review your payout details' : 'Set up payouts', onboard),
      payee !== null &&
        payable >= terms.payoutMin &&
        button(`Pay out ${price(payable, terms)}`, () => act(() => askOnce('payout', { credits: payable })), {
          className: 'primary',
        }),
      h('ul', {}, ...past.map((one) => entry(one.state, details(one), number(one.credits)))),
    ];
  }

  function purchase(order: Order): HTMLElement {
    const withheld =
      order.kind === 'Product'
        ? `Revoked: ${order.note} If you have not used it, ask the operator to repay its price.`
        : `Refunded in part: ${order.note} The operator can repay the rest when the seller has paid it.`;
    const refund = order.isWithheld ? withheld : `Refunded: ${order.note}`;
    const state = order.state === 'Refunded' ? refund : order.isDelivered ? '' : 'On its way.';
    const returnOrder = () => ask('return', { order: order.id }).then(() => refresh());
    const isPrize = order.kind === 'Prize';
    return entry(
      isPrize ? `🏆 ${order.title}` : order.title,
      [day(order.atMs), order.id, isPrize && order.state === 'Held' ? 'The prize awaits approval.' : state]
        .filter(Boolean)
        .join(' · '),
      order.isReturnable && button('Return', () => confirmThen(...returnConfirmation(order), returnOrder)),
      number(order.credits),
    );
  }

  function history(lines: HistoryLine[]): HTMLElement[] {
    const showOlder = async () => more.replaceWith(...history(await ask('history', { before: lines.at(-1)!.number })));
    const more: HTMLElement = h(
      'li',
      {},
      button('Show older entries', () => run(showOlder)),
    );
    const rows = lines.map(({ reason, phase, atMs, account, credits, title }) => {
      const amount = (credits > 0 ? '+' : '') + number(credits);
      return entry(
        reason + PHASES[phase] + (title ? `: ${title}` : ''),
        `${day(atMs)} · ${account}`,
        phase === 'Voided' ? h('s', {}, number(credits)) : phase === 'Pending' ? `(${amount})` : amount,
      );
    });
    return lines.length < PAGE_SIZE ? rows : [...rows, more];
  }

  function list(title: string, rows: HTMLElement[]): Cell {
    const details = h('details', { open: opened.has(title) }, h('summary', {}, title), h('ul', {}, ...rows));
    details.ontoggle = () => (details.open ? opened.add(title) : opened.delete(title));
    return rows.length > 0 && details;
  }

  return {
    element,
    refresh,
    async export() {
      const all = await ask<Wallet>('wallet');
      for (let page = all.history; page.length >= PAGE_SIZE; all.history.push(...page))
        page = await ask('history', { before: page.at(-1)!.number });
      return { wallet: all };
    },
    deletionWarning: () =>
      'You lose access to your purchases and ' +
      (wallet ? inCredits(totalOf(wallet)) : 'all your credits') +
      '. The records of your payments are kept.',
  };
}

function totalOf({ balances }: Wallet): number {
  return balances.spendable + balances.locked + balances.held + balances.heldGranted;
}

const withoutSchedule = (key: string, value: unknown) => (key === 'dueMs' || key === 'version' ? 0 : value);

function card(title: string, ...parts: Cell[]): HTMLElement | false {
  return parts.some(Boolean) && h('section', { className: 'card stack' }, h('h2', {}, title), ...parts);
}

function summary({ balances, terms, isFrozen }: Wallet): Cell[] {
  const held = number(balances.held + balances.heldGranted);
  return [
    h('p', { id: 'balance', className: 'value', tabIndex: -1 }, number(balances.spendable)),
    balances.debt > 0 &&
      warning(`You owe ${price(balances.debt, terms)} after a reversal. Deposits and earnings pay that off first.`),
    balances.locked > 0 && note(`Locked until a payment is cleared: ${inCredits(balances.locked, 'earned credit')}.`),
    isFrozen && warning('Your wallet is frozen. Contact the operator of this game.'),
    terms.provider === 'PlayMoney'
      ? balances.heldGranted > 0 && note(`${held} more from sales are held.`)
      : statList([
          ['Bought', number(balances.bought)],
          ['Granted', number(balances.granted)],
          ['Earned', number(balances.earned)],
          ['Held', held],
        ]),
  ];
}

function whyPending({ atMs, reference }: Payout, { terms, isPaused, isFrozen }: Wallet): string {
  const dueMs = atMs + terms.payoutDelayHours * HOUR_MS;
  if (reference) return `It is being cancelled: ${reference}`;
  if (isFrozen) return 'It is on hold while your wallet is frozen.';
  if (isPaused) return 'It is on hold because the operator has paused payments.';
  if (Date.now() < dueMs) return `It will be sent after ${new Date(dueMs).toLocaleString()}.`;
  return terms.hasManualPayouts
    ? 'The operator has not sent it yet.'
    : 'The payment provider has not confirmed it yet. The server keeps asking.';
}

function sale({ title, atMs, state, releaseMs, note: why, credits }: Order): HTMLElement {
  const states = { Held: `Your share is held until ${day(releaseMs)}`, Released: 'Released', Refunded: why };
  return entry(title, `${day(atMs)} · ${states[state]}`, number(credits));
}

function deposit({ state, atMs, id, credits }: Deposit): HTMLElement {
  return entry(state === 'ChargedBack' ? 'Charged back' : state, `${day(atMs)} · ${id}`, number(credits));
}
