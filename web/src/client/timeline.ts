// What a page draws: rows and events, each when the drawn time reaches its transaction. Timeline.cs and DrawnTable.cs
// do the same for native clients. See docs/concepts/timeline.md.
import type { Frame } from './core';
import { camelCase, type GameDescription } from './description';
import type { Row } from './rows';
import { Smoother } from './smooth';
import { Table } from './table';
import { waits, type EventTiming, type Timing } from './timing';

/** After the server's clock was set back, a change must not wait for the old time to come again. */
const WAIT_MS_MAX = 2_000;
/** A row that has come and gone between two frames is drawn once, unless that was longer ago. */
const LINGER_MS_MAX = 100;
/** Only a host that floods a page with one time could make a row's changes, or events, pile up. */
const WAITING_MAX = 512;
const EVENTS_MAX = 10_000;

type Times = Pick<Frame, 'smoothTimeMs' | 'playersTimeMs' | 'delayMs'>;

interface Change {
  atMs: number;
  /** The drawn time when it arrived. */
  arrivedMs: number;
  row: Row;
  exists: boolean;
}

export class Timeline {
  readonly tables: readonly Table[];
  readonly smoothers: readonly (Smoother | undefined)[];
  /** For each table on the timeline: the changes that are not due yet, by key. */
  readonly #waiting: readonly (Map<unknown, Change[]> | undefined)[];
  readonly #events: { play: () => void; timing: EventTiming | undefined }[] = [];
  #times: Times = { smoothTimeMs: 0, playersTimeMs: 0, delayMs: 0 };

  constructor({ tables }: GameDescription) {
    this.smoothers = tables.map(({ smooth }) => (smooth.length > 0 ? new Smoother(smooth.map(camelCase)) : undefined));
    this.tables = tables.map(({ key }) => new Table(camelCase(key)));
    this.#waiting = tables.map(({ isOnTimeline }) => isOnTimeline && new Map());
  }

  /**
   * Takes a change that has arrived. If it shows at once, it takes the row's earlier changes with it, and returns a
   * function that notifies the table's listeners.
   */
  change(index: number, row: Row, exists: boolean, timing: Timing): (() => void) | undefined {
    const [table, smoother, waiting] = [this.tables[index]!, this.smoothers[index], this.#waiting[index]];
    const key = table.keyOf(row);
    const changes = waiting?.get(key);
    if (smoother && exists) {
      const last = changes?.at(-1);
      const before = last ? (last.exists ? last.row : undefined) : table.rowOf(key);
      smoother.change(key, before, row, timing, this.#times.delayMs);
    }
    if (waiting && waits(timing)) {
      const change = { atMs: timing.atMs, arrivedMs: this.#drawnMs(index), row, exists };
      if (!changes) waiting.set(key, [change]);
      else if (changes.push(change) > WAITING_MAX) changes.shift();
      return undefined;
    }
    waiting?.delete(key);
    if (!exists) smoother?.remove(key);
    return table.change(row, exists, key);
  }

  /** Without a timing, an event waits only for the earlier ones. */
  addEvent(play: () => void, timing?: EventTiming): void {
    this.#events.push({ play, timing });
  }

  /**
   * Draws a frame: runs the functions that pass new changes to {@link change}, shows those that are due, and
   * interpolates. Returns a function for each shown change, which notifies the table's listeners.
   */
  draw(times: Times, arrivals: (() => (() => void) | undefined)[]): (() => void)[] {
    this.#times = times;
    const notifications = arrivals.map((arrive) => arrive()).filter((notify) => notify !== undefined);
    this.#waiting.forEach((waiting, index) =>
      waiting?.forEach((changes, key) => this.#showDue(index, key, changes, notifications)),
    );
    this.smoothers.forEach((smoother, index) => smoother?.draw(times.smoothTimeMs, this.tables[index]!));
    return notifications;
  }

  /** Takes the events that are due. */
  takeEvents(): (() => void)[] {
    const events = this.#events;
    let due = Math.max(0, events.length - EVENTS_MAX);
    for (; due < events.length; due++) {
      const { timing } = events[due]!;
      if (timing && !this.#hasReached(timing.atMs, timing.isInterpolated)) break;
    }
    return events.splice(0, due).map(({ play }) => play);
  }

  /** Returns a function for each row, which deletes it at once and returns its notification. */
  clear(): (() => () => void)[] {
    this.#waiting.forEach((waiting) => waiting?.clear());
    return this.tables.flatMap((table) => table.map((row) => () => table.change(row, false)));
  }

  #showDue(index: number, key: unknown, changes: Change[], notifications: (() => void)[]): void {
    const [table, smoother] = [this.tables[index]!, this.smoothers[index]];
    const isNew = !table.rowOf(key);
    let exists = !isNew;
    for (let next; (next = changes[0]) && this.#hasReached(next.atMs, !!smoother); changes.shift()) {
      const isUnseen = isNew && exists && !next.exists;
      if (isUnseen && this.#drawnMs(index) - Math.max(next.atMs, next.arrivedMs) <= LINGER_MS_MAX) break;
      exists = next.exists;
      notifications.push(table.change(next.row, exists, key));
    }
    if (changes.length > 0) return;
    this.#waiting[index]!.delete(key);
    if (!exists) smoother?.remove(key);
  }

  #drawnMs(index: number): number {
    const { smoothTimeMs, playersTimeMs } = this.#times;
    return this.smoothers[index] ? smoothTimeMs : Math.min(smoothTimeMs, playersTimeMs);
  }

  #hasReached(atMs: number, isInterpolated: boolean): boolean {
    const { smoothTimeMs, playersTimeMs, delayMs } = this.#times;
    const waitMs = atMs - (isInterpolated ? smoothTimeMs : playersTimeMs);
    return waitMs <= 0 || waitMs > delayMs + WAIT_MS_MAX;
  }
}
