import type { Replay, World } from 'egregore';

const [BEFORE_MS, AFTER_MS] = [2000, 600];
const SPEED = 0.5;

/** The winner's finish in slow motion. It loads in the background, and the game does without it if that fails. */
export class Highlight {
  #replay?: Replay;
  #isClosed = false;
  readonly #wonAtMs: number;

  constructor(world: World, wonAtMs: number) {
    this.#wonAtMs = wonAtMs;
    // One second more allows for the request's delay.
    const seconds = (world.timeMs - wonAtMs + BEFORE_MS) / 1000 + 1;
    // `wonAtMs` is 0 if nobody has finished.
    if (!(seconds > 0 && seconds < 60)) this.#isClosed = true;
    else world.replay({ seconds }).then(this.#start).catch(this.#fail);
  }

  /** The replay, while it plays. */
  get replay() {
    return this.isOver ? undefined : this.#replay;
  }

  get isOver() {
    const replay = this.#replay;
    return this.#isClosed || (replay && (!replay.isPlaying || replay.timeMs > this.#wonAtMs + AFTER_MS));
  }

  close() {
    this.#isClosed = true;
    this.#replay?.close();
  }

  #start = (replay: Replay) => {
    this.#replay = replay;
    if (this.#isClosed) return replay.close();
    replay.speed = SPEED;
    // Seeking backwards would simulate from the last keyframe again.
    replay.seek(Math.max(replay.timeMs, this.#wonAtMs - BEFORE_MS));
  };

  #fail = (error: unknown) => {
    console.warn(error);
    this.close();
  };
}
