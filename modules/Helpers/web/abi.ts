import { Fault } from './wire';

/** The result of one run, like `Egregore.Sandbox.KernelRun`. */
export interface KernelRun {
  fault: Fault;
  output: Uint8Array<ArrayBuffer>;
  /** The fuel used, at most the limit. */
  fuel: bigint;
  text: string;
}

interface KernelExports {
  memory: WebAssembly.Memory;
  alloc: (length: number) => number;
  run: (at: number, length: number) => bigint;
  'egregore:fuel': WebAssembly.Global<'i64'>;
  'egregore:depth'?: WebAssembly.Global<'i32'>;
}

const FUEL_MAX = 0x7fffffffffffffffn;
/** In pages of 64 KiB. A browser cannot limit a module's own memory, so this is checked after the run. */
const MEMORY_PAGES_MAX = 1024;

/** Runs a kernel in a new instance, so that no state survives from the previous task. */
export function runKernel(
  module: WebAssembly.Module,
  shared: Uint8Array,
  input: Uint8Array,
  fuel: bigint,
  outputMax: number,
  memoryPagesMax = MEMORY_PAGES_MAX,
): KernelRun {
  const limit = fuel < FUEL_MAX ? fuel : FUEL_MAX;
  let kernel: KernelExports | undefined;
  const left = () => kernel?.['egregore:fuel'].value ?? limit;
  const result = (fault: Fault, text: string, output = new Uint8Array()): KernelRun => ({
    fault,
    output,
    fuel: left() > 0n ? limit - left() : limit,
    text,
  });
  try {
    kernel = new WebAssembly.Instance(module).exports as unknown as KernelExports;
    kernel['egregore:fuel'].value = limit;
    const { memory } = kernel;
    const length = shared.byteLength + input.byteLength;
    const at = kernel.alloc(length) >>> 0;
    if (at + length > memory.buffer.byteLength)
      return result(Fault.Trapped, `alloc(${length}) returned ${at}, which is outside its memory`);
    new Uint8Array(memory.buffer).set(shared, at);
    new Uint8Array(memory.buffer).set(input, at + shared.byteLength);
    const returned = kernel.run(at, length);
    if (returned < 0n) return result(Fault.Trapped, `it rejected its input with code ${-returned}`);
    const [start, size] = [Number(returned >> 32n), Number(returned & 0xffffffffn)];
    const pages = memory.buffer.byteLength / 65_536;
    if (size > outputMax) return result(Fault.TooLarge, `its output has ${size} bytes; the limit is ${outputMax}`);
    if (start + size > memory.buffer.byteLength)
      return result(Fault.Trapped, `its output of ${size} bytes at ${start} is outside its memory`);
    if (pages > memoryPagesMax) return result(Fault.TooLarge, `it used ${pages} pages; the limit is ${memoryPagesMax}`);
    return result(Fault.None, '', new Uint8Array(memory.buffer, start, size).slice());
  } catch (error) {
    if (!kernel || !(error instanceof WebAssembly.RuntimeError || error instanceof RangeError))
      return result(Fault.Internal, String(error));
    if (left() < 0n) return result(Fault.OutOfFuel, `it used all of its ${limit} fuel`);
    const isTooDeep = (kernel['egregore:depth']?.value ?? 0) < 0;
    return result(Fault.Trapped, `it trapped: ${isTooDeep ? 'call stack exhausted' : error.message}`);
  }
}
