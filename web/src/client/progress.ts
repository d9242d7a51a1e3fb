import type { StatusChange } from '../../npm/api';
import { EgregoreError } from '../interop/errors';
import { showBanner } from './banner';

/** A step of joining that takes longer than this many milliseconds is shown to the player. */
const SLOW_MS = 5_000;
/** The longest delay that `setTimeout` takes. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** Tells the player why `join` waits, by the page's `onStatus` or else by a banner, and bounds the wait. */
export class Progress {
  /** A refusal after which this join tries another room. */
  retriedCode = '';
  /** Rejects when the time is up, or the page cancels. */
  readonly timeout: Promise<never>;
  readonly #abort = new AbortController();
  readonly #onStatus: ((change: StatusChange) => void) | undefined;
  #deadline: ReturnType<typeof setTimeout> | undefined;
  #slow: ReturnType<typeof setTimeout> | undefined;
  readonly #followers: Progress[] = [];
  #text = '';
  #isOver = false;

  constructor(timeoutMs: number, onStatus?: (change: StatusChange) => void, cancel?: AbortSignal) {
    this.#onStatus = onStatus;
    this.timeout = new Promise((_, reject) => {
      const giveUp = (error: EgregoreError) => {
        reject(error);
        this.#abort.abort(error);
      };
      this.#deadline = setTimeout(
        () => giveUp(new EgregoreError('timeout', `Joining took too long. ${this.#text}`.trim())),
        Math.min(timeoutMs, DELAY_MS_MAX),
      );
      const onCancel = () => {
        if (this.#isOver) return;
        this.finish();
        giveUp(new EgregoreError('cancelled', 'Joining was cancelled.'));
      };
      if (cancel?.aborted) queueMicrotask(onCancel);
      cancel?.addEventListener('abort', onCancel, { once: true });
    });
  }

  /** A signal that aborts when {@link timeout} rejects. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Whether a follower still waits. */
  get isFollowed(): boolean {
    return this.#followers.some((follower) => !follower.#isOver);
  }

  /** Reports what another join reports, since both wait for the same world. */
  follow(leader: Progress): void {
    leader.#followers.push(this);
    this.tell(leader.#text);
  }

  /** Starts a step of the join. The player sees `text` if the step is slow. */
  begin(text: string): void {
    clearTimeout(this.#slow);
    this.#slow = setTimeout(() => this.tell(text), SLOW_MS);
  }

  /** Shows at once why the player waits. */
  tell(text: string): void {
    clearTimeout(this.#slow);
    if (this.#isOver || text === this.#text) return;
    this.#text = text;
    if (this.#onStatus) this.#onStatus({ status: 'connecting', text });
    else showBanner(text);
    for (const follower of this.#followers) follower.tell(text);
  }

  /** The wait is over. */
  finish(): void {
    if (!this.#isOver && this.#text) showBanner('');
    this.#isOver = true;
    clearTimeout(this.#slow);
    clearTimeout(this.#deadline);
  }

  /** Tells the page that `join` has failed. A page that does not catch the error gets a banner, not a blank screen. */
  fail(error: EgregoreError, end?: StatusChange['end']): void {
    if (this.#isOver) return;
    this.finish();
    globalThis.addEventListener?.('error', (event) => event.error === error && showBanner(error.message));
    globalThis.addEventListener?.('unhandledrejection', (event) => event.reason === error && showBanner(error.message));
    end ??= { title: 'The game cannot start', text: error.message, button: 'Try again' };
    this.#onStatus?.({ status: 'refused', text: error.message, code: error.code, end });
  }
}
