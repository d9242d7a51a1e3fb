import type { Field } from './description';
import { RowFormat, type Row } from './rows';
import { call } from './table';

/** What a page calls to listen to an event. Returns a function that unsubscribes. */
export type OnEvent = (listener: Listener) => () => void;

/** `confirmed` resolves with true once the server has confirmed the event, and with false if it is cancelled. */
type Listener = (event: Row, confirmed: Promise<boolean>) => void;

/** One `[Event]` of the game, and its listeners. */
export class GameEvent {
  readonly #format: RowFormat;
  readonly #listeners = new Set<Listener>();

  constructor(fields: readonly Field[]) {
    this.#format = new RowFormat(fields);
  }

  readonly on: OnEvent = (listener) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  raise(bytes: Uint8Array, confirmed = Promise.resolve(true)): void {
    const event = this.#format.read(bytes);
    for (const listener of [...this.#listeners]) call(() => listener(event, confirmed));
  }
}
