import type { FixedField, MotionDescription, Scalar } from './description';
import { fixedValue } from './values';

/** Further taps would take effect too long after they were made. */
const PENDING_MAX = 16;

/** The numbers of a field, which may be a struct or an enum. */
const numbersOf = ({ type, ...field }: FixedField): (FixedField & { type: Scalar })[] =>
  typeof type === 'string'
    ? [{ ...field, type: type as Scalar }]
    : 'struct' in type
      ? type.struct.flatMap(numbersOf)
      : [{ ...field, type: type.base }];

/**
 * Turns inputs that change at any time into one input for each step, without losing a press. A field is pressed while
 * it is not 0. `InputLatch` in C# does the same, and explains it.
 */
export class InputLatch {
  readonly #lanes;
  readonly #pressed: Uint8Array;
  #newest: Uint8Array;

  constructor({ input, inputBytes }: MotionDescription) {
    [this.#newest, this.#pressed] = [new Uint8Array(inputBytes), new Uint8Array(inputBytes)];
    this.#lanes = input.flatMap(numbersOf).flatMap(({ type, offset, isFlags }) => {
      const bytes = Array.from({ length: fixedValue(type).size }, (_, i) => offset + i);
      const lane = { bytes, mask: 255, isAxis: !/^u|bool/.test(type), isDown: false, wasDown: false, pending: 0 };
      const bitsOf = (at: number) => [1, 2, 4, 8, 16, 32, 64, 128].map((mask) => ({ ...lane, bytes: [at], mask }));
      return isFlags ? bytes.flatMap(bitsOf) : lane;
    });
  }

  /** Records what the player holds down now. */
  sample(input: Uint8Array): void {
    this.#newest = input;
    for (const lane of this.#lanes) {
      const isDown = lane.bytes.some((at) => input[at]! & lane.mask);
      if (isDown) copy(lane, input, this.#pressed);
      if (isDown === lane.isDown) continue;
      lane.isDown = isDown;
      if (lane.isAxis && isDown) lane.pending = lane.wasDown ? 0 : 1;
      else lane.pending += lane.pending < PENDING_MAX ? 1 : -1;
    }
  }

  /** The input for the next step. */
  next(): Uint8Array {
    const input = this.#newest.slice();
    for (const lane of this.#lanes) {
      if (!lane.pending) continue;
      lane.pending--;
      copy(lane, (lane.wasDown = !lane.wasDown) ? this.#pressed : [], input);
    }
    return input;
  }
}

function copy({ bytes, mask }: { bytes: number[]; mask: number }, from: ArrayLike<number>, to: Uint8Array): void {
  for (const at of bytes) to[at] = (to[at]! & ~mask) | (from[at]! & mask);
}
