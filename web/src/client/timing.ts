// How the change of a row is drawn; see `ChangeKind` in C#. The bundler inlines constants, but no object's members.
export const IMMEDIATE = 0;
export const DELAYED = 1;
export const TELEPORTED = 2;
export const EARLY = 3;
export const CORRECTED = 4;
export const CATCHING_UP = 5;

/** `atMs` is when the row's smoothed fields have their new values, on the clock by which they are drawn. */
export interface Timing {
  kind: number;
  atMs: number;
}

/** The server time of an event, and whether it follows the interpolated rows and not the other players. */
export interface EventTiming {
  atMs: number;
  isInterpolated: boolean;
}

/** The server times at which a frame draws the world; see `DrawnTimes` in C#. */
export interface DrawnTimes {
  /** For smoothed fields. */
  smoothTimeMs: number;
  /** For other players; infinite unless they are drawn in the past. */
  playersTimeMs: number;
  /** The interpolation delay. A rollback room interpolates over one tick. */
  delayMs: number;
}

/** After the server's clock was set back, a change must not wait for the old time to come again. */
const WAIT_MS_MAX = 2_000;

export const AT_ONCE: Timing = { kind: IMMEDIATE, atMs: 0 };

/** Whether a change waits for the drawn time. */
export const waits = ({ kind }: Timing) => kind === DELAYED || kind === TELEPORTED;

/** Whether a change of that server time is due. */
export function haveReached(times: DrawnTimes, atMs: number, isInterpolated: boolean): boolean {
  const waitMs = atMs - (isInterpolated ? times.smoothTimeMs : times.playersTimeMs);
  return waitMs <= 0 || waitMs > times.delayMs + WAIT_MS_MAX;
}

/** Reads the sequence number of an event's envelope, as `EventTiming.Unpack` does in C#. */
export function eventTiming(sequence: number, serverMs: number): EventTiming | undefined {
  const wholeMs = Math.floor(serverMs);
  const atMs = wholeMs + ((sequence - (wholeMs << 2)) >> 2);
  return sequence & 1 ? { atMs, isInterpolated: !!(sequence & 2) } : undefined;
}
