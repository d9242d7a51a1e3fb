// The types of `/modules/npcs.js`, which the server of a game with NPCs serves.

/** What the script needs of the world. */
export interface HostWorld {
  readonly status: string;
  onStatus(listener: () => void): () => void;
  hostNpcs(count: number): Promise<unknown>;
}

/** What it needs of `helping()`. */
export interface Consent {
  readonly mayWork: boolean;
  onChange(listener: () => void): () => void;
}

/**
 * Offers to run the minds of up to `count` NPCs in this tab, 8 by default, but only while `help.mayWork` is true. It
 * renews the offer after a reconnect. If the game refuses it, the console says why. Returns a function that withdraws
 * the offer for good.
 */
export function hostNpcs(world: HostWorld, help: Consent, count?: number): () => void;
