import script from './background.worker.ts?worker&url';
import type { Activity, FromBackground, Login, LoginAnswer, Throttle, ToBackground } from './background.messages';
import type { HostedKernel } from './hosted';
import { spawn } from './spawn';

/**
 * A helper that runs outside the page's thread: its socket, its hashing and its bookkeeping are in a worker, and its
 * kernels in another. The page only signs its logins, since the page holds the key.
 */
export class BackgroundHelper {
  private readonly worker: Worker;
  private throttleSent = '';
  private hosted?: HostedKernel;

  constructor(name: string, logIn: () => Promise<Login>, onActivity: (activity: Activity) => void) {
    this.worker = spawn(script, 'helper');
    this.worker.onmessage = async ({ data }: MessageEvent<FromBackground>) => {
      if ('activity' in data) return onActivity(data.activity);
      if ('input' in data) return this.send({ task: data.task, ran: await this.hosted!.run(data.input, data.timeMs) });
      const answer = await logIn().then(
        (login): LoginAnswer => ({ login }),
        ({ code, text }: { code?: unknown; text: string }) => ({
          refusal: typeof code === 'number' ? { code, text } : null,
        }),
      );
      this.send({ attempt: data.attempt, ...answer });
    };
    this.worker.onerror = ({ message }) => {
      const problem = `the helper's worker failed: ${message ?? 'its script did not load'}`;
      onActivity({ state: 'refused', problem, hasWorked: false, tasks: 0, work: {}, busyMs: 0, credits: 0 });
    };
    this.send({ name });
  }

  /** It computes nothing before the first call. */
  set(throttle: Throttle): void {
    const text = JSON.stringify(throttle);
    if (text !== this.throttleSent) this.send({ throttle });
    this.throttleSent = text;
  }

  /** Lets it pass this kernel's tasks to the page. */
  host(kernel: HostedKernel): void {
    if (kernel !== this.hosted) this.send({ hosts: kernel.hash });
    this.hosted = kernel;
  }

  /** Closes its socket, and the server reassigns its tasks. */
  stop(): void {
    this.worker.onmessage = null;
    this.worker.terminate();
  }

  private send(message: ToBackground): void {
    this.worker.postMessage(message);
  }
}
