import { startError } from '../interop/away';
import type { EgregoreError } from '../interop/errors';
import type { Socket } from '../interop/socket';
import type { RuntimeCore } from '../runtime/core';
import type { Runtime } from '../runtime/main';
import { ThinCore } from '../thin/core';
import type { Core, CoreHost, Frame, Identity } from './core';

/** Runs a world's thin core until .NET has taken its session over. */
export class Cores {
  /** Null until .NET runs the session. */
  runtime: RuntimeCore | null = null;
  #thin: ThinCore | null = null;
  readonly #create: (runtime: Runtime) => RuntimeCore;
  readonly #identity: Identity;
  #dotnet: Runtime | undefined;
  #lastFrame: Frame | undefined;
  #drawnFrame: Frame | undefined;
  #switched: Promise<RuntimeCore> | undefined;
  #waiting: { core?: RuntimeCore; resolve(core: RuntimeCore): void; reject(error: unknown): void } | null = null;

  /** With `runtime`, there is no thin core. */
  constructor(identity: Identity, host: CoreHost, socket: Socket, runtime: Runtime | undefined) {
    this.#identity = identity;
    this.#create = (runtime) => (this.#dotnet = runtime).create(identity, host, socket);
    if (runtime) this.#switched = Promise.resolve((this.runtime = this.#create(runtime)));
    else this.#thin = new ThinCore(identity, host);
  }

  /** Null once .NET runs the session. */
  get thin(): ThinCore | null {
    return this.#thin;
  }

  get current(): Core {
    return this.runtime ?? this.#thin!;
  }

  /** Resolves when .NET runs the session. If it rejects, the thin core continues. */
  upgrade(load: () => Promise<Runtime>): Promise<RuntimeCore> {
    return (this.#switched ??= new Promise<RuntimeCore>((resolve, reject) => {
      this.#waiting = { resolve, reject };
      load()
        .then(async (runtime) => {
          await runtime.rehearse(this.#thin!, this.#identity);
          if (this.#waiting) this.#waiting.core = this.#create(runtime);
        })
        .catch(reject);
    }).catch((error: unknown) => {
      this.#waiting = null;
      throw startError(error);
    }));
  }

  /** Replaces the core of .NET with a new one, which has no session and no rows. */
  restart(): void {
    this.runtime!.stop();
    this.runtime = this.#create(this.#dotnet!);
  }

  step(nowMs: number, input: Uint8Array): Frame {
    const frame = this.current.step(nowMs, input);
    const [waiting, shown] = [this.#waiting, this.#drawnFrame ?? frame];
    this.#lastFrame = frame;
    try {
      if (!waiting?.core?.takeOver(this.#thin!, shown, nowMs)) return frame;
    } catch (error) {
      waiting!.reject(error);
      return frame;
    }
    this.#thin = this.#waiting = null;
    waiting.resolve((this.runtime = waiting.core));
    return this.runtime.step(nowMs, input);
  }

  /** Call it when the page draws the latest step. */
  onDraw(): void {
    this.#drawnFrame = this.#lastFrame;
    this.runtime?.onDraw();
  }

  stop(reason: EgregoreError): void {
    this.runtime?.stop();
    this.#waiting?.reject(reason);
    this.#waiting = null;
  }
}
