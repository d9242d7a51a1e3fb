// An epoch's host and successor may each want to go on without the other. The other players decide: each backs at most
// one of them in an epoch, and the successor needs half of them, but the host more. So at most one of the two goes on.
import type { Peer, Peers } from './peers';

/** How many of these witnesses back the candidate in that epoch. Backing is for good, so old statuses count too. */
export function countBackers(peers: Peers, witnesses: string[], candidate: string, epoch: number): number {
  const backs = (peer: Peer): boolean => peer.backs === candidate && peer.epochs[0] === epoch;
  return peers.all.filter((peer) => witnesses.includes(peer.id) && backs(peer)).length;
}

/** The host's record of an epoch's witnesses. A change takes a round trip, during which both lists count. */
export class Witnesses {
  /** The list that the host announces. */
  current: string[];
  /** The list before it, while the successor may still rely on that. */
  #previous: string[] | null = null;
  readonly #epoch: number;

  constructor(epoch: number, witnesses: string[]) {
    this.#epoch = epoch;
    this.current = witnesses;
  }

  /** Moves on to another list, once the successor has repeated the current one. */
  update(wanted: string[], successor: Peer): void {
    if (successor.epochs[0] !== this.#epoch || !successor.hasCopy || !isSame(successor.witnesses, this.current)) return;
    this.#previous = isSame(wanted, this.current) ? null : this.current;
    this.current = wanted;
  }

  /** Whether so many of them back the host that the successor cannot take over. */
  favour(host: string, peers: Peers): boolean {
    const lists = [this.current, this.#previous ?? this.current];
    return lists.every((list) => 2 * countBackers(peers, list, host, this.#epoch) > list.length);
  }
}

const isSame = (first: string[], second: string[]): boolean => first.join() === second.join();
