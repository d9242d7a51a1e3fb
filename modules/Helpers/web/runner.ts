import type { RunnerPort } from './pool';
import script from './runner.worker.ts?worker&url';
import { spawn } from './spawn';

/** Starts a worker that runs kernels. */
export function startRunner(): RunnerPort {
  return spawn(script, 'kernel') as unknown as RunnerPort;
}
