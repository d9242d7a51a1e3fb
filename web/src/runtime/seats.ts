import type { Identity } from '../client/core';
import { inputWriter, type PlayerSample } from '../client/players';
import { EgregoreError } from '../interop/errors';
import type { TabExports } from './frame';

type Input = Record<string, unknown>;
type Reducers = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

export interface SeatOptions {
  name?: string;
  number?: number;
}

interface Entry {
  id: string;
  input(): Input;
  /** The last input that .NET got, as text. */
  sent?: string;
  onJoin(): void;
  onEnd(reason: EgregoreError): void;
}

/** `ProtocolLimits.SeatsMax`. */
const SEATS_MAX = 8;

/** The further players on this device. `Seat` in npm/api.d.ts documents what a page gets. */
export class Seats {
  /** The number of the seat whose reducer is being called. */
  caller = 0;
  readonly all = new Map<number, Entry>();
  readonly #tab: TabExports;
  readonly #isSpectator: boolean;
  readonly #now: () => number;
  readonly #write: (input: Input) => Uint8Array;

  constructor(tab: TabExports, { game, isSpectator }: Identity, now: () => number) {
    this.#isSpectator = isSpectator;
    [this.#tab, this.#now, this.#write] = [tab, now, inputWriter(game.motion)];
  }

  add(calls: Reducers, { number = this.#freeNumber(), name = `Player ${number + 1}` }: SeatOptions = {}) {
    if (this.#isSpectator) throw new EgregoreError('bad-arguments', 'A spectator cannot add a seat. Join as a player.');
    if (!Number.isInteger(number) || number < 1 || number >= SEATS_MAX || this.all.has(number))
      throw new EgregoreError('bad-arguments', `A seat needs a free number from 1 to ${SEATS_MAX - 1}.`);
    return new Promise<object>((resolve, reject) => {
      const id = this.#tab.addSeat(name, number);
      const entry: Entry = { id, input: () => ({}), onJoin: () => resolve(seat), onEnd: reject };
      const ended = new Promise<EgregoreError>((end) => (entry.onEnd = end));
      const isSeated = () => this.all.get(number) === entry;
      const reducers = Object.fromEntries(
        Object.entries(calls).map(([reducer, call]) => [
          reducer,
          async (...args: unknown[]) => {
            if (!isSeated()) throw await ended;
            this.caller = number;
            const result = call(...args);
            this.caller = 0;
            return result;
          },
        ]),
      );
      const move = (wish: Input | (() => Input)) => {
        entry.input = typeof wish === 'function' ? wish : () => wish;
        this.#sample(number);
      };
      const leave = () => {
        if (!isSeated()) return;
        this.#tab.leaveSeat(number);
        this.end(number, new EgregoreError('left', `${name} has left.`));
      };
      // A promise would mistake a seat with `then` for a promise.
      const seat = { ...reducers, then: undefined, id, number, reducers, ended, move, leave };
      void ended.then(reject);
      this.all.set(number, entry);
    });
  }

  /** Passes on the inputs that have changed. */
  sample(): void {
    for (const number of this.all.keys()) this.#sample(number);
  }

  /** A seat has joined once it is among a frame's local players. Until then, a bot may play it. */
  show(players: PlayerSample[]): void {
    for (const { id, onJoin } of this.all.values())
      if (players.some((player) => player.id === id && player.way === null)) onJoin();
  }

  end(number: number, reason: EgregoreError): void {
    this.all.get(number)?.onEnd(reason);
    this.all.delete(number);
  }

  #sample(number: number): void {
    const entry = this.all.get(number);
    if (!entry) return;
    const input = this.#write(entry.input());
    if (entry.sent !== input.join()) this.#tab.moveSeat(number, this.#now(), input);
    entry.sent = input.join();
  }

  #freeNumber(): number {
    let number = 1;
    while (this.all.has(number)) number++;
    return number;
  }
}
