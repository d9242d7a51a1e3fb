/** A chunk stays loaded until it is this many chunks beyond the view distance. */
export const UNLOAD_MARGIN = 3;

/** The chunks to fetch around the player, nearest first. */
export class WantedChunks {
  private list: [x: number, z: number][] = [];
  private next = 0;
  private middle = '';

  /** The number of chunks left to fetch. */
  get left(): number {
    return this.list.length - this.next;
  }

  /** Sets the centre, in chunks. It is cheap if the centre has not changed. */
  around(x: number, z: number, view: number, has: (x: number, z: number) => boolean): void {
    const middle = `${x},${z},${view}`;
    if (middle === this.middle) return;
    this.middle = middle;
    this.list = [];
    this.next = 0;
    // Fetch one ring beyond the view distance, because a chunk is drawn only once its neighbours are loaded.
    for (let ring = 0; ring <= view + 1; ring++)
      for (let dx = -ring; dx <= ring; dx++)
        for (let dz = -ring; dz <= ring; dz += Math.abs(dx) === ring ? 1 : 2 * ring)
          if (!has(x + dx, z + dz)) this.list.push([x + dx, z + dz]);
  }

  /** Makes the next {@link around} list the missing chunks again. */
  reset(): void {
    this.middle = '';
  }

  /** Returns the next chunk to fetch, or null. */
  take(): [x: number, z: number] | null {
    return this.list[this.next++] ?? ((this.next = this.list.length), null);
  }
}
