import { button, h } from '@web/src/ui/dom';
import { fetchAsOperator } from '@web/src/ui/key';
import { formatMoney } from '@web/src/ui/money';
import type { Deposit, Order, Overview, Terms, Wallet } from './types';
import { day, entry, field, statList, inCredits, note, number, warning, type Cell } from './widgets';

interface Problem {
  detail: string;
  code?: string;
}

const REFRESH_MS = 30_000;

const books = h('div', { className: 'payments' });
const status = h('p', { role: 'status' });
const lookup = field('A player’s id, or the reference of a deposit', {}, 'Look up', (text) => lookUp(text.trim()));
const found = h('div', { className: 'payments', id: 'payments-player' });
let shownId = '';
let refreshAtMs = 0;

/** The console's panel. It fetches its own data, which is not in the module's report. */
export function render(element: HTMLElement): void {
  if (!element.firstChild) element.append(h('div', { className: 'payments' }, books, status));
  if (Date.now() >= refreshAtMs && !books.contains(document.activeElement)) void refresh();
}

/** Returns null after it has shown why the request failed. */
async function callApi(path: string, payload?: object): Promise<Response | null> {
  const answer = await fetchAsOperator(`/api/payments/${path}`, payload).catch(() => null);
  const problem = (answer?.ok ? { detail: '' } : await answer?.json().catch(() => null)) as Problem | null;
  const canForce = problem && ['spent', 'reference', 'unpaid'].includes(problem.code ?? '');
  if (canForce && confirm(`${problem.detail} Force it?`)) return callApi(path, { ...payload, force: true });
  status.textContent = problem?.detail ?? 'No answer.';
  return answer?.ok ? answer : null;
}

async function refresh(): Promise<void> {
  refreshAtMs = Date.now() + REFRESH_MS;
  const overview = (await (await callApi('overview'))?.json()) as Overview | undefined;
  if (!overview) return;
  draw(books, [...totals(overview), ...queues(overview)]);
  if (!lookup.isConnected) status.after(lookup, found);
  if (shownId) await lookUp(shownId);
}

async function lookUp(id: string): Promise<void> {
  const wallet = (await (await callApi(`players/${encodeURIComponent(id)}`))?.json()) as Wallet | undefined;
  shownId = wallet ? id : '';
  draw(found, wallet ? walletOf(wallet) : []);
}

function draw(target: HTMLElement, parts: Cell[]): void {
  target.replaceChildren(...parts.filter((part) => part !== false));
}

function totals(overview: Overview): Cell[] {
  const { terms, alerts, balances, debts, liabilities, economics, isPaused, reconciledMs } = overview;
  const money = (credits: number) => formatMoney(credits, terms);
  const { playerHours, income, creators, helpers, fees, cloud } = economics;
  const hourly = (credits: number) => (playerHours > 0 ? money(credits / playerHours) : '–');
  return [
    ...alerts.map(warning),
    terms.provider === 'PlayMoney' && note('No payment provider is set up, so players use play money.'),
    statList([
      ['Money taken in, net', money(-balances.Provider)],
      ['Liabilities', money(liabilities)],
      ['of which held', money(balances.Escrow)],
      ['of which payable', money(balances.Earned)],
      ['Helpers’ budgets', money(balances.HelperBudget)],
      ['Revenue after fees', money(balances.Revenue + balances.Fees)],
      ['Players’ debts', money(debts)],
      ['Free credits', number(-balances.Grants)],
    ]),
    h('h3', {}, `The last 30 days: ${number(playerHours)} player-hours`),
    statList([
      ['Income per player-hour', hourly(income)],
      ['Cost per player-hour', hourly(creators + helpers + fees)],
      ['Income', money(income)],
      ['Creators', money(creators)],
      ['Fees', money(fees)],
      ['Helpers', money(helpers)],
      ['Their work in a cloud', money(cloud)],
    ]),
    terms.provider === 'Stripe' && note(`Reconciled on ${day(reconciledMs)}. `, action('Reconcile now', 'reconcile')),
    terms.provider === 'Manual' &&
      note(
        'Block each payment that you send back, or its player could show it again. ',
        action(
          'Block a reference',
          'references/block',
          confirmation('The reference of the payment that you had received:'),
        ),
      ),
    note(
      isPaused
        ? action(
            'Resume payments',
            'resume',
            confirmed('Are the books up to date? Purchases and payouts will continue.'),
          )
        : action('Pause payments', 'pause', confirmed('Stop all purchases and payouts?')),
    ),
  ];
}

function queues(overview: Overview): Cell[] {
  const { terms, mismatches, disputes, fraudWarnings, blocked, debtors, frozen } = overview;
  const money = (credits: number) => formatMoney(credits, terms);
  const dueMs = (requestedMs: number) => requestedMs + terms.payoutDelayHours * 3_600_000;
  return [
    list('Mismatches', mismatches, ({ id, what }) => entry(what, id, action('Dismiss', `mismatches/${id}/dismiss`))),
    list('Disputes', disputes, ({ state, charge, player, credits }) =>
      entry(state === 'Disputed' ? 'Open' : 'Lost', `${charge} of ${player}`, money(credits)),
    ),
    list('Fraud warnings', fraudWarnings, (one) => deposit(one, terms)),
    list('Orders in doubt', blocked, ({ buyer, seller, order: { id, kind, state, title, credits, releaseMs } }) =>
      entry(
        `${title}, ${inCredits(credits)}`,
        h(
          'span',
          {},
          `${state === 'Held' ? 'Due' : 'Released'} on ${day(releaseMs)} · bought by `,
          link(buyer),
          ...(kind === 'Product' ? [] : [' from ', link(seller)]),
        ),
        kind === 'Product' &&
          action('Revoke', `orders/${id}/refund`, confirmed(`Take “${title}” back, and withhold its price?`)),
        kind === 'Asset' &&
          action('Refund', `orders/${id}/refund`, confirmed(`Refund “${title}”, at its sellers’ cost?`)),
        action('Release', `orders/${id}/release`, confirmed('Pay its sellers, at your own risk?')),
      ),
    ),
    list('Withheld refunds', overview.withheld, ({ buyer, seller, order }) =>
      entry(
        `${order.title}, ${inCredits(order.credits)}`,
        order.kind === 'Product'
          ? h('span', {}, 'Revoked from ', link(buyer))
          : h('span', {}, 'Owed to ', link(buyer), ' by ', link(seller)),
        repay(order),
      ),
    ),
    list('Contest prizes', overview.prizes, ({ id, winner, title, credits, atMs }) =>
      entry(
        `${title}, ${inCredits(credits, 'free credit')}`,
        h('span', {}, `${day(atMs)} · `, link(winner)),
        action('Approve', `orders/${id}/release`),
        action('Reject', `orders/${id}/refund`, confirmed('Cancel the prize, and take the badge back?')),
      ),
    ),
    list('Debts', debtors, ({ player, credits }) => entry(link(player), '', money(credits))),
    list('Frozen wallets', frozen, (player) =>
      entry(link(player), '', action('Unfreeze', `players/${player}/unfreeze`)),
    ),
    list('Expected deposits', overview.deposits, (one) => deposit(one, terms)),
    list('Pending payouts', overview.payouts, ({ id, atMs, credits, payee, player, provider, reference }) =>
      entry(
        `${money(credits)} to ${payee}`,
        h(
          'span',
          {},
          `${day(atMs)} · ${id} · `,
          link(player),
          overview.isPaused || overview.unsafePayouts.includes(id)
            ? warning('Do not send it.')
            : provider === 'Manual' && Date.now() < dueMs(atMs)
              ? warning(`Do not send it before ${new Date(dueMs(atMs)).toLocaleString()}.`)
              : '',
        ),
        provider === 'Manual' &&
          action('Sent', `payouts/${id}/record`, confirmation('The reference of your transfer:')),
        reference && provider !== 'Manual'
          ? 'Being declined'
          : action('Decline', `payouts/${id}/decline`, confirmation('The reason, which the player reads:')),
      ),
    ),
  ];
}

function walletOf({ player, terms, balances, isFrozen, purchases, deposits }: Wallet): Cell[] {
  return [
    h('h3', {}, `Player ${player}`),
    statList([
      ['Bought', number(balances.bought)],
      ['Granted', number(balances.granted)],
      ['Earned', number(balances.earned)],
      ['Held', number(balances.held)],
      ['Debt', number(balances.debt)],
    ]),
    h(
      'p',
      {},
      action(isFrozen ? 'Unfreeze' : 'Freeze', `players/${player}/${isFrozen ? 'unfreeze' : 'freeze'}`),
      ' ',
      action('Grant credits', `players/${player}/grant`, () =>
        withCredits('The free credits to grant:', 100, 'The reason. Each reason grants only once:'),
      ),
      ' ',
      terms.hasManualPayouts ? action('Book a lost payout', `players/${player}/payout`, lostPayout) : '',
    ),
    list('Deposits', deposits, (one) => deposit(one, terms)),
    list('Purchases', purchases, purchase),
  ];
}

function deposit({ id, atMs, credits, credited, state, provider, player }: Deposit, terms: Terms): HTMLElement {
  const [money, isManual] = [formatMoney(credits, terms), provider === 'Manual'];
  return entry(
    `${money}, reference ${id}`,
    h('span', {}, `${state === 'ChargedBack' ? 'Charged back' : state} · ${day(atMs)} · `, link(player)),
    isManual &&
      action(state === 'Open' ? 'Received' : 'Correct', `deposits/${id}/record`, () =>
        withCredits(
          'The credits that you have received in total:',
          credited || credits,
          'The bank’s or the blockchain’s id of this payment, from your own statement:',
        ),
      ),
    isManual &&
      state === 'Open' &&
      action(
        'Cancel',
        `deposits/${id}/record`,
        confirmation('The id of the payment if you send one back, or else the reason:', 0),
      ),
    !isManual && state === 'Paid' && action('Refund', `deposits/${id}/refund`, confirmed(`Refund ${money}?`)),
  );
}

function purchase(order: Order): HTMLElement {
  const { id, title, atMs, state, credits, isWithheld } = order;
  return entry(
    `${title}, ${inCredits(credits)}`,
    `${isWithheld ? 'Withheld' : state} · ${day(atMs)} · ${id}`,
    isWithheld && repay(order),
    state !== 'Refunded' && action('Refund', `orders/${id}/refund`, confirmed(`Refund “${title}”?`)),
  );
}

function repay({ id, kind, title }: Order): HTMLElement {
  const risk = kind === 'Product' ? ' If it was used up, that is your loss.' : '';
  return action('Repay', `orders/${id}/repay`, confirmed(`Repay “${title}”?${risk}`));
}

function link(player: string): HTMLElement {
  const show = () => lookUp(player).then(() => found.scrollIntoView({ block: 'nearest' }));
  return button(player, show, { className: 'link' });
}

function list<T>(title: string, items: T[], row: (item: T) => HTMLElement): Cell {
  return items.length > 0 && h('div', {}, h('h3', {}, title), h('ul', {}, ...items.map(row)));
}

/** A button that posts the body that `form` returns, unless the operator has cancelled. */
function action(label: string, path: string, form: () => object | null = () => ({})): HTMLElement {
  return button(label, async () => {
    const body = form();
    if (!body) return;
    if (await callApi(path, body)) await refresh();
    else status.scrollIntoView({ block: 'nearest' });
  });
}

const confirmed = (question: string) => () => (confirm(question) ? {} : null);

const confirmation = (question: string, credits?: number) => () => {
  const reference = prompt(question);
  return reference === null ? null : { reference, credits };
};

function lostPayout(): object | null {
  const body = withCredits(
    'The credits that you have sent, and that a restore has lost:',
    0,
    'Your transfer’s reference:',
  );
  const sent = body && prompt('When you sent it, in your local time, as YYYY-MM-DD or YYYY-MM-DD HH:MM:');
  if (sent === null) return null;
  const [date, time = '23:59'] = sent.trim().split(/\s+/);
  return { ...body, sentMs: Date.parse(`${date}T${time}`) || 0 };
}

function withCredits(question: string, suggested: number, then: string): object | null {
  const credits = prompt(question, `${suggested}`);
  // The server explains what it accepts in place of -1.
  return credits === null ? null : confirmation(then, /^\s*\d{1,9}\s*$/.test(credits) ? Number(credits) : -1)();
}
