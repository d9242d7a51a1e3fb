import { keyOf } from '../client/table';

/** A row as the API returns it: values by column. */
export type Row = Readonly<Record<string, unknown>>;

/** How long a change is highlighted, in milliseconds. */
export const SHOWN_MS = 2000;

/** A table's latest rows, and their recent changes. */
export class Rows {
  all: readonly Row[] = [];
  private readonly key: string;
  private known: ReadonlyMap<string, Row> | null = null;
  private readonly changes = new Map<string, Map<string, number>>();

  constructor(key: string) {
    this.key = key;
  }

  update(rows: readonly Row[], nowMs: number): void {
    const known = new Map(rows.map((row) => [textOf(keyOf(row, this.key)), row]));
    for (const [key, row] of this.known ? known : []) {
      const before = this.known!.get(key);
      for (const column of Object.keys(row)) {
        if (before && isSame(before[column], row[column])) continue;
        if (!this.changes.has(key)) this.changes.set(key, new Map());
        this.changes.get(key)!.set(column, nowMs);
      }
    }
    for (const [key, columns] of this.changes)
      if (!known.has(key) || nowMs - Math.max(...columns.values()) > SHOWN_MS) this.changes.delete(key);
    this.known = known;
    this.all = rows;
  }

  hasChanged(row: Row, column: string, nowMs: number): boolean {
    return nowMs - (this.changes.get(textOf(keyOf(row, this.key)))?.get(column) ?? -Infinity) <= SHOWN_MS;
  }
}

const isSame = (a: unknown, b: unknown) => a === b || (typeof a === 'object' && textOf(a) === textOf(b));

/** Formats a value for a table cell. */
export function textOf(value: unknown): string {
  if (value === null || value === undefined) return '–';
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Returns the rows that contain every word of the text. `shown` formats a value as it is displayed. */
export function matching(rows: readonly Row[], text: string, shown: (value: unknown) => string): readonly Row[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return rows;
  return rows.filter((row) => {
    const all = Object.values(row).map(shown).join('\n').toLowerCase();
    return words.every((word) => all.includes(word));
  });
}
