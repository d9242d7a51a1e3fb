/** The picture keeps a chunk until it is this much farther away than it is seen. */
export const KEPT_BEYOND_VIEW = 3;

/** Which chunks are to be fetched around the player, nearest first. */
export class WantedChunks {
  private list: [x: number, z: number][] = [];
  private next = 0;
  private middle = '';

  /** How many are left. */
  get left(): number {
    return this.list.length - this.next;
  }

  /** Moves the middle, in chunks; cheap while that stays the same. */
  around(x: number, z: number, view: number, has: (x: number, z: number) => boolean): void {
    const middle = `${x},${z},${view}`;
    if (middle === this.middle) return;
    this.middle = middle;
    this.list = [];
    this.next = 0;
    // One ring more than is seen: a chunk is drawn once those around it are here.
    for (let ring = 0; ring <= view + 1; ring++)
      for (let dx = -ring; dx <= ring; dx++)
        for (let dz = -ring; dz <= ring; dz += Math.abs(dx) === ring ? 1 : 2 * ring)
          if (!has(x + dx, z + dz)) this.list.push([x + dx, z + dz]);
  }

  /** The next one, or null. */
  take(): [x: number, z: number] | null {
    return this.list[this.next++] ?? ((this.next = this.list.length), null);
  }
}
