import { h } from '@web/src/ui/dom';
import { counted, formatMoney } from '@web/src/ui/money';
import styles from './payments.css?inline';
import type { Order, Terms } from './types';

export type Cell = Node | string | false;

const sheet = new CSSStyleSheet();
sheet.replaceSync(styles);
document.adoptedStyleSheets.push(sheet);

/** Never rounds up, and never shows a helper's small earnings as 0. */
export function number(value: number): string {
  const digits = Math.abs(value) < 0.01 ? 6 : 2;
  return (value || 0).toLocaleString('en', { maximumFractionDigits: digits, roundingMode: 'trunc' });
}

export const inCredits = (value: number, noun = 'credit') => counted(number(value), noun);

/** As in `500 credits ($5.00)`. */
export function price(credits: number, terms: Terms): string {
  const money = terms.provider === 'PlayMoney' || credits === 0 ? '' : ` (${formatMoney(credits, terms)})`;
  return inCredits(credits) + money;
}

export const afterHold = ({ holdDays }: Terms) => (holdDays > 0 ? `after ${counted(holdDays, 'day')}` : 'at once');

/** The question, its consequence and the button's label, for a dialog. */
export const returnConfirmation = ({ title }: Order): [string, string, string] => [
  `Return “${title}”?`,
  'You get your credits back. If you buy it again, that purchase is final.',
  'Return it',
];

export const day = (atMs: number) => new Date(atMs).toLocaleDateString(undefined, { dateStyle: 'medium' });

export const note = (...parts: Cell[]) => h('p', { className: 'small' }, ...parts);

export const warning = (text: string) => h('p', { className: 'warning' }, text);

export function statList(values: [label: string, value: string][]): HTMLElement {
  return h('dl', {}, ...values.map(([label, value]) => h('div', {}, h('dt', {}, label), h('dd', {}, value))));
}

/** A row of a list: what it is, the details below it, and an amount or actions on the right. */
export function entry(title: Cell, details: Cell, ...end: Cell[]): HTMLElement {
  return h('li', {}, h('div', {}, title, note(details)), h('span', {}, ...end));
}

/** A form of one labelled field. The browser checks its bounds. */
export function field(
  label: string,
  properties: Partial<HTMLInputElement>,
  action: string,
  submit: (value: string) => unknown,
): HTMLElement {
  const input = h('input', { required: true, ...properties });
  const onsubmit = (event: Event) => (event.preventDefault(), void submit(input.value));
  return h('form', { onsubmit }, h('label', {}, label, input), h('button', {}, action));
}

export function between(min: number, max: number, value: number): Partial<HTMLInputElement> {
  return { type: 'number', min: `${min}`, max: `${max}`, value: `${value}` };
}
