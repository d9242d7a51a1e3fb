import type { ByteView } from './bytes';
import { send } from './http';
import { precompile } from './precompile';

/** The physics kernel has 1 MB when compressed. */
const DOWNLOAD_MS_MAX = 300_000;

/** A `Span<byte>` of C#. Unlike `slice`, `copyTo` allocates no buffer. */
interface SpanView extends ByteView {
  copyTo(target: Uint8Array): void;
}

interface KernelExports {
  memory: WebAssembly.Memory;
  alloc: (length: number) => number;
  run: (at: number, length: number) => bigint;
  'egregore:fuel': WebAssembly.Global<'i64'>;
}

const modules: WebAssembly.Module[] = [];
const resident: { path: string; module: WebAssembly.Module; exports?: KernelExports }[] = [];

/** Compiles one of the game's kernels, and returns its index. */
export function kernelLoad(kernel: ByteView): number {
  return modules.push(new WebAssembly.Module(kernel.slice())) - 1;
}

/**
 * Runs a kernel on this thread, and therefore with little fuel (docs/guides/kernels.md). Returns null if it fails,
 * traps or returns too much. Untrusted kernels run in workers instead.
 */
export function kernelRun(kernel: number, input: Uint8Array, fuel: number, outputMax: number): Uint8Array | null {
  return run(() => instantiate(modules[kernel]!), input, fuel, outputMax)?.slice() ?? null;
}

/** Downloads and compiles the kernels of the game's simulation, each once. */
export async function kernelsFetch(
  paths: string[],
  addressOf: (path: string) => string,
  fromCdn?: (address: string) => Promise<Response> | undefined,
): Promise<void> {
  for (const path of paths) {
    if (resident.some((kernel) => kernel.path === path)) continue;
    const response = fromCdn?.(addressOf(path)) ?? send(addressOf(path), { timeoutMs: DOWNLOAD_MS_MAX });
    resident.push({ path, module: await precompile(response) });
  }
}

/** Replaces the instance of a downloaded kernel, and returns its index, or -1 for an unknown path. */
export function kernelOpen(path: string): number {
  const index = resident.findIndex((kernel) => kernel.path === path);
  delete resident[index]?.exports;
  return index;
}

/** Calls a kernel's lasting instance. Returns the output's length, or -1 if the call fails. */
export function kernelCall(index: number, input: SpanView | Uint8Array, output: ByteView, fuel: number): number {
  const kernel = resident[index]!;
  const answer = run(() => (kernel.exports ??= instantiate(kernel.module)), input, fuel, output.byteLength);
  if (answer) output.set(answer);
  return answer?.length ?? -1;
}

function instantiate(module: WebAssembly.Module): KernelExports {
  return new WebAssembly.Instance(module).exports as unknown as KernelExports;
}

/** Returns a view of the kernel's memory. */
function run(
  open: () => KernelExports,
  input: SpanView | Uint8Array,
  fuel: number,
  outputMax: number,
): Uint8Array | null {
  try {
    const exports = open();
    exports['egregore:fuel'].value = BigInt(fuel);
    const at = exports.alloc(input.byteLength) >>> 0;
    const copy = new Uint8Array(exports.memory.buffer, at, input.byteLength);
    if ('copyTo' in input) input.copyTo(copy);
    else copy.set(input);
    const answer = exports.run(at, input.byteLength);
    const size = Number(answer & 0xffffffffn);
    return answer < 0n || size > outputMax ? null : new Uint8Array(exports.memory.buffer, Number(answer >> 32n), size);
  } catch {
    return null;
  }
}
