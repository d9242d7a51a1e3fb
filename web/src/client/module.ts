import { call } from './table';

type Listener = (bytes: Uint8Array) => void;

/** What a module needs of its world. */
interface ModuleWorld {
  send(message: Uint8Array): boolean;
  request(request: Uint8Array): Uint8Array;
  load(): Promise<void>;
}

/** One of the game's modules, as a page sees it. Each module defines what its bytes mean. */
export class Module {
  /** Listeners of `onMessage`. */
  readonly messages = new Listeners();
  /** Listeners of `onEvent`. */
  readonly events = new Listeners();
  readonly send: ModuleWorld['send'];
  readonly request: ModuleWorld['request'];
  readonly load: () => Promise<this>;

  constructor({ send, request, load }: ModuleWorld) {
    [this.send, this.request] = [send, request];
    this.load = () => load().then(() => this);
  }

  onMessage(listener: Listener): () => void {
    return this.messages.add(listener);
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
