import type { ByteView } from './bytes';

interface KernelExports {
  memory: WebAssembly.Memory;
  alloc: (length: number) => number;
  run: (at: number, length: number) => bigint;
  'egregore:fuel': WebAssembly.Global<'i64'>;
}

const modules: WebAssembly.Module[] = [];

/** Compiles a kernel that the game brings along; its number. */
export function kernelLoad(kernel: ByteView): number {
  return modules.push(new WebAssembly.Module(kernel.slice())) - 1;
}

/**
 * Runs a kernel in this thread, so little fuel is given (docs/guides/kernels.md). Null: it refused, trapped, or
 * answered too much. `lend/abi.ts` does the same for strangers' kernels, in workers, and says what went wrong.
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
