import { toHex } from '@web/src/interop/bytes';
import { send, type SendOptions } from '@web/src/interop/http';
import { kernelProblem } from './problem';

const MODULE_BYTES_MAX = 8 << 20;
const SAMPLE_BYTES_MAX = 1 << 20;
/** Compiled kernels in memory. The least recently used one is evicted. */
const KERNELS_MAX = 32;
const TIMEOUT_MS = 20_000;

export type Fetch = (path: string, options: SendOptions) => Promise<Response>;

export const sha256 = async (bytes: Uint8Array<ArrayBuffer>) =>
  new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));

/**
 * Downloads kernels, verifies their SHA-256, and compiles each once for all workers. The server marks them immutable,
 * so the browser's HTTP cache stores them between visits.
 */
export class Kernels {
  private readonly compiled = new Map<string, Promise<WebAssembly.Module>>();
  private readonly get: Fetch;

  constructor(get: Fetch = (path, options) => send(`.${path}`, options)) {
    this.get = get;
  }

  /** The hashes of the cached kernels, least recently used first. */
  held(): string[] {
    return [...this.compiled.keys()];
  }

  /** Rejects if the download or a check fails. The next call then tries again. */
  module(hash: string): Promise<WebAssembly.Module> {
    const module = this.compiled.get(hash) ?? this.load(hash);
    module.catch(() => this.compiled.delete(hash));
    this.compiled.delete(hash);
    this.compiled.set(hash, module);
    if (this.compiled.size > KERNELS_MAX) this.compiled.delete(this.held()[0]!);
    return module;
  }

  /** The server's sample input for a kernel; null if it has none. */
  sample(hash: string): Promise<Uint8Array<ArrayBuffer> | null> {
    return this.download(`${hash}.sample`, SAMPLE_BYTES_MAX);
  }

  private async load(hash: string): Promise<WebAssembly.Module> {
    const name = `kernel ${hash.slice(0, 8)}`;
    const bytes = await this.download(`${hash}.wasm`, MODULE_BYTES_MAX);
    if (!bytes) throw new Error(`the server has no ${name}`);
    if (toHex(await sha256(bytes)) !== hash) throw new Error(`the downloaded bytes are not those of ${name}`);
    const module = await WebAssembly.compile(bytes);
    const problem = kernelProblem(module);
    if (problem) throw new Error(`${name} is invalid: ${problem}`);
    return module;
  }

  private async download(file: string, bytesMax: number): Promise<Uint8Array<ArrayBuffer> | null> {
    const response = await this.get(`/kernels/${file}`, { timeoutMs: TIMEOUT_MS });
    if (!response.ok || !response.body) return null;
    const reader = response.body.getReader();
    const parts: Uint8Array<ArrayBuffer>[] = [];
    for (let length = 0; length <= bytesMax; length += parts.at(-1)!.byteLength) {
      const { done, value } = await reader.read();
      if (done) return new Uint8Array(await new Blob(parts).arrayBuffer());
      parts.push(value);
    }
    await reader.cancel();
    throw new Error(`${file} is over ${bytesMax >> 20} MiB`);
  }
}
