// What a page draws: rows and events, each when the drawn time reaches its transaction. Timeline.cs does the same for
// native clients. See docs/concepts/timeline.md.
import { camelCase, type GameDescription } from './description';
import type { DrawnTable } from './drawn';
import type { Row } from './rows';
import { Table } from './table';
import { haveReached, type DrawnTimes, type EventTiming, type Timing } from './timing';

/** Only a host that floods a page with one time could make events pile up. */
const EVENTS_MAX = 10_000;

/** Whether a table's rows wait for the drawn time, or are interpolated. Other tables show each change on arrival. */
export function isDrawn({ isOnTimeline, smooth }: GameDescription['tables'][number]): boolean {
  return isOnTimeline || smooth.length > 0;
}

export class Timeline {
  readonly tables: readonly Table[];
  /** By the index of their table. */
  readonly drawn: readonly (DrawnTable | undefined)[];
  readonly #events: { play: () => void; timing: EventTiming | undefined }[] = [];
  #times: DrawnTimes = { smoothTimeMs: 0, playersTimeMs: 0, delayMs: 0 };

  /** The class is needed only if a table {@link isDrawn}. */
  constructor({ tables }: GameDescription, Drawn: typeof DrawnTable | undefined) {
    this.tables = tables.map(({ key }) => new Table(camelCase(key)));
    this.drawn = tables.map((table, i) => (isDrawn(table) ? new Drawn!(this.tables[i]!, table) : undefined));
  }

  /** Takes a change that has arrived. If it shows at once, returns a function that notifies the table's listeners. */
  change(index: number, row: Row, exists: boolean, timing: Timing): (() => void) | undefined {
    const drawn = this.drawn[index];
    return drawn ? drawn.change(row, exists, timing, this.#times) : this.tables[index]!.change(row, exists);
  }

  /** Without a timing, an event waits only for the earlier ones. A predicted one overtakes those with a timing. */
  addEvent(play: () => void, timing?: EventTiming, isPredicted = false): void {
    const index = isPredicted ? this.#events.findIndex((waiting) => waiting.timing) : -1;
    this.#events.splice(index < 0 ? this.#events.length : index, 0, { play, timing });
  }

  /**
   * Draws a frame: runs the functions that pass new changes to {@link change}, shows those that are due, and
   * interpolates. Returns a function for each shown change, which notifies the table's listeners.
   */
  draw(times: DrawnTimes, arrivals: (() => (() => void) | undefined)[]): (() => void)[] {
    this.#times = times;
    const notifications = arrivals.flatMap((arrive) => arrive() ?? []);
    for (const drawn of this.drawn) drawn?.draw(times, notifications);
    return notifications;
  }

  /** Takes the events that are due. */
  takeEvents(): (() => void)[] {
    const events = this.#events;
    let due = Math.max(0, events.length - EVENTS_MAX);
    for (; due < events.length; due++) {
      const { timing } = events[due]!;
      if (timing && !haveReached(this.#times, timing.atMs, timing.isInterpolated)) break;
    }
    return events.splice(0, due).map(({ play }) => play);
  }

  /** Returns a function for each row, which deletes it at once and returns its notification. */
  clear(): (() => () => void)[] {
    for (const drawn of this.drawn) drawn?.clear();
    return this.tables.flatMap((table) => table.map((row) => () => table.change(row, false)));
  }
}
