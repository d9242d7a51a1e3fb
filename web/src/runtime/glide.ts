import { distance, type PlayerSample } from '../client/players';

/** A player catches up by this many units per second, and by no more than the second value in one frame. */
const CATCH_UP_SPEED = 6;
const CATCH_UP_MAX = 0.2;
/** A longer gap is a teleport, in units. */
const GAP_MAX = 16;
/** A page stutters while .NET warms up, so its player is corrected, and its links may pause. */
const UNSTEADY_MS = 8_000;

/**
 * The thin client draws the past, while prediction and the mesh draw the present. For some seconds after a player has
 * changed from one to the other, it moves on screen only a little faster than the game allows.
 */
export class Glide {
  readonly #topSpeed: () => number;
  /** `untilMs` is missing while a player has only been drawn from the server's snapshots. */
  #tracks = new Map<string, { shown: PlayerSample; untilMs?: number; isBehind?: boolean }>();
  #atMs = 0;
  /** A stalled page runs several steps between two drawn frames, and they share this. */
  #catchUpLeft = CATCH_UP_MAX;

  /** `topSpeed` is in units per second. */
  constructor(topSpeed: () => number) {
    this.#topSpeed = topSpeed;
  }

  /** The next frame continues from this one. */
  from(players: readonly PlayerSample[], atMs: number): void {
    this.#tracks = new Map(players.map((shown) => [shown.id, { shown, untilMs: atMs + UNSTEADY_MS }]));
    this.#atMs = atMs;
  }

  onDraw(): void {
    this.#catchUpLeft = CATCH_UP_MAX;
  }

  /** Moves the players of a frame. */
  apply(players: readonly PlayerSample[], nowMs: number): void {
    const [before, seconds] = [this.#tracks, Math.max(0, nowMs - this.#atMs) / 1000];
    [this.#tracks, this.#atMs] = [new Map(), nowMs];
    const catchUp = Math.min(CATCH_UP_SPEED * seconds, this.#catchUpLeft);
    this.#catchUpLeft -= catchUp;
    let step: number | undefined;
    for (const player of players) {
      const track = before.get(player.id) ?? { shown: player };
      const { shown } = track;
      if (player.way !== 'server') track.untilMs ??= shown === player ? 0 : nowMs + UNSTEADY_MS;
      track.shown = player;
      this.#tracks.set(player.id, track);
      if (nowMs >= (track.untilMs ?? 0) && !track.isBehind) continue;
      step ??= this.#topSpeed() * seconds + catchUp;
      const gap = distance(shown, player);
      track.isBehind = gap > step && gap < step + GAP_MAX;
      if (!track.isBehind) continue;
      for (const axis of ['x', 'y', 'z'] as const)
        player[axis] = shown[axis] + ((player[axis] - shown[axis]) * step) / gap;
    }
  }
}
