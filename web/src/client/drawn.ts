// One table as a page draws it. DrawnTable.cs does the same for native clients. This is a bundle of its own, which only
// a game with positions or smoothed fields loads.
import { camelCase, type GameDescription } from './description';
import type { Row } from './rows';
import { Smoother } from './smooth';
import type { Table } from './table';
import { haveReached, waits, type DrawnTimes, type Timing } from './timing';

/** A row that has come and gone between two frames is drawn once, unless that was longer ago. */
const LINGER_MS_MAX = 100;
/** Only a host that floods a page with one time could make a row's changes pile up. */
const WAITING_MAX = 512;

interface Change {
  atMs: number;
  /** The drawn time when it arrived. */
  arrivedMs: number;
  row: Row;
  exists: boolean;
}

/** Holds each change of a table back until the drawn time reaches it, and interpolates the smoothed fields. */
export class DrawnTable {
  readonly smoother: Smoother | undefined;
  readonly #table: Table;
  readonly #isOnTimeline: boolean;
  /** The changes that are not due yet, by key. */
  readonly #waiting = new Map<unknown, Change[]>();

  constructor(table: Table, { smooth, isOnTimeline }: GameDescription['tables'][number]) {
    this.smoother = smooth.length > 0 ? new Smoother(smooth.map(camelCase)) : undefined;
    this.#table = table;
    this.#isOnTimeline = !!isOnTimeline;
  }

  /**
   * Takes a change that has arrived. If it shows at once, it takes the row's earlier changes with it, and returns a
   * function that notifies the table's listeners.
   */
  change(row: Row, exists: boolean, timing: Timing, times: DrawnTimes): (() => void) | undefined {
    const key = this.#table.keyOf(row);
    if (exists) this.smoother?.change(key, this.#newest(key), row, timing, times.delayMs);
    if (this.#isOnTimeline && waits(timing)) {
      this.#postpone(key, { atMs: timing.atMs, arrivedMs: this.#drawnMs(times), row, exists });
      return undefined;
    }
    this.#release(key, exists);
    return this.#table.change(row, exists, key);
  }

  /** Shows the changes that are due, adds a notification for each, and interpolates. */
  draw(times: DrawnTimes, notifications: (() => void)[]): void {
    this.#waiting.forEach((changes, key) => this.#showDue(key, changes, times, notifications));
    this.smoother?.draw(times.smoothTimeMs, this.#table);
  }

  /** Forgets the changes that are not due yet. */
  clear(): void {
    this.#waiting.clear();
  }

  #newest(key: unknown): Row | undefined {
    const last = this.#waiting.get(key)?.at(-1);
    if (!last) return this.#table.rowOf(key);
    return last.exists ? last.row : undefined;
  }

  #postpone(key: unknown, change: Change): void {
    const changes = this.#waiting.get(key);
    if (!changes) this.#waiting.set(key, [change]);
    else if (changes.push(change) > WAITING_MAX) changes.shift();
  }

  #showDue(key: unknown, changes: Change[], times: DrawnTimes, notifications: (() => void)[]): void {
    const isNew = !this.#table.rowOf(key);
    let exists = !isNew;
    for (let next; (next = changes[0]) && haveReached(times, next.atMs, !!this.smoother); changes.shift()) {
      const isUnseen = isNew && exists && !next.exists;
      if (isUnseen && this.#drawnMs(times) - Math.max(next.atMs, next.arrivedMs) <= LINGER_MS_MAX) break;
      exists = next.exists;
      notifications.push(this.#table.change(next.row, exists, key));
    }
    if (changes.length === 0) this.#release(key, exists);
  }

  #release(key: unknown, exists: boolean): void {
    this.#waiting.delete(key);
    if (!exists) this.smoother?.remove(key);
  }

  #drawnMs({ smoothTimeMs, playersTimeMs }: DrawnTimes): number {
    return this.smoother ? smoothTimeMs : Math.min(smoothTimeMs, playersTimeMs);
  }
}
