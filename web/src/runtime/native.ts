// dotnet.native.wasm has up to 20 MB. The thread that compiles a download also copies and hashes it in one task, which
// would freeze the game. A blob's bytes stay outside the page, so a worker does that.
import { send } from '../interop/http';
import { askWorker } from '../interop/worker';

const DOWNLOAD_MS_MAX = 300_000;
const WORKER_MS_MAX = 10_000;
const HEADERS = { 'content-type': 'application/wasm' };

const WORKER = `onmessage = ({ data }) =>
  data.arrayBuffer().then(WebAssembly.compile).then(postMessage).catch(() => postMessage(null));`;

/** For .NET's loader. If the worker fails, the loader compiles the module itself, and reports what is wrong. */
export async function compileNative(address: string, fromCdn: Promise<Response> | undefined): Promise<Response> {
  const response = await (fromCdn ?? send(address, { timeoutMs: DOWNLOAD_MS_MAX }));
  if (!response.ok) return response;
  const file = await response.blob();
  const module = await askWorker(WORKER, file, WORKER_MS_MAX).catch(() => null);
  return module instanceof WebAssembly.Module ? standIn(module) : new Response(file, { headers: HEADERS });
}

/** The loader takes no module, and its hook `instantiateWasm` leaves the runtime's imports unlinked. */
function standIn(module: WebAssembly.Module): Response {
  const response = new Response(null, { headers: HEADERS });
  const { compileStreaming } = WebAssembly;
  WebAssembly.compileStreaming = (source) => {
    if (source !== response) return compileStreaming(source);
    WebAssembly.compileStreaming = compileStreaming;
    return Promise.resolve(module);
  };
  return response;
}
