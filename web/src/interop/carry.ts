/**
 * Delivers a message; `in` means towards this page. The messages of one `stream`, such as a socket, are reliable and
 * ordered. Without a stream, a message may be lost. `isDirect` marks a link to another player.
 */
export type Transmit = (
  direction: 'in' | 'out',
  stream: object | null,
  deliver: () => void,
  isDirect?: boolean,
) => void;

/** Delivers at once, unless the page simulates a slow network (network/conditions.ts). */
export let transmit: Transmit = (_direction, _stream, deliver) => deliver();

export function setTransmit(other: Transmit): void {
  transmit = other;
}
