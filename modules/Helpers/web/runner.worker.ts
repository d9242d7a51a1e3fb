import { runKernel } from './abi';
import { restAfter, type FromRunner, type ToRunner } from './pool';

// Runs one task at a time. Its owner terminates this worker when a task is late. Rests are timed here, because
// browsers throttle the timers of a hidden page.
self.onmessage = async ({ data: task }: MessageEvent<ToRunner>) => {
  const started = performance.now();
  const run = runKernel(task.module, task.shared, task.input, task.fuel, task.outputMax, task.memoryPagesMax);
  const delayMs = started + Number(run.fuel) / task.fuelPerMs - performance.now();
  if (delayMs >= 1) await new Promise((resolve) => setTimeout(resolve, delayMs));
  const runMs = performance.now() - started;
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', run.output));
  const restMs = restAfter(runMs, task.share);
  send({ type: 'ran', id: task.id, ...run, hash, runMs, restMs }, [run.output.buffer]);
  if (restMs > 0) setTimeout(() => send({ type: 'rested' }), restMs);
};
send({ type: 'started' });

function send(message: FromRunner, transfer: Transferable[] = []): void {
  self.postMessage(message, { transfer });
}
