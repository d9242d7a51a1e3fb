import { describe } from '@web/src/client/login';
import { counted, formatMoney, type Currency } from '@web/src/ui/money';
import { table, text } from '@web/src/ui/table';
import { messageOf } from '@web/src/interop/errors';
import { post, request, sessionTicket } from '@web/src/interop/session';
import type { Ledger } from './ledger';
import { element } from './view';

/** `HelperEarnings` of the payments module. */
interface Earnings {
  terms: Currency & { provider: string; hasHelperGrants: boolean };
  payTo: string | null;
  hours: { atMs: number; credits: number; settled: number; backed: number }[];
}

const HOUR_MS = 3_600_000;
const HOURS_MAX = 24;
const REFRESH_MS = 10_000;
const DOLLARS: Currency = { currency: 'usd', creditsPerUnit: 100 };

/** Lists the worlds that have asked for tasks in the last minutes. */
export async function showWanted(): Promise<void> {
  const worlds = await request<{ name: string; tasksPerMinute: number }[]>('/api/help-wanted', {});
  const list = worlds.map(({ name, tasksPerMinute }) => `${name} (${tasksPerMinute} tasks a minute)`).join(', ');
  text('wanted', list ? `These worlds want help: ${list}.` : 'No world of this server has tasks at the moment.');
}

/** The card that compares each hour's earnings with an estimate of its electricity. */
export class EarningsCard {
  readonly #watts = storedInput('watts');
  readonly #price = storedInput('kwh-price');
  readonly #payTo = storedInput('pay-to');
  readonly #hasPayments = describe().then(
    ({ modules }) => modules.includes('payments'),
    () => false,
  );
  readonly #hours = new Map<number, { busyMs: number; work: number }>();
  #counted = { busyMs: 0, earned: 0n };
  #earnings?: Earnings;
  #refreshAtMs = 0;

  constructor() {
    this.#payTo.addEventListener('change', () => (this.#refreshAtMs = 0));
  }

  /** Call it also while the page is hidden. */
  count({ busyMs, earned }: Ledger): void {
    const atMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
    const hour = this.#hours.get(atMs) ?? { busyMs: 0, work: 0 };
    hour.busyMs += busyMs - this.#counted.busyMs;
    hour.work += Number(earned - this.#counted.earned) / 1e6;
    this.#hours.set(atMs, hour).delete(atMs - HOURS_MAX * HOUR_MS);
    this.#counted = { busyMs, earned };
    if (Date.now() < this.#refreshAtMs) return;
    this.#refreshAtMs = Date.now() + REFRESH_MS;
    this.#refresh().catch((error: unknown) => text('pay-note', messageOf(error)));
  }

  show(): void {
    const { terms, hours = [] } = this.#earnings ?? {};
    const currency = terms ?? DOLLARS;
    const money = (credits: number) => formatMoney(credits, currency);
    const times = new Set([...this.#hours.keys(), ...hours.map(({ atMs }) => atMs)]);
    table(
      'hours',
      [...times].sort((a, b) => b - a),
      (atMs) => {
        const [own, paid] = [this.#hours.get(atMs), hours.find((hour) => hour.atMs === atMs)];
        const wattHours = ((own?.busyMs ?? 0) / HOUR_MS) * Number(this.#watts.value);
        const cost = (wattHours / 1000) * Number(this.#price.value) * currency.creditsPerUnit;
        const open = paid && terms!.provider !== 'PlayMoney' ? paid.credits - paid.settled : 0;
        return [
          new Date(atMs).toLocaleTimeString([], { timeStyle: 'short' }),
          terms ? counted(short(paid?.credits ?? 0), 'credit') : counted(short(own?.work ?? 0), 'work credit'),
          (open > 0 ? 'up to ' : '') + money((paid?.backed ?? 0) + open),
          own ? `${short(wattHours)} Wh, ${money(cost)}` : '–',
        ];
      },
    );
  }

  async #refresh(): Promise<void> {
    if (!(await this.#hasPayments)) return;
    this.#payTo.parentElement!.hidden = false;
    const payTo = this.#payTo.value.trim();
    this.#earnings = await post<Earnings>('/api/payments/helper', { ticket: await sessionTicket(), payTo });
    const payee = this.#earnings.payTo ?? payTo;
    const rest = this.#earnings.terms.hasHelperGrants ? 'earns free credit, which cannot be paid out' : 'is unpaid';
    text(
      'pay-note',
      (payee ? `Earnings go to the player ${payee}.` : 'Your earnings wait until you enter your player id.') +
        ` Only work for players who pay earns money. The rest ${rest}.`,
    );
  }
}

const short = (value: number) => value.toLocaleString('en', { maximumSignificantDigits: 3 });

function storedInput(id: string): HTMLInputElement {
  const [input, key] = [element<HTMLInputElement>(id), `egregore.lend.${id}`];
  try {
    input.value = localStorage.getItem(key) ?? input.value;
    input.addEventListener('change', () => localStorage.setItem(key, input.value));
  } catch {
    // Without storage, the value lasts for this visit.
  }
  return input;
}
