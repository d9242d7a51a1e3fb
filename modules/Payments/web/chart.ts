import { h } from '@web/src/ui/dom';
import type { Wallet } from './types';
import { day, note, number } from './widgets';

/** One bar for each day; nothing if all are empty. */
export function chart(days: Wallet['days'], series: 'earned' | 'spent', title: string): HTMLElement | false {
  const values = days.map((one) => one[series]);
  const [sum, most] = [values.reduce((a, b) => a + b), Math.max(...values)];
  if (most === 0) return false;
  const bars = days.map((one) => {
    const bar = h('i', { title: `${day(one.atMs)}: ${number(one[series])}` });
    bar.style.height = `${(100 * one[series]) / most}%`;
    return bar;
  });
  const caption = `${title} in ${days.length} days: ${number(sum)}, at most ${number(most)} a day`;
  return h(
    'figure',
    { className: series },
    h('figcaption', {}, caption),
    h('div', { ariaHidden: 'true' }, ...bars),
    note(h('span', {}, day(days[0]!.atMs)), h('span', {}, 'today')),
  );
}
