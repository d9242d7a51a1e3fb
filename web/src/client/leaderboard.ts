// A bundle of its own, which /egregore.js loads with a game that has leaderboards.
import type { LeaderboardEntry, LeaderboardOptions } from '../../npm/api';
import type { Row } from './rows';
import { call, logError, type Table } from './table';

/** The bounds of `LeaderboardViews`. */
const SLOTS_MAX = 8;
const TOP_MAX = 100;
const AROUND_MAX = 10;
/** How long a request waits after a transient failure. */
const RETRY_MS = 2_000;

/** A row of the engine's table `leaderboard_views`. */
interface View extends Row {
  board: string;
  per: string;
  top: number;
  around: number;
  count: number;
  own: number;
  ranks: number[];
  scores: number[];
  keys: string[];
  players: string[];
  names: string[];
}

type Request = [board: string, per: string, top: number, around: number];

/** What leaderboards need of their world. */
export interface LeaderboardWorld {
  readonly self: string;
  readonly status: string;
  readonly tables: Readonly<Record<string, Table>>;
  readonly reducers: Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;
}

const slotsByWorld = new WeakMap<LeaderboardWorld, Set<number>>();

function checkCount(name: string, value: number, max: number): void {
  if (!Number.isInteger(value) || value < 0 || value > max)
    throw new RangeError(`A leaderboard's ${name} is ${value}; it must be a whole number from 0 to ${max}.`);
}

/** A live view of a leaderboard. It keeps its last entries while the page is disconnected. */
export class Leaderboard {
  top: readonly LeaderboardEntry[] = [];
  around: readonly LeaderboardEntry[] = [];
  own: LeaderboardEntry | undefined;
  count = 0;
  isLoaded = false;
  readonly #world: LeaderboardWorld;
  readonly #slots: Set<number>;
  readonly #slot: number;
  readonly #request: Request;
  readonly #listeners = new Set<() => void>();
  readonly #stop: () => void;
  #isRequesting = false;
  #isClosed = false;

  constructor(world: LeaderboardWorld, name: string, { top = 10, around = 2, per = '' }: LeaderboardOptions) {
    const views = world.tables['leaderboardViews']!;
    checkCount('top', top, TOP_MAX);
    checkCount('around', around, AROUND_MAX);
    this.#slots = slotsByWorld.get(world) ?? new Set();
    slotsByWorld.set(world, this.#slots);
    let slot = 0;
    while (this.#slots.has(slot)) slot++;
    if (slot === SLOTS_MAX) throw new TypeError(`A page watches at most ${SLOTS_MAX} leaderboards: close one.`);
    this.#slots.add(slot);
    [this.#world, this.#slot, this.#request] = [world, slot, [name, String(per), top, around]];
    const id = `${world.self}:${slot}`;
    this.#stop = views.onChange((now, before) => {
      if ((now ?? before)!['id'] !== id) return;
      // The server forgets the request when it restarts, and when the player moves to another zone.
      if (!now) this.#sendRequest();
      else if (this.#matchesRequest(now as View) && (now as View).count >= 0) this.#show(now as View);
    });
    this.#sendRequest();
  }

  /** Calls back now if the entries have arrived, and after each change. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    const own = () => listener();
    this.#listeners.add(own);
    if (this.isLoaded) call(own);
    return () => this.#listeners.delete(own);
  }

  /** Ends the updates. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stop();
    this.#slots.delete(this.#slot);
    // If this fails, the server forgets the request with the session.
    this.#watch(['', '', 0, 0]).catch(() => {});
  }

  #matchesRequest(view: View | undefined): boolean {
    return [view?.board, view?.per, view?.top, view?.around].every((value, i) => value === this.#request[i]);
  }

  #watch(request: Request): Promise<unknown> {
    return this.#world.reducers['watchLeaderboard']!(this.#slot, ...request);
  }

  #sendRequest(): void {
    if (this.#isRequesting || this.#isClosed || this.#world.status === 'refused') return;
    this.#isRequesting = true;
    const checkLater = () => {
      this.#isRequesting = false;
      setTimeout(() => {
        const view = this.#world.tables['leaderboardViews']!.get(`${this.#world.self}:${this.#slot}`);
        if (!this.#matchesRequest(view as View | undefined)) this.#sendRequest();
      }, RETRY_MS);
    };
    this.#watch(this.#request).then(checkLater, (error: Error & { code?: string }) => {
      if (error.code === 'rejected' || error.code === 'bad-arguments') logError(error);
      else checkLater();
    });
  }

  #show({ top, count, own, ranks, scores, keys, players, names }: View): void {
    const entries = ranks.map((rank, i) => ({
      rank,
      player: players[i] || null,
      name: names[i] || players[i]!.slice(0, 6) || keys[i]!,
      score: scores[i]!,
      key: keys[i]!,
    }));
    const split = Math.min(top, count);
    [this.top, this.around, this.own] = [entries.slice(0, split), entries.slice(split), entries[own]];
    [this.count, this.isLoaded] = [count, true];
    for (const listener of this.#listeners) call(listener);
  }
}
