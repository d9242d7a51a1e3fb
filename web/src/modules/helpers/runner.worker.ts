import { runKernel } from './abi';
import { DutyCycle } from './duty';
import type { FromRunner, ToRunner } from './pool';

// One task at a time, in a thread of its own: the pool ends the worker when a task takes too long. Rests are timed
// here, as a hidden page's own timers are slowed.
const duty = new DutyCycle();

self.onmessage = (event: MessageEvent<ToRunner>) => void run(event.data);
say({ type: 'started' });

async function run(task: ToRunner): Promise<void> {
  duty.set(task.share);
  const started = performance.now();
  const { fault, output, fuel, text } = runKernel(
    task.module,
    task.shared,
    task.input,
    task.fuel,
    task.outputMax,
    task.memoryPagesMax,
  );
  const delayMs = started + Number(fuel) / task.fuelPerMs - performance.now();
  if (delayMs >= 1) await new Promise((resolve) => setTimeout(resolve, delayMs));
  const runMs = performance.now() - started;
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', output));
  const restMs = duty.ran(runMs);
  say({ type: 'ran', id: task.id, fault, output, hash, fuel, text, runMs, restMs }, [output.buffer]);
  if (restMs > 0) setTimeout(() => say({ type: 'rested' }), restMs);
}

function say(message: FromRunner, transfer: Transferable[] = []): void {
  self.postMessage(message, { transfer });
}
