// Downloads from a CDN that nobody trusts. With the browser's integrity check, a stalled file looks like a slow one.
import type { GameDescription } from '../client/description';
import { toHex } from '../interop/bytes';
import { messageOf } from '../interop/errors';
import { send } from '../interop/http';

/** A download ends if all of them together receive less than this in one interval. */
const INTERVAL_BYTES_MIN = 16_000;
const INTERVAL_MS = 4_000;
const DOWNLOAD_MS_MAX = 300_000;

let receivedBytes = 0;
/** After that, files that are asked for later do not wait for the CDN again. */
let hasStalled = false;

/** The file at an address of the server, from the CDN or else from there. Undefined if it is not for the CDN. */
export function fromCdn({ cdn }: Pick<GameDescription, 'cdn'>, address: string): Promise<Response> | undefined {
  const file = cdn?.files.find(({ path }) => address.endsWith(path));
  if (!file || hasStalled) return undefined;
  const copy = `${cdn!.folder}/${file.hash}.wasm`;
  return download(copy, file.hash, file.bytes).catch((error: unknown) => {
    console.warn(`The CDN has failed for ${copy} (${messageOf(error)}), so the server sends ${file.path}.`);
    return send(address, { timeoutMs: DOWNLOAD_MS_MAX });
  });
}

async function download(address: string, hash: string, length: number): Promise<Response> {
  const end = new AbortController();
  let checkedBytes = receivedBytes;
  const timer = setInterval(() => {
    hasStalled ||= receivedBytes - checkedBytes < INTERVAL_BYTES_MIN;
    checkedBytes = receivedBytes;
    if (hasStalled) end.abort(new Error('it is too slow'));
  }, INTERVAL_MS);
  try {
    const response = await send(address, { signal: end.signal, timeoutMs: DOWNLOAD_MS_MAX }).catch(() => {
      throw new Error('no answer, or none with CORS headers');
    });
    if (!response.ok) throw new Error(`status ${response.status}`);
    const [bytes, reader] = [new Uint8Array(length), response.body!.getReader()];
    for (let at = 0, part; (part = (await reader.read()).value); at += part.length) {
      if (at + part.length > length) throw new Error('it is too long');
      bytes.set(part, at);
      receivedBytes += part.length;
    }
    if (toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', bytes))) !== hash) throw new Error('wrong hash');
    return new Response(bytes, { headers: { 'content-type': 'application/wasm' } });
  } finally {
    clearInterval(timer);
    end.abort();
  }
}
