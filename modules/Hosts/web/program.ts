// Boots the server's core in a worker or in Node. It has no timers: its caller supplies the time.
import { p256 } from '@noble/curves/nist.js';
import { loadKernels } from './kernels';
import type { Commit, Pipe, PipeListener, Server, ServerSetup } from './types';

const RANDOM_SEED_BYTES = 32;
const PUBLIC_KEY_BYTES = 65;
const STOPPED_WAIT_MS = 1_000;

export interface ProgramOptions {
  /** The absolute URL of the program's `dotnet.js`, which names all other files. */
  loader: string;
  /** The assembly-qualified name of the game's class. */
  game: string;
  seed: string;
  /** The URLs of the kernels, by their paths. Node cannot fetch a file, so pass a `data:` URL there. */
  kernels?: Record<string, string>;
  /** By default, lines go to the console. */
  onLog?(level: 'info' | 'warn' | 'error', text: string): void;
}

export interface ProgramSetup extends ServerSetup {
  /** The server has new work, so call `run` soon, but not from here. */
  onWake?(): void;
  /** 32 bytes that make a simulation repeatable. */
  randomSeed?: Uint8Array;
}

export interface RunningServer extends Server {
  /**
   * Does all that is due, calls the listeners, and returns the milliseconds until more is due. `nowMs` is any monotonic
   * clock. To pause the room, hold it still and say so: calls then do not wait for a tick.
   */
  run(nowMs: number, isPaused?: boolean): number;
}

export interface Program {
  start(setup: ProgramSetup): RunningServer;
  /** Runs a throwaway room, so that the next one starts quickly. */
  warmUp(): void;
}

/** C#'s `Egregore.Hosts.Worker.Exports`. */
interface Exports {
  Load(type: string, seed: string): void;
  AddFile(key: string, bytes: Uint8Array): void;
  Start(
    server: number,
    room: string,
    owner: string,
    timeMs: number,
    randomSeed: Uint8Array,
    isNew: boolean,
    save: Uint8Array | null,
  ): void;
  Connect(server: number, pipe: number, player: string): void;
  Send(pipe: number, bytes: Uint8Array, isDatagram: boolean): void;
  Close(pipe: number): void;
  Stored(server: number, commit: number): void;
  Run(server: number, nowMs: number, isPaused: boolean): number;
  Stop(server: number): void;
  WarmUp(): void;
}

interface Runtime {
  setModuleImports(module: string, imports: object): void;
  getAssemblyExports(assembly: string): Promise<{ Egregore: { Hosts: { Worker: { Exports: Exports } } } }>;
}

/** What the running server has reported. It waits for the end of the run, so that no listener runs within C#. */
let reports: ((server: ProgramServer) => void)[] = [];
let lastNumber = 0;

export async function bootProgram(options: ProgramOptions): Promise<Program> {
  const { kernels = {}, onLog = (level, text) => console[level](text) } = options;
  const [runtime, kernelImports] = await Promise.all([
    import(/* @vite-ignore */ options.loader).then(({ dotnet }): Promise<Runtime> => dotnet.create()),
    loadKernels(Object.keys(kernels), (path) => download(kernels[path]!)),
  ]);
  const writes: Commit['writes'] = [];
  runtime.setModuleImports('kernels', kernelImports);
  runtime.setModuleImports('host', {
    message(pipe: number, bytes: Uint8Array, isDatagram: boolean) {
      reports.push((server) => server.listeners.get(pipe)?.message(bytes, isDatagram));
    },
    closed(pipe: number) {
      reports.push((server) => server.close(pipe)?.closed());
    },
    players(players: string[]) {
      reports.push((server) => server.setup.onPlayers?.(players));
    },
    write(key: string, bytes: Uint8Array | null) {
      writes.push([key, bytes]);
    },
    commit(number: number, timeMs: number) {
      const commit = { number, timeMs, writes: writes.splice(0) };
      reports.push((server) => server.setup.onCommit(commit));
    },
    failed(code: string, message: string, cause: string) {
      reports.push((server) => {
        server.stop();
        server.setup.onFailed(Object.assign(new Error(message, { cause }), { code }));
      });
    },
    log: onLog,
    publicKey: (scalar: Uint8Array) => p256.getPublicKey(scalar, false),
    sign: (scalar: Uint8Array, data: Uint8Array) => p256.sign(data, scalar),
    verify,
  });
  const exports = (await runtime.getAssemblyExports('Egregore.Hosts.Worker.dll')).Egregore.Hosts.Worker.Exports;
  exports.Load(options.game, options.seed);
  return { start: (setup) => new ProgramServer(exports, setup), warmUp: () => exports.WarmUp() };
}

/** WebCrypto and .NET do not normalize their signatures to a low S. */
export function verify(publicKey: Uint8Array, data: Uint8Array, signature: Uint8Array): boolean {
  try {
    return publicKey.length === PUBLIC_KEY_BYTES && p256.verify(signature, data, publicKey, { lowS: false });
  } catch {
    return false;
  }
}

async function download(url: string): Promise<ArrayBuffer> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url} returned status ${response.status}.`);
  return response.arrayBuffer();
}

class ProgramServer implements RunningServer {
  readonly setup: ProgramSetup;
  /** The open pipes, by number. */
  readonly listeners = new Map<number, PipeListener>();
  readonly #exports: Exports;
  readonly #number = ++lastNumber;
  #hasWork = false;
  #hasStopped = false;

  constructor(exports: Exports, setup: ProgramSetup) {
    this.#exports = exports;
    this.setup = setup;
    for (const [key, bytes] of setup.files) exports.AddFile(key, bytes);
    exports.Start(
      this.#number,
      setup.room,
      setup.owner,
      setup.timeMs ?? Date.now(),
      setup.randomSeed ?? crypto.getRandomValues(new Uint8Array(RANDOM_SEED_BYTES)),
      setup.isNew ?? false,
      setup.save ?? null,
    );
  }

  connect(player: string, listener: PipeListener): Pipe {
    const pipe = ++lastNumber;
    if (!this.#hasStopped) {
      this.#exports.Connect(this.#number, pipe, player);
      this.listeners.set(pipe, listener);
    }
    return {
      send: (bytes, isDatagram) => {
        if (!this.listeners.has(pipe)) return;
        this.#exports.Send(pipe, bytes, isDatagram);
        this.#wake();
      },
      close: () => {
        if (this.close(pipe)) this.#wake();
      },
    };
  }

  /** Returns the pipe's listener if it was open. */
  close(pipe: number): PipeListener | undefined {
    const listener = this.listeners.get(pipe);
    if (this.listeners.delete(pipe)) this.#exports.Close(pipe);
    return listener;
  }

  stored(number: number): void {
    if (this.#hasStopped) return;
    this.#exports.Stored(this.#number, number);
    this.#wake();
  }

  run(nowMs: number, isPaused = false): number {
    if (this.#hasStopped) return STOPPED_WAIT_MS;
    this.#hasWork = false;
    // A listener may run another server, which gets a list of its own.
    reports = [];
    const waitMs = this.#exports.Run(this.#number, nowMs, isPaused);
    for (const report of reports) if (!this.#hasStopped) report(this);
    return this.#hasWork ? 0 : waitMs;
  }

  stop(): void {
    if (this.#hasStopped) return;
    this.#hasStopped = true;
    for (const pipe of this.listeners.keys()) this.close(pipe);
    this.#exports.Stop(this.#number);
  }

  #wake(): void {
    this.#hasWork = true;
    this.setup.onWake?.();
  }
}
