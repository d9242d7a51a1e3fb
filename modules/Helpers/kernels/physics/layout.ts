// The sizes, bounds and flags of a task and its result (README.md), and the validation of a task's values.

export const VERSION: u32 = 2;
export const HEADER: i32 = 72;
export const STATIC: i32 = 12;
export const BODY: i32 = 88;
export const JOINT: i32 = 88;
export const IMPULSE: i32 = 28;
export const BLAST: i32 = 20;
export const OUT_HEADER: i32 = 32;
export const OUT_BODY: i32 = 56;
export const IMPACT: i32 = 20;

export const INPUT_MAX: i32 = 4 << 20;
export const STEPS_MAX: u32 = 128;
export const STATICS_MAX: u32 = 8192;
export const BODIES_MAX: u32 = 4096;
export const IMPULSES_MAX: u32 = 1024;
export const BLASTS_MAX: u32 = 64;
export const JOINTS_MAX: u32 = 1024;
export const COORDINATE_MAX: f32 = 1048576;
export const PAIRS_MAX: u32 = 8192;
export const IMPACTS_MAX: u32 = 1024;

export const MALFORMED: i64 = -1;
export const OUT_OF_RANGE: i64 = -2;

export const ASLEEP: u32 = 1;
export const BALL: u32 = 2;
export const IMMOVABLE: u32 = 4;
export const CAPSULE: u32 = 8;
export const REPORTS: u32 = 16;
export const KINEMATIC: u32 = 32;
export const UPRIGHT: u32 = 64;
export const STACKED: u32 = 128;
export const PLANAR: u32 = 1;
export const OWN_MATERIALS: u32 = 2;
export const TOUCHES_STATIC: u32 = 2;
export const SLOW: u32 = 4;
export const ALL_REST: u32 = 1;

export function f(at: i32): f32 {
  return load<f32>(at);
}

/** Whether a value is between two bounds. False for a NaN. */
export function within(value: f32, least: f32, most: f32): bool {
  return value >= least && value <= most;
}

export function allWithin(at: i32, count: i32, most: f32): bool {
  for (let i = 0; i < count; i++) if (!within(f(at + (i << 2)), -most, most)) return false;
  return true;
}

export function isValidBody(at: i32): bool {
  const flags = load<u32>(at);
  if (flags >= STACKED << 1 || (flags & (ASLEEP | IMMOVABLE)) == (ASLEEP | IMMOVABLE)) return false;
  for (let i = 4; i < 16; i += 4) if (!within(f(at + i), 0.01, 8192)) return false;
  if ((flags & BALL) != 0 && (f(at + 4) != f(at + 8) || f(at + 4) != f(at + 12))) return false;
  if ((flags & CAPSULE) != 0 && ((flags & BALL) != 0 || f(at + 4) != f(at + 12) || f(at + 8) <= f(at + 4)))
    return false;
  if (
    !allWithin(at + 16, 3, COORDINATE_MAX) ||
    !allWithin(at + 28, 4, 1.01) ||
    !allWithin(at + 44, 3, 1000) ||
    !allWithin(at + 56, 3, 1000)
  )
    return false;
  const norm = f(at + 28) * f(at + 28) + f(at + 32) * f(at + 32) + f(at + 36) * f(at + 36) + f(at + 40) * f(at + 40);
  return (
    within(norm, 0.98, 1.02) &&
    within(f(at + 68), 0.000001, 10000000) &&
    within(f(at + 72), 0, 10) &&
    within(f(at + 76), 0, 1)
  );
}

export function isValidJoint(at: i32, bodyCount: u32): bool {
  const first = load<u32>(at),
    second = load<u32>(at + 4);
  return (
    first < bodyCount &&
    second <= bodyCount &&
    first != second &&
    load<u32>(at + 8) < 64 &&
    allWithin(at + 12, 19, COORDINATE_MAX)
  );
}

export function isValidStatic(at: i32): bool {
  for (let i = 0; i < 6; i += 2) if (load<i16>(at + i) >= load<i16>(at + i + 6)) return false;
  return true;
}
