import type { Module } from '@web/npm/api';
import { toHex } from '@web/src/interop/bytes';

/** The first byte of a request to the module, as in `NpcClientModule.cs`. */
const STEP = { identify: 0, start: 1, continue: 2 };
const FUEL_BYTES = 8;

export interface HostedRun {
  output: Uint8Array<ArrayBuffer>;
  fuel: bigint;
  runMs: number;
}

/** A kernel that is the game's own code. It needs the page's .NET, so no worker can run it. */
export interface HostedKernel {
  hash: string;
  /** Resolves to null if the task could not be finished within `timeMs`. */
  run(input: Uint8Array, timeMs: number): Promise<HostedRun | null>;
}

/** Runs a module's tasks one at a time, in slices. The rest after each slice keeps it within a share of the time. */
export function hostKernel(module: Pick<Module, 'request'>, share: () => number): HostedKernel {
  let last: Promise<HostedRun | null> = Promise.resolve(null);
  let restsUntilMs = 0;
  let hasWarned = false;

  /** A request throws if the mind does, or once the player has left the world. */
  function onError(error: unknown): null {
    if (!hasWarned) console.warn('This tab could not run a task, so the server does:', error);
    hasWarned = true;
    return null;
  }

  async function compute(input: Uint8Array, deadlineMs: number): Promise<HostedRun | null> {
    let request = new Uint8Array(1 + input.length).fill(STEP.start);
    request.set(input, 1);
    for (let runMs = 0; performance.now() < deadlineMs; request = Uint8Array.of(STEP.continue)) {
      await new Promise((resolve) => setTimeout(resolve, restsUntilMs - performance.now()));
      const startMs = performance.now();
      const answer = module.request(request).slice();
      const tookMs = performance.now() - startMs;
      runMs += tookMs;
      restsUntilMs = startMs + tookMs / share();
      if (answer.length > 0)
        return { fuel: new DataView(answer.buffer).getBigUint64(0, true), output: answer.slice(FUEL_BYTES), runMs };
    }
    return null;
  }

  return {
    hash: toHex(module.request(Uint8Array.of(STEP.identify))),
    run(input, timeMs) {
      const deadlineMs = performance.now() + timeMs;
      return (last = last.then(() => compute(input, deadlineMs)).catch(onError));
    },
  };
}
