/** Hands a message over; the way `in` leads to this page. One that `mayBeLost` belongs to an unreliable channel. */
export type Carry = (way: 'in' | 'out', mayBeLost: boolean, deliver: () => void) => void;

/** At once, unless the page plays from far away. */
export let carry: Carry = (_way, _mayBeLost, deliver) => deliver();

/** Call it before anything connects. */
export function carryBy(other: Carry): void {
  carry = other;
}
