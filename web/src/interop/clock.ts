/** Milliseconds since the Unix epoch with the monotonic clock's resolution: never steps back while the page lives. */
export function clockNow(): number {
  return performance.timeOrigin + performance.now();
}

export const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** The default interval of {@link clockTicker}, in milliseconds. */
export const TICK_MS = 50;

/**
 * Calls `tick` at an interval even while the tab is in the background: browsers slow a hidden page's timers to one a
 * second, but not a worker's. Returns a function that stops it.
 */
export function clockTicker(tick: () => void, everyMs = TICK_MS): () => void {
  // From a blob, because a page cannot start a worker from a script of another origin.
  const script = new Blob([`setInterval(() => postMessage(0), ${everyMs})`], { type: 'text/javascript' });
  const address = URL.createObjectURL(script);
  let worker: Worker | undefined;
  let timer: ReturnType<typeof setInterval> | undefined;
  // The page's own content security policy may forbid that.
  const tickWithoutWorker = () => void (timer ??= setInterval(tick, everyMs));
  try {
    worker = new Worker(address, { name: 'tick' });
    worker.onmessage = tick;
    worker.onerror = tickWithoutWorker;
  } catch {
    tickWithoutWorker();
  }
  return () => {
    if (worker) worker.onerror = null;
    worker?.terminate();
    clearInterval(timer);
    URL.revokeObjectURL(address);
  };
}
