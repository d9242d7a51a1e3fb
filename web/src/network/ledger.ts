import type { Traffic } from '../../npm/api';
import type { Share } from './share';

/** Further causes are counted together. */
const CAUSES_MAX = 512;

interface Entry extends Pick<Share, 'kind' | 'name' | 'count'> {
  in: number;
  out: number;
  fields: Map<string, number>;
}

/** The bytes of a period, by their cause. */
export class Ledger {
  readonly entries = new Map<string, Entry>();

  add(direction: 'in' | 'out', { kind, name, bytes, count, fields }: Share): void {
    if (this.entries.size >= CAUSES_MAX && !this.entries.has(`${kind} ${name}`)) [kind, name] = ['engine', 'Other'];
    const key = `${kind} ${name}`;
    let entry = this.entries.get(key);
    if (!entry) this.entries.set(key, (entry = { kind, name, count: 0, in: 0, out: 0, fields: new Map() }));
    entry[direction] += bytes;
    entry.count += count;
    for (const [field, taken] of fields ?? []) entry.fields.set(field, (entry.fields.get(field) ?? 0) + taken);
  }
}

/** Combines the totals with the rates of recent periods, which have lasted `seconds`. The costliest comes first. */
export function listTraffic(total: Ledger, recent: readonly Ledger[], seconds: number): Traffic[] {
  const list = Array.from(total.entries, ([key, entry]): Traffic => {
    const entries = recent.flatMap((ledger) => ledger.entries.get(key) ?? []);
    const rate = (read: (entry: Entry) => number) => entries.reduce((sum, one) => sum + read(one), 0) / seconds;
    const fields = Array.from(entry.fields, ([name, bytes]) => ({
      name,
      bytes,
      bytesPerSecond: rate((one) => one.fields.get(name) ?? 0),
    }));
    return {
      kind: entry.kind,
      name: entry.name,
      perSecond: { bytesIn: rate((one) => one.in), bytesOut: rate((one) => one.out), count: rate((one) => one.count) },
      total: { bytesIn: entry.in, bytesOut: entry.out, count: entry.count },
      fields: fields.sort((a, b) => b.bytesPerSecond - a.bytesPerSecond || b.bytes - a.bytes),
    };
  });
  return sortTraffic(sortTraffic(list, 'total'), 'perSecond');
}

/** The monitor's own traffic comes last. */
export function sortTraffic(list: readonly Traffic[], by: 'perSecond' | 'total'): Traffic[] {
  const cost = (one: Traffic) => (one.kind === 'monitor' ? -1 : one[by].bytesIn + one[by].bytesOut);
  return list.toSorted((a, b) => cost(b) - cost(a));
}
