/** A token bucket, as `TokenBucket` in C#. It starts full. */
export class Bucket {
  readonly #perSecond: number;
  readonly #burst: number;
  #tokens: number;
  #atMs = 0;

  constructor(perSecond: number, burst: number) {
    [this.#perSecond, this.#burst, this.#tokens] = [perSecond, burst, burst];
  }

  /** A cost above the burst needs a full bucket. */
  has(cost: number, nowMs: number): boolean {
    this.#tokens = Math.min(this.#burst, this.#tokens + ((nowMs - this.#atMs) * this.#perSecond) / 1000);
    this.#atMs = nowMs;
    return this.#tokens >= Math.min(cost, this.#burst);
  }

  take(cost: number, nowMs: number): boolean {
    const has = this.has(cost, nowMs);
    if (has) this.#tokens -= cost;
    return has;
  }
}
