// Chromium compiles each function of a module at its first call, on the caller's thread. For the physics kernel's step,
// that takes half a second. Threads share a module's code, so a worker calls the large functions first.
import { concat, toUtf8 } from './bytes';
import { askWorker } from './worker';

const HEADER_BYTES = 8;
const Section = { Export: 7, Code: 10 };
const FUNCTION_EXPORT = 0;
/** A smaller function compiles in about a millisecond. */
const LARGE_BYTES = 4_000;
const WORKER_MS_MAX = 10_000;

/** Without fuel, each call traps at once. `false` converts to every type of number, including i64. */
const WORKER = `onmessageerror = () => postMessage(0);
onmessage = ({ data }) => {
  const { exports } = new WebAssembly.Instance(data);
  for (const call of Object.values(exports))
    try {
      exports['egregore:fuel'].value = 0n;
      call(...Array(call.length).fill(false));
    } catch {}
  postMessage(0);
};`;

/** Compiles a metered kernel, off the main thread if the page may start a worker. */
export async function precompile(download: Promise<Response>): Promise<WebAssembly.Module> {
  const kernel = new Uint8Array(await (await download).arrayBuffer());
  const module = await WebAssembly.compile(exportLargeFunctions(kernel));
  await askWorker(WORKER, module, WORKER_MS_MAX).catch(() => {});
  return module;
}

/** A kernel imports nothing, so its functions are numbered like their bodies. */
export function exportLargeFunctions(kernel: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  let at = HEADER_BYTES;
  const readVarint = (): number => (kernel[at]! & 0x7f) + (kernel[at++]! & 0x80 ? 128 * readVarint() : 0);
  const added: Uint8Array[] = [];
  let exports;
  while (at < kernel.length) {
    const [start, id, size] = [at, kernel[at++], readVarint()];
    const end = Math.min(at + size, kernel.length);
    const count = readVarint();
    if (id === Section.Export) exports = { start, end, count, entries: kernel.subarray(at, end) };
    for (let index = 0; id === Section.Code && at < end; index++) {
      const bodyBytes = readVarint();
      at += bodyBytes;
      if (bodyBytes < LARGE_BYTES) continue;
      const name = toUtf8(`egregore:${index}`);
      added.push(Uint8Array.of(name.length, ...name, FUNCTION_EXPORT, ...varint(index)));
    }
    at = end;
  }
  if (!exports) return kernel;
  const section = concat([varint(exports.count + added.length), exports.entries, ...added]);
  return concat([kernel.subarray(0, exports.start + 1), varint(section.length), section, kernel.subarray(exports.end)]);
}

function varint(value: number): Uint8Array {
  return value < 0x80 ? Uint8Array.of(value) : Uint8Array.of(value | 0x80, ...varint(value >>> 7));
}
