// The page's end of the worker in which its servers run. It forwards on events, so it works in a hidden tab.
import type { PausableClock } from './clock';
import { batching, type Command, type Report, type ServerCommand, type ServerReport } from './commands';
import { page } from './page';
import type { Pipe, PipeListener, Server, ServerEvents, ServerSetup } from './types';
import script from './worker?worker&url';

/** What one player may have on its way to the worker. Beyond that, its datagrams are lost, and its pipe closes. */
export const QUEUED_BYTES_MAX = 4 * 1024 * 1024;
/** Each command counts as this many bytes more. */
const COMMAND_BYTES = 1024;
/** The worker confirms a player's commands in portions of this size. */
const PORTION_BYTES = 256 * 1024;
/** A stalled download fails after this long. A successor then resigns, so that the host appoints another. */
export const BOOT_MS_MAX = 180_000;

let current: ServerWorker | null = null;
let lastNumber = 0;

const worker = () => (current ??= new ServerWorker());

/** Downloads and starts the server's program. Rejects with `load-failed`; another call then tries again. */
export async function loadServer(): Promise<void> {
  return worker().booted.promise;
}

/** As {@link loadServer}, and also runs the code of a start once, so that the real one is quick. */
export async function preloadServer(): Promise<void> {
  return worker().warm();
}

export function startServer(setup: ServerSetup): WorkerServer {
  return new WorkerServer(worker(), setup);
}

class Deferred {
  resolve!: () => void;
  reject!: (error: Error) => void;
  readonly promise = new Promise<void>((resolve, reject) => Object.assign(this, { resolve, reject }));

  constructor() {
    this.promise.catch(() => {});
  }
}

class ServerWorker {
  readonly servers = new Map<number, WorkerServer>();
  readonly booted = new Deferred();
  readonly #worker = spawn(new URL(script, location.href));
  readonly post = batching<Command>((commands) => this.#worker.postMessage(commands));
  #warmed: Deferred | undefined;

  constructor() {
    this.#worker.onmessage = ({ data }: MessageEvent<Report[]>) => data.forEach((report) => this.#receive(report));
    this.#worker.onerror = ({ message }) => this.#crash(message || 'its worker did not load');
    this.post({ type: 'boot', game: page.game, root: page.address('') });
    const deadline = setTimeout(() => this.#crash('its download took too long'), BOOT_MS_MAX);
    void Promise.allSettled([this.booted.promise]).then(() => clearTimeout(deadline));
  }

  warm(): Promise<void> {
    if (!this.#warmed) this.post({ type: 'warm' });
    return (this.#warmed ??= new Deferred()).promise;
  }

  #receive(report: Report): void {
    if (report.type === 'booted') this.booted.resolve();
    else if (report.type === 'warmed') this.#warmed!.resolve();
    else if (report.type === 'crashed') this.#crash(report.text);
    else this.servers.get(report.server)?.receive(report);
  }

  #crash(reason: string): void {
    this.#worker.terminate();
    if (current === this) current = null;
    const text = `This device cannot run the room (${reason}). Reload the page to try again.`;
    for (const waiting of [this.booted, this.#warmed]) waiting?.reject(page.error('load-failed', text));
    for (const server of this.servers.values()) server.receive({ type: 'failed', code: 'load-failed', text });
  }
}

function spawn(address: URL): Worker {
  if (address.origin === origin) return new Worker(address, { type: 'module', name: 'server' });
  // A page cannot start a worker from a script of another origin, and a sandboxed frame not even from a blob's module.
  // The first messages wait for the import.
  const loader = `const early = [], keep = ({ data }) => early.push(data);
    addEventListener('message', keep);
    import(${JSON.stringify(address)}).then(() => {
      removeEventListener('message', keep);
      for (const data of early) dispatchEvent(new MessageEvent('message', { data }));
    }, reportError);`;
  return new Worker(URL.createObjectURL(new Blob([loader], { type: 'text/javascript' })), { name: 'server' });
}

export class WorkerServer implements Server {
  readonly #started = new Deferred();
  /** Resolves when it answers without delay, or has stopped. */
  readonly started = this.#started.promise;
  readonly #number = ++lastNumber;
  readonly #worker: ServerWorker;
  readonly #events: ServerEvents;
  readonly #listeners = new Map<number, PipeListener>();
  readonly #queuedBytes = new Map<string, number>();

  constructor(worker: ServerWorker, { onCommit, onPlayers, onFailed, ...setup }: ServerSetup) {
    [this.#worker, this.#events] = [worker, { onCommit, onPlayers, onFailed }];
    worker.servers.set(this.#number, this);
    this.#post({ type: 'start', setup: { ...setup, files: new Map(setup.files) } });
  }

  connect(player: string, listener: PipeListener): Pipe {
    const pipe = ++lastNumber;
    this.#listeners.set(pipe, listener);
    let isOpen = this.#charge(player, 0);
    const close = () => {
      if (isOpen) this.#post({ type: 'close', pipe });
      isOpen = false;
    };
    const overflow = () => {
      close();
      queueMicrotask(() => this.receive({ type: 'closed', pipe }));
    };
    if (isOpen) this.#post({ type: 'connect', pipe, player });
    else overflow();
    return {
      send: (bytes, isDatagram) => {
        if (!isOpen) return;
        if (this.#charge(player, bytes.length)) this.#post({ type: 'send', pipe, bytes: bytes.slice(), isDatagram });
        else if (!isDatagram) overflow();
      },
      close: () => {
        this.#listeners.delete(pipe);
        close();
      },
    };
  }

  stored(number: number): void {
    this.#post({ type: 'stored', number });
  }

  /** Pauses or resumes as that clock just has. */
  follow({ isPaused, pausedMs }: PausableClock): void {
    this.#post({ type: 'pause', isPaused, pausedMs });
  }

  stop(): void {
    this.#post({ type: 'stop' });
    this.#worker.servers.delete(this.#number);
    this.#listeners.clear();
    this.#started.resolve();
  }

  receive(report: ServerReport): void {
    switch (report.type) {
      case 'started':
        return this.#started.resolve();
      case 'message':
        return this.#listeners.get(report.pipe)?.message(report.bytes, report.isDatagram);
      case 'closed':
        this.#listeners.get(report.pipe)?.closed();
        return void this.#listeners.delete(report.pipe);
      case 'commit':
        return this.#events.onCommit(report.commit);
      case 'players':
        return this.#events.onPlayers?.(report.players);
      case 'drained':
        return void this.#queuedBytes.set(report.player, this.#queuedBytes.get(report.player)! - PORTION_BYTES);
      case 'failed':
        this.stop();
        return this.#events.onFailed(page.error(report.code, report.text));
    }
  }

  /** Returns false if the player has too much on its way already. */
  #charge(player: string, bytes: number): boolean {
    const before = this.#queuedBytes.get(player) ?? 0;
    const after = before + COMMAND_BYTES + bytes;
    if (after > QUEUED_BYTES_MAX) return false;
    this.#queuedBytes.set(player, after);
    if (Math.floor(after / PORTION_BYTES) > Math.floor(before / PORTION_BYTES)) this.#post({ type: 'drain', player });
    return true;
  }

  #post(command: ServerCommand): void {
    this.#worker.post({ ...command, server: this.#number });
  }
}
