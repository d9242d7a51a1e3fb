/** Delivers a message; `in` means towards this page. `mayBeLost` is set for an unreliable channel. */
export type Carry = (way: 'in' | 'out', mayBeLost: boolean, deliver: () => void) => void;

/** Delivers at once, unless the page simulates latency (distance.ts). */
export let carry: Carry = (_way, _mayBeLost, deliver) => deliver();

/** Call it before anything connects. */
export function carryBy(other: Carry): void {
  carry = other;
}
