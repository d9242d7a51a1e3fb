// Runs the server's core for a page. A worker's timers keep their pace while the tab is hidden.
import type { ErrorCode } from '@web/npm/api';
import { messageOf } from '@web/src/interop/errors';
import { nextTask } from '@web/src/interop/task';
import { PausableClock } from './clock';
import { batching, type Command, type Report, type ServerCommand, type ServerReport } from './commands';
import { bootProgram, type Program, type RunningServer } from './program';
import type { Pipe } from './types';

const report = batching<Report>((reports) => postMessage(reports));
const crash = (error: unknown) => report({ type: 'crashed', text: messageOf(error) });
const runners = new Map<number, Runner>();
let program: Program;
let handled = Promise.resolve();

// With `onmessage`, .NET's loader would mistake this worker for one of its own threads.
addEventListener('message', ({ data }: MessageEvent<Command[]>) => {
  handled = handled.then(() => handle(data)).catch(crash);
});
// If an assembly fails to download, only this event tells.
addEventListener('unhandledrejection', ({ reason }) => program || crash(reason));

async function handle(commands: Command[]): Promise<void> {
  for (const command of commands) {
    if (command.type === 'boot') {
      const { game, root } = command;
      const kernels = Object.fromEntries((game.hosts?.kernels ?? []).map((path) => [path, root + path]));
      const loader = `${root}/_egregore/host/dotnet.js`;
      program = await bootProgram({ loader, game: game.class, seed: game.seed, kernels });
      report({ type: 'booted' });
    } else if (command.type === 'warm') {
      if (runners.size === 0) program.warmUp();
      report({ type: 'warmed' });
    } else if (command.type === 'start') runners.set(command.server, new Runner(command));
    else runners.get(command.server)?.handle(command);
  }
}

/** Gives one server its time. */
class Runner {
  readonly #number: number;
  readonly #server: RunningServer;
  readonly #clock = new PausableClock();
  readonly #pipes = new Map<number, Pipe>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isWaking = false;

  constructor({ server, setup }: Extract<Command, { type: 'start' }>) {
    this.#number = server;
    this.#server = program.start({
      ...setup,
      onWake: () => this.#wake(),
      onCommit: (commit) => this.#report({ type: 'commit', commit }),
      onPlayers: (players) => this.#report({ type: 'players', players }),
      onFailed: ({ code = 'room-unavailable', message }: Error & { code?: ErrorCode }) =>
        this.#report({ type: 'failed', code, text: message }),
    });
    this.#server.run(this.#clock.now());
    this.#report({ type: 'started' });
    this.#wake();
  }

  handle(command: ServerCommand): void {
    switch (command.type) {
      case 'connect':
        return this.#connect(command.pipe, command.player);
      case 'send':
        return this.#pipes.get(command.pipe)?.send(command.bytes, command.isDatagram);
      case 'close':
        this.#pipes.get(command.pipe)?.close();
        return void this.#pipes.delete(command.pipe);
      case 'stored':
        return this.#server.stored(command.number);
      case 'pause':
        this.#clock.setPaused(command.isPaused);
        // The page's measure of the pause counts, so that the two clocks stay in step.
        this.#clock.pausedMs = command.pausedMs;
        return this.#wake();
      case 'drain':
        return this.#report({ type: 'drained', player: command.player });
      case 'stop':
        runners.delete(this.#number);
        return this.#server.stop();
    }
  }

  #connect(pipe: number, player: string): void {
    const opened = this.#server.connect(player, {
      message: (bytes, isDatagram) => this.#report({ type: 'message', pipe, bytes, isDatagram }),
      closed: () => {
        this.#pipes.delete(pipe);
        this.#report({ type: 'closed', pipe });
      },
    });
    this.#pipes.set(pipe, opened);
  }

  /** Runs in a separate task, so that messages that arrive together are read together. */
  #wake(): void {
    if (!this.#isWaking)
      nextTask()
        .then(() => this.#run())
        .catch(crash);
    this.#isWaking = true;
  }

  #run(): void {
    this.#isWaking = false;
    clearTimeout(this.#timer);
    if (!runners.has(this.#number)) return;
    const nowMs = this.#clock.now();
    const dueMs = nowMs + this.#server.run(nowMs, this.#clock.isPaused);
    if (this.#clock.isPaused && dueMs > nowMs) return;
    this.#timer = setTimeout(() => this.#run(), Math.ceil(dueMs - this.#clock.now()));
  }

  #report(what: ServerReport): void {
    report({ ...what, server: this.#number });
  }
}
