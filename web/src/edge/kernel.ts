import type { ByteView } from './bytes';

interface KernelExports {
  memory: WebAssembly.Memory;
  alloc: (length: number) => number;
  run: (at: number, length: number) => bigint;
  'egregore:fuel': WebAssembly.Global<'i64'>;
}

const modules: WebAssembly.Module[] = [];

/** Compiles one of the game's kernels, and returns its index. */
export function kernelLoad(kernel: ByteView): number {
  return modules.push(new WebAssembly.Module(kernel.slice())) - 1;
}

/**
 * Runs a kernel on this thread, and therefore with little fuel (docs/guides/kernels.md). Returns null if it fails,
 * traps or returns too much. Untrusted kernels run in workers instead.
 */
export function kernelRun(kernel: number, input: ByteView, fuel: number, outputMax: number): Uint8Array | null {
  try {
    const exports = new WebAssembly.Instance(modules[kernel]!).exports as unknown as KernelExports;
    exports['egregore:fuel'].value = BigInt(fuel);
    const at = exports.alloc(input.byteLength) >>> 0;
    new Uint8Array(exports.memory.buffer).set(input.slice(), at);
    const answer = exports.run(at, input.byteLength);
    const size = Number(answer & 0xffffffffn);
    return answer < 0n || size > outputMax
      ? null
      : new Uint8Array(exports.memory.buffer, Number(answer >> 32n), size).slice();
  } catch {
    return null;
  }
}
