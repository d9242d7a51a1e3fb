// The types of `/modules/seats.js`, which every game's server serves. See docs/guides/seats.md.

/** Reads one player's controls: a direction with `x` and `y` from -127 to 127, and two buttons. */
export type Controller = () => { x: number; y: number; a: boolean; b: boolean };

/**
 * Lets further players join on this device, and returns the first player's controller. Read that in each frame, as
 * `world.move` does. It has WASD, Space and E, and all controls that nobody else has taken.
 *
 * Enter adds a player with the arrow keys, Enter and the right Shift; Backspace removes it. On a gamepad, Start adds a
 * player with the left stick, A and B; Back removes it. After a reload, the same players join again.
 */
export function localPlayers<Seat extends { readonly number: number; readonly ended: Promise<Error>; leave(): void }>(
  world: { readonly room: string | null; addSeat(options: { number?: number }): Promise<Seat> },
  options: {
    onJoin(seat: Seat, controller: Controller): void;
    /** Gets the reason why a seat was refused. By default, it goes to the console. */
    onError?(error: Error): void;
    /** The players to start with, as for a match: the second on the arrow keys, and the rest on gamepads. Default 1. */
    seats?: number;
  },
): Controller;
