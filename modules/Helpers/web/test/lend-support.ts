import { readFileSync } from 'node:fs';
import { vi } from 'vitest';
import { toHex } from '@web/src/interop/bytes';
import type { HelperWelcome } from '../wire';

export const PROBE = readFileSync(new URL('golden/probe.wasm', import.meta.url));
export const RUNS = JSON.parse(readFileSync(new URL('golden/probe-runs.json', import.meta.url), 'utf8')) as {
  input: string;
  given: number;
  fault: number;
  output: string;
  fuel: number;
}[];
export const probe = await WebAssembly.compile(PROBE);
export const sha = async (bytes: Uint8Array<ArrayBuffer>) =>
  new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
export const PROBE_NAME = toHex(await sha(new Uint8Array(PROBE)));
export const NOTHING = new Uint8Array();
export const bytes = (...values: number[]) => Uint8Array.from(values);

// Tracks work on other threads, which can be slow on a busy machine.
const pending = new Set<Promise<unknown>>();
function count<Name extends string>(of: Record<Name, (...given: never[]) => Promise<unknown>>, ...names: Name[]): void {
  for (const name of names) {
    const real = of[name].bind(of) as (...given: unknown[]) => Promise<unknown>;
    vi.spyOn(of as Record<string, (...given: unknown[]) => unknown>, name).mockImplementation((...given) => {
      const promise = real(...given);
      pending.add(promise);
      void promise.catch(() => undefined).finally(() => pending.delete(promise));
      return promise;
    });
  }
}
count(crypto.subtle, 'digest', 'importKey', 'verify', 'sign');
count(WebAssembly, 'compile');

/** Runs enough promise continuations for a task to finish, and waits for work on other threads. */
export const settle = async () => {
  do {
    await Promise.allSettled(pending);
    for (let i = 0; i < 40; i++) await new Promise((resolve) => setImmediate(resolve));
  } while (pending.size > 0);
};

export const WELCOME = {
  peer: '0123456789abcdeffedcba9876543210',
  time: 0n,
  creditsMax: 8,
  taskBytesMax: 0,
  outputBytesMax: 0,
  publicKey: new Uint8Array(65),
  kernels: new Uint8Array(),
} satisfies HelperWelcome;
