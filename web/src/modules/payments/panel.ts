import { button, h } from '../../dashboard/dom';
import { askAsOperator, hasKey, keepKey, needsKey } from '../../dashboard/key';
import { formatMoney } from '../../dashboard/money';
import type { Overview } from './types';
import { day, entry, field, figures, note, number, warning, type Cell } from './widgets';

const REFRESH_MS = 30_000;

const books = h('div', { className: 'payments' });
const status = h('p', { role: 'status' });
const login = field('API key', { type: 'password', autocomplete: 'off' }, 'Show the books', (key) => {
  keepKey(key);
  void refresh();
});
let refreshAtMs = 0;

/** The dashboard's panel. Its figures are not in the public report, but need an API key. */
export function render(element: HTMLElement): void {
  if (!element.firstChild) element.append(h('div', { className: 'payments' }, h('div', {}, login), status, books));
  if (hasKey() && Date.now() >= refreshAtMs && !books.contains(document.activeElement)) void refresh();
}

/** Returns null after it has shown why the request failed. */
async function ask(path: string, posted?: object): Promise<Response | null> {
  const answer = await askAsOperator(`/api/payments/${path}`, posted).catch(() => null);
  login.parentElement!.hidden = !needsKey(answer);
  if (needsKey(answer)) refreshAtMs = Infinity;
  const problem = answer?.ok ? { detail: '' } : ((await answer?.json().catch(() => null)) as { detail: string } | null);
  status.textContent = answer?.status === 401 ? 'That key is not valid.' : (problem?.detail ?? 'No answer.');
  return answer?.ok ? answer : null;
}

async function refresh(): Promise<void> {
  refreshAtMs = Date.now() + REFRESH_MS;
  const overview = (await (await ask('overview'))?.json()) as Overview | undefined;
  if (overview) books.replaceChildren(...[...totals(overview), ...queues(overview)].filter((part) => part !== false));
}

function totals({ terms, alerts, balances, debts, liabilities, economics, reconciledMs }: Overview): Cell[] {
  const money = (credits: number) => formatMoney(credits, terms);
  const { playerHours, income, creators, helpers, fees, hosting, cloud } = economics;
  const hourly = (credits: number) => (playerHours > 0 ? money(credits / playerHours) : '–');
  return [
    ...alerts.map(warning),
    terms.provider === 'PlayMoney' && note('No payment provider is set up, so players use play money.'),
    figures([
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
    figures([
      ['Income per player-hour', hourly(income)],
      ['Cost per player-hour', hourly(creators + helpers + fees + hosting)],
      ['Income', money(income)],
      ['Creators', money(creators)],
      ['Fees', money(fees)],
      ['Hosting', money(hosting)],
      ['Helpers', money(helpers)],
      ['Their work in a cloud', money(cloud)],
    ]),
    terms.provider === 'Stripe' && note(`Reconciled on ${day(reconciledMs)}. `, action('Reconcile now', 'reconcile')),
  ];
}

function queues({ terms, mismatches, disputes, debtors, claimants, frozen, deposits, payouts }: Overview): Cell[] {
  const money = (credits: number) => formatMoney(credits, terms);
  return [
    list('Mismatches', mismatches, ({ id, what }) => entry(what, id, action('Dismiss', `mismatches/${id}/dismiss`))),
    list('Disputes', disputes, ({ state, charge, player, credits }) =>
      entry(state === 'Disputed' ? 'Open' : 'Lost', `${charge} of ${player}`, money(credits)),
    ),
    list('Debts', debtors, ({ player, credits }) => entry(player, '', money(credits))),
    list('Refunds that sellers owe', claimants, ({ player, credits }) =>
      entry(player, money(credits), action('Cover with free credit', `players/${player}/cover`)),
    ),
    list('Frozen wallets', frozen, (player) => entry(player, '', action('Unfreeze', `players/${player}/unfreeze`))),
    terms.provider === 'Manual' && field('The reference of a deposit that is not listed', {}, 'Record', record),
    list('Expected deposits', deposits, ({ id, atMs, credits }) =>
      entry(
        `${money(credits)}, reference ${id}`,
        day(atMs),
        action('Received', `deposits/${id}/record`, 'The reference of the payment:', credits),
        action('Cancel', `deposits/${id}/record`, 'The reason:'),
      ),
    ),
    list('Pending payouts', payouts, ({ id, atMs, credits, payee, player, provider }) =>
      entry(
        `${money(credits)} to ${payee}`,
        `${day(atMs)} · ${id} · ${player}${frozen.includes(player) ? ' (frozen)' : ''}`,
        provider === 'Manual' && action('Sent', `payouts/${id}/record`, 'The reference of your transfer:'),
        provider === 'Manual' && action('Decline', `payouts/${id}/decline`, 'The reason, which the player reads:'),
      ),
    ),
  ];
}

async function record(deposit: string): Promise<void> {
  const credits = Number(prompt('The credits that you have received:'));
  const reference = credits > 0 && prompt('The reference of the payment:');
  const path = `deposits/${encodeURIComponent(deposit.trim())}/record`;
  if (reference && (await ask(path, { credits, reference }))) await refresh();
}

function list<T>(title: string, items: T[], row: (item: T) => HTMLElement): Cell {
  return items.length > 0 && h('div', {}, h('h3', {}, title), h('ul', {}, ...items.map(row)));
}

function action(label: string, path: string, question?: string, credits = 0): HTMLElement {
  return button(label, async () => {
    const reference = question && prompt(question);
    if (reference !== null && (await ask(path, { reference, credits }))) await refresh();
  });
}
