import { kernelProblem } from '../helpers/problem';
import type { FromRunner, Ran, ToRunner } from '../helpers/pool';
import { shelfRead, shelfWrite } from './shelf';

/** A generator or a rule that the player has added (docs/guides/content-kernels.md). Others neither see nor run it. */
export interface Own {
  name: string;
  isRule: boolean;
  bytes: Uint8Array<ArrayBuffer>;
  module: WebAssembly.Module;
  /** Absent if it came from a file. */
  manifest?: { id: string; author: string; version: string; dependencies: string[] };
}

export type Kernel = Omit<Own, 'module'>;

const KEY = 'own';
export const OWN_MAX = 16;
const BYTES_MAX = 1 << 20;
/** As `ContentKernel` in C# has them. */
const FUEL_MAX = 20_000_000n;
const OUTPUT_BYTES_MAX = 65_536;
const MEMORY_PAGES_MAX = 256;
/** Fuel is counted by the module itself, and this one is a stranger's: its worker ends after so long. */
const RUN_MS_MAX = 1_000;
/** Fetching and starting the worker is not the module's time. */
const START_MS_MAX = 30_000;

/** Modules run in a worker, one run at a time. */
export class OwnKernels {
  all: readonly Own[] = [];
  #worker: Worker | null = null;
  #last: Promise<unknown> = Promise.resolve();

  /** Takes back what was kept. */
  async restore(): Promise<void> {
    const kept = ((await shelfRead(KEY).catch(() => null)) ?? []) as Kernel[];
    const compiled = await Promise.allSettled(kept.map(async (own) => ({ ...own, module: await compile(own.bytes) })));
    this.all = compiled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  }

  /** Adds all or none; rejects with the reason. It replaces other versions, unless another mod depends on them. */
  async add(kernels: Kernel[]): Promise<void> {
    const added = await Promise.all(
      kernels.map(async (kernel) => ({ ...kernel, module: await compile(kernel.bytes) })),
    );
    const isReplacedBy = (old: Own, { name, manifest }: Own) =>
      old.name === name &&
      old.manifest?.author === manifest?.author &&
      (old.manifest?.id === manifest?.id || !this.#dependent(old));
    const all = [...this.all.filter((old) => !added.some((next) => isReplacedBy(old, next))), ...added];
    if (all.length > OWN_MAX) throw new Error(`You can have ${OWN_MAX} generators and rules. Remove one first.`);
    await this.#keep(all);
  }

  /** Rejects if another mod depends on it. */
  async remove(removed: Own): Promise<void> {
    const dependent = this.#dependent(removed);
    if (dependent) throw new Error(`“${dependent.name}” needs it. Remove that first.`);
    await this.#keep(this.all.filter((own) => own !== removed));
  }

  /** Its answer. Rejects with a sentence where it fails. */
  run(own: Own, input: Uint8Array): Promise<Uint8Array> {
    const run = this.#last.then(() => this.#run(own, input));
    this.#last = run.catch(() => {});
    return run;
  }

  #dependent({ manifest }: Own): Own | undefined {
    return manifest && this.all.find((own) => own.manifest?.dependencies.includes(manifest.id));
  }

  async #keep(all: Own[]): Promise<void> {
    this.all = all;
    const kept = all.map(({ name, isRule, bytes, manifest }) => ({ name, isRule, bytes, manifest }));
    await shelfWrite(KEY, kept).catch((error: Error) => {
      throw new Error(`It works until this page is closed. The browser does not keep it (${error.message}).`);
    });
  }

  async #run({ name, module }: Own, input: Uint8Array): Promise<Uint8Array> {
    const isStarted = this.#worker !== null;
    this.#worker ??= new Worker(new URL('../helpers/runner.worker.ts', import.meta.url), { type: 'module' });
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
  if (bytes.length > BYTES_MAX) throw new Error(`It has ${bytes.length} bytes; it may have ${BYTES_MAX}.`);
  const module = await WebAssembly.compile(bytes).catch(() => {
    throw new Error('This is no WebAssembly module.');
  });
  const problem = kernelProblem(module);
  if (problem?.includes('egregore:fuel')) throw new Error('It is not metered yet: egregore wasm meter does that.');
  if (problem) throw new Error(`It cannot be added: ${problem}.`);
  return module;
}
