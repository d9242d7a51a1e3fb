import type { FixedField, MotionDescription } from '../client/description';

/** `AnalogKind` in C#. */
const [STICK, AIM] = [2, 3];
const STICK_SECTOR = Math.PI / 8;
const STICK_STEP = 127 / 3;
const STICK_MARGIN = 16;
const DEAD_ZONE = 8;
const ROUNDED_TILT_MIN = 32;
const [AIM_STEP, LOOK_STEP] = [256, 32];

/**
 * Returns a function that rounds the analog fields of each sample, with hysteresis. `InputQuantizer` in C# does the
 * same, and explains it.
 */
export function quantizer({ input, inputBytes }: MotionDescription): (sample: Uint8Array) => Uint8Array {
  let held: Uint8Array = new Uint8Array(inputBytes);
  return (sample) => (held = quantize(input, sample, held));
}

function quantize(fields: readonly FixedField[], sample: Uint8Array, held: Uint8Array): Uint8Array {
  const [exact, rounded] = [sample.slice(), sample.slice()];
  const angleBytes: number[] = [];
  for (const { analog, offset, type } of fields) {
    if (!analog) continue;
    if (analog < AIM) {
      const read = (input: Uint8Array) => new Int8Array(input.slice(offset, offset + (analog === STICK ? 2 : 1)));
      const stick = roundStick(read(sample), read(held));
      for (const input of [exact, rounded]) input.set(stick, offset);
      continue;
    }
    const high = type === 'ubyte' ? offset : offset + 1;
    const read = (input: Uint8Array) => (input[high]! << 8) | (offset < high ? input[offset]! : 0);
    const angle = roundAngle(read(sample), read(held), analog === AIM ? AIM_STEP : LOOK_STEP);
    rounded[offset] = angle;
    rounded[high] = angle >> 8;
    angleBytes.push(offset, high);
  }
  return exact.some((byte, at) => byte !== held[at] && !angleBytes.includes(at)) ? exact : rounded;
}

function roundStick(sample: Int8Array, held: Int8Array): Int8Array {
  const [x = 0, y = 0] = sample;
  const scale = Math.min(1, 127 / Math.hypot(x, y));
  const distance = ([toX = 0, toY = 0]: Iterable<number>) => Math.hypot(toX - x * scale, toY - y * scale);
  const [tilt, isMoving] = [distance([]), held.some(Boolean)];
  if (tilt < (isMoving ? DEAD_ZONE / 2 : DEAD_ZONE)) return sample.fill(0);
  const length = Math.round(tilt / STICK_STEP) * STICK_STEP;
  const angle = Math.round(Math.atan2(y, x) / STICK_SECTOR) * STICK_SECTOR;
  if (tilt >= ROUNDED_TILT_MIN)
    sample = sample.map((_, axis) => Math.round(length * (axis ? Math.sin : Math.cos)(angle)));
  return isMoving && distance(held) <= distance(sample) + STICK_MARGIN ? held : sample;
}

function roundAngle(sample: number, held: number, step: number): number {
  return sample && Math.abs(((sample - held) << 16) >> 16) <= 1.5 * step ? held : (sample + step / 2) & -step;
}
