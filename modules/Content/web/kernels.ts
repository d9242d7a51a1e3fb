import { kernelProblem } from '../../Helpers/web/problem';
import type { FromRunner, Ran, ToRunner } from '../../Helpers/web/pool';
import { readStored, writeStored } from './storage';

/** A generator or a validator that the player has added (docs/guides/content-kernels.md). It runs only here. */
export interface Installed {
  name: string;
  /** Whether it is a validator. The name is stored. */
  isRule: boolean;
  bytes: Uint8Array<ArrayBuffer>;
  module: WebAssembly.Module;
  /** Absent if it came from a file. */
  manifest?: { id: string; author: string; version: string; dependencies: string[] };
}

export type Kernel = Omit<Installed, 'module'>;

const KEY = 'own';
export const INSTALLED_MAX = 16;
const BYTES_MAX = 1 << 20;
/** The bounds of `ContentKernel` in C#. */
const FUEL_MAX = 20_000_000n;
const OUTPUT_BYTES_MAX = 65_536;
const MEMORY_PAGES_MAX = 256;
/** An untrusted module counts its kernel fuel, so its worker is terminated after this time. */
const RUN_MS_MAX = 1_000;
/** The first run also loads the worker. */
const START_MS_MAX = 30_000;

/** Modules run in a worker, one run at a time. */
export class InstalledKernels {
  all: readonly Installed[] = [];
  #worker: Worker | null = null;
  #last: Promise<unknown> = Promise.resolve();

  /** Loads the stored kernels. */
  async restore(): Promise<void> {
    const stored = ((await readStored(KEY).catch(() => null)) ?? []) as Kernel[];
    const compiled = await Promise.allSettled(
      stored.map(async (kernel) => ({ ...kernel, module: await compile(kernel.bytes) })),
    );
    for (const one of compiled) if (one.status === 'rejected') console.warn('A stored mod does not load.', one.reason);
    this.all = compiled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  }

  /** Adds all or none; rejects with the reason. It replaces other versions, unless another mod depends on them. */
  async add(kernels: Kernel[]): Promise<void> {
    const added = await Promise.all(
      kernels.map(async (kernel) => ({ ...kernel, module: await compile(kernel.bytes) })),
    );
    const isReplacedBy = (old: Installed, { name, manifest }: Installed) =>
      old.name === name &&
      old.manifest?.author === manifest?.author &&
      (old.manifest?.id === manifest?.id || !this.#dependent(old));
    const all = [...this.all.filter((old) => !added.some((next) => isReplacedBy(old, next))), ...added];
    if (all.length > INSTALLED_MAX)
      throw new Error(`You can have ${INSTALLED_MAX} generators and validators. Remove one first.`);
    await this.#save(all);
  }

  /** Rejects if another mod depends on it. */
  async remove(removed: Installed): Promise<void> {
    const dependent = this.#dependent(removed);
    if (dependent) throw new Error(`“${dependent.name}” needs it. Remove that first.`);
    await this.#save(this.all.filter((kernel) => kernel !== removed));
  }

  /** Returns its output, or rejects with the reason. */
  run(kernel: Installed, input: Uint8Array): Promise<Uint8Array> {
    const run = this.#last.then(() => this.#run(kernel, input));
    this.#last = run.catch(() => {});
    return run;
  }

  #dependent({ manifest }: Installed): Installed | undefined {
    return manifest && this.all.find((kernel) => kernel.manifest?.dependencies.includes(manifest.id));
  }

  async #save(all: Installed[]): Promise<void> {
    this.all = all;
    const stored = all.map(({ name, isRule, bytes, manifest }) => ({ name, isRule, bytes, manifest }));
    await writeStored(KEY, stored).catch((error: Error) => {
      throw new Error(`It works until this page is closed. The browser cannot store it (${error.message}).`);
    });
  }

  async #run({ name, module }: Installed, input: Uint8Array): Promise<Uint8Array> {
    const isStarted = this.#worker !== null;
    this.#worker ??= new Worker(new URL('../../Helpers/web/runner.worker.ts', import.meta.url), { type: 'module' });
    const worker = this.#worker;
    const task: ToRunner = {
      id: 0,
      module,
      shared: new Uint8Array(),
      input: input.slice(),
      fuel: FUEL_MAX,
      outputMax: OUTPUT_BYTES_MAX,
      share: 1,
      fuelPerMs: Infinity,
      memoryPagesMax: MEMORY_PAGES_MAX,
    };
    const ran = await new Promise<Ran | null>((resolve) => {
      let timer = setTimeout(resolve, isStarted ? RUN_MS_MAX : START_MS_MAX, null);
      worker.onmessage = ({ data }: MessageEvent<FromRunner>) => {
        clearTimeout(timer);
        if (data.type === 'ran') resolve(data);
        else timer = setTimeout(resolve, RUN_MS_MAX, null);
      };
      worker.postMessage(task);
    });
    if (ran?.text === '') return ran.output;
    if (!ran) {
      worker.terminate();
      this.#worker = null;
    }
    throw new Error(`“${name}” failed: ${ran?.text ?? `it took more than ${RUN_MS_MAX / 1000} s`}.`);
  }
}

async function compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
  if (bytes.length > BYTES_MAX) throw new Error(`It has ${bytes.length} bytes; the limit is ${BYTES_MAX}.`);
  const module = await WebAssembly.compile(bytes).catch(() => {
    throw new Error('This is not a WebAssembly module.');
  });
  const problem = kernelProblem(module);
  if (problem?.includes('egregore:fuel')) throw new Error('It is not metered yet: egregore wasm meter does that.');
  if (problem) throw new Error(`It cannot be added: ${problem}.`);
  return module;
}
