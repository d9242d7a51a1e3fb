/** How the change of a row is drawn; see `ChangeKind` in C#. */
export const ChangeKind = { Immediate: 0, Delayed: 1, Teleported: 2, Early: 3, Corrected: 4 } as const;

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

export const AT_ONCE: Timing = { kind: ChangeKind.Immediate, atMs: 0 };

/** Whether a change waits for the drawn time. */
export const waits = ({ kind }: Timing) => kind === ChangeKind.Delayed || kind === ChangeKind.Teleported;

/** Reads the sequence number of an event's envelope, as `EventTiming.Unpack` does in C#. */
export function eventTiming(sequence: number, serverMs: number): EventTiming | undefined {
  const wholeMs = Math.floor(serverMs);
  const atMs = wholeMs + ((sequence - (wholeMs << 2)) >> 2);
  return sequence & 1 ? { atMs, isInterpolated: !!(sequence & 2) } : undefined;
}
