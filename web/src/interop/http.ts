// Every HTTP request and every script that a page loads later goes through this file, so that each has a deadline.
import { sleep } from './clock';
import { EgregoreError } from './errors';

const TIMEOUT_MS = 10_000;
const SCRIPT_MS_MAX = 30_000;
/** How long a request waits in total for a rate limit. After that, its caller gets the 429, and tells the player. */
const RATE_LIMIT_MS_MAX = 3_000;
/** The connections that a browser keeps to one origin over HTTP/1.1. */
const POOL_SIZE = 6;
const PROBE_MS = 500;

/** By origin: the last check of its connections. */
const probes = new Map<string, Promise<unknown>>();
/** By address: how often a script has failed to load. */
const failures = new Map<string, number>();

export interface SendOptions extends RequestInit {
  /** The deadline of each attempt, which includes reading the body; 10 s by default. */
  timeoutMs?: number;
}

/**
 * `fetch` with a deadline. It repeats a request that gets status 429 with a short `Retry-After`. Rejects with the code
 * `unreachable` if there is no answer, or if `signal` aborts.
 */
export async function send(address: string, options: SendOptions = {}): Promise<Response> {
  const { timeoutMs = TIMEOUT_MS, signal, ...init } = options;
  await probes.get(originOf(address));
  for (let waitedMs = 0; ;) {
    const deadline = AbortSignal.timeout(timeoutMs);
    const either = signal ? AbortSignal.any([signal, deadline]) : deadline;
    const response = await fetch(address, { ...init, signal: either }).catch(() => {
      if (deadline.aborted) closeDeadConnections(address);
      throw unreachable();
    });
    const delayMs = 1_000 * Math.max(1, Number(response.headers.get('retry-after') ?? Infinity));
    if (response.status !== 429 || !((waitedMs += delayMs) <= RATE_LIMIT_MS_MAX)) return response;
    await sleep(delayMs);
  }
}

/**
 * Call it when one connection to a server has gone silent. The browser's idle connections to it are then probably dead
 * too, and each would cost a request its whole deadline. No API closes them, but aborting a request closes its
 * connection. So this occupies all of them at once, and aborts those that do not answer. Later requests wait for that.
 */
export function closeDeadConnections(address: string): void {
  const origin = originOf(address);
  const init = { method: 'HEAD', mode: 'no-cors', cache: 'no-store', signal: AbortSignal.timeout(PROBE_MS) } as const;
  probes.set(origin, Promise.allSettled(Array.from({ length: POOL_SIZE }, () => fetch(origin, init))));
}

/** `import` with a deadline, for an absolute URL without a query. Rejects with the code `unreachable`. */
export async function importScript<Script>(address: string): Promise<Script> {
  // A browser remembers a failed import by its address.
  const failed = failures.get(address) ?? 0;
  const script: unknown = await Promise.race([
    import(/* @vite-ignore */ failed ? `${address}?attempt=${failed}` : address).catch(console.warn),
    sleep(SCRIPT_MS_MAX),
  ]);
  if (script) return script as Script;
  failures.set(address, failed + 1);
  throw unreachable();
}

export function unreachable(): EgregoreError {
  return new EgregoreError('unreachable', 'The server does not answer. Try again in a moment.');
}

const originOf = (address: string) => new URL(address, globalThis.location?.href).origin;
