import { clockNow, clockTicker, TICK_MS } from '../interop/clock';

/** If frames stall for this long, as in a hidden tab or a covered window, a worker's timer drives the steps instead. */
const STALLED_MS = 120;

export interface Program {
  step(): void;
  /** A key or a button has changed, and may change back before the next step. */
  sample(): void;
  /** After a step, when the browser draws a frame. */
  draw(): void;
  /** The page is being unloaded. It may return from the back/forward cache. */
  leave(): void;
  /** The page is visible again, or its network has changed. */
  wake(): void;
}

/** Runs a step for each frame, or every 50 ms while the tab is hidden. Returns a function that stops it permanently. */
export function runInPage(program: Program): () => void {
  let [steppedAtMs, isStopped, hasLeft] = [0, false, false];
  const runs = () => !isStopped && !hasLeft;
  const step = () => {
    if (runs()) program.step();
    // Counted from its start, a slow step would look like a stall, and cause another one.
    steppedAtMs = clockNow();
  };
  // After this event, a closed tab runs nothing more.
  addEventListener('pagehide', () => {
    if (runs()) program.leave();
    hasLeft = true;
  });
  addEventListener('pageshow', () => (hasLeft = false));
  const wake = () => runs() && program.wake();
  addEventListener('online', wake);
  document.addEventListener('visibilitychange', () => document.hidden || wake());
  (navigator as { connection?: EventTarget }).connection?.addEventListener('typechange', wake);
  const sample = () => runs() && program.sample();
  for (const type of ['keydown', 'keyup', 'pointerdown', 'pointerup'])
    addEventListener(type, () => {
      sample();
      // The page's own listener may come after this one.
      setTimeout(sample);
    });
  // Ticks that piled up while the page was frozen run as one.
  const stopTicker = clockTicker(
    () => clockNow() - steppedAtMs > (document.hidden ? TICK_MS / 2 : STALLED_MS) && step(),
  );
  const frame = () => {
    if (isStopped) return;
    requestAnimationFrame(frame);
    step();
    if (runs()) program.draw();
  };
  requestAnimationFrame(frame);
  return () => {
    isStopped = true;
    stopTicker();
  };
}
