/**
 * Sends one message to a new worker, and resolves with its answer. Rejects if the page may not start a worker, if the
 * script throws, and after the timeout.
 */
export async function askWorker(script: string, message: unknown, timeoutMs: number): Promise<unknown> {
  const address = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  let worker: Worker | undefined;
  try {
    return await new Promise((resolve, reject) => {
      worker = new Worker(address, { name: 'compile' });
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = worker.onmessageerror = reject;
      worker.postMessage(message);
      AbortSignal.timeout(timeoutMs).onabort = reject;
    });
  } finally {
    worker?.terminate();
    URL.revokeObjectURL(address);
  }
}
