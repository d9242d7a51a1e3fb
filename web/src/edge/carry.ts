/** Delivers a message; `in` means towards this page. `mayBeLost` is set for an unreliable channel. */
export type Transmit = (direction: 'in' | 'out', mayBeLost: boolean, deliver: () => void) => void;

/** Delivers at once, unless the page simulates latency (distance.ts). */
export let transmit: Transmit = (_direction, _mayBeLost, deliver) => deliver();

/** Call it before anything connects. */
export function setTransmit(other: Transmit): void {
  transmit = other;
}
