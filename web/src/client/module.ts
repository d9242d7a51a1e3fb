import type { TabExports } from './frame';
import { call } from './table';

type Listener = (bytes: Uint8Array) => void;

/** One of the game's modules, as a page sees it. Each module defines what its bytes mean. */
export class Module {
  /** Listeners of `onMessage`. */
  readonly messages = new Listeners();
  /** Listeners of `onEvent`. */
  readonly events = new Listeners();
  readonly #name: string;
  readonly #tab: () => TabExports;
  readonly #load: () => Promise<void>;

  constructor(name: string, tab: () => TabExports, load: () => Promise<void>) {
    this.#name = name;
    this.#tab = tab;
    this.#load = load;
  }

  send(message: Uint8Array): boolean {
    return this.#tab().sendToModule(this.#name, message);
  }

  onMessage(listener: Listener): () => void {
    return this.messages.add(listener);
  }

  async load(): Promise<this> {
    await this.#load();
    return this;
  }

  request(request: Uint8Array): Uint8Array {
    return this.#tab().requestModule(this.#name, request);
  }

  onEvent(listener: Listener): () => void {
    return this.events.add(listener);
  }
}

class Listeners {
  readonly #all = new Set<Listener>();

  add(listener: Listener): () => void {
    this.#all.add(listener);
    return () => this.#all.delete(listener);
  }

  raise(bytes: Uint8Array): void {
    for (const listener of this.#all) call(() => listener(bytes));
  }
}
