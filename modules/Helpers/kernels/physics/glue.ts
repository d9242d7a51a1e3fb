// What Rapier imports from its JavaScript glue, so that the linked module imports nothing. The imports that no task
// reaches are in traps.ts. As in driver.ts, there must be no static data.

import { onCollider } from './step';
import { malloc } from './engine';

// Stand-ins for the JavaScript objects of Rapier's glue: constants, and numbers in slots.
export const UNDEFINED: i32 = 1024;
const GLOBAL: i32 = 1028;
const PERFORMANCE: i32 = 1029;
export const CALLBACK: i32 = 1030;
const FLOATS: i32 = 1031;
const NUMBERS: i32 = 1040;
const NUMBERS_MAX: i32 = 64;

let numbers: i32 = 0;
let numbersUsed: i64 = 0;
/** The address of the float array that Rapier fills. */
let floats: i32 = 0;
let floatCount: i32 = 0;

/** Call it before Rapier runs. */
export function startGlue(): void {
  numbers = malloc(NUMBERS_MAX << 3, 16);
}

/** An array of floats at an address, for Rapier to fill. It is valid until the next call. */
export function floatsAt(address: i32, count: i32 = 4): i32 {
  floats = address;
  floatCount = count;
  return FLOATS;
}

export function __wbindgen_object_drop_ref(index: i32): void {
  if (index >= NUMBERS && index < NUMBERS + NUMBERS_MAX) numbersUsed &= ~(1 << i64(index - NUMBERS));
}

export function __wbindgen_object_clone_ref(index: i32): i32 {
  return index < NUMBERS ? index : __wbindgen_generic_0000000000000001(load<f64>(numbers + ((index - NUMBERS) << 3)));
}

export function __wbindgen_generic_0000000000000001(number: f64): i32 {
  const slot = i32(ctz(~numbersUsed));
  if (slot >= NUMBERS_MAX) unreachable();
  numbersUsed |= 1 << i64(slot);
  store<f64>(numbers + (slot << 3), number);
  return NUMBERS + slot;
}

export function __wbg___wbindgen_is_function_1f9d30630b8b1d3d(index: i32): i32 {
  return i32(index == CALLBACK);
}
export function __wbg___wbindgen_is_undefined_8865fb403f8fe9d8(index: i32): i32 {
  return i32(index == UNDEFINED);
}
/** Returns "not a boolean", because no callback returns one. */
export function __wbg___wbindgen_boolean_get_5b446f51afd21013(index: i32): i32 {
  return 0xffffff;
}

export function __wbg___wbindgen_number_get_2e0e7dee9f701a71(to: i32, index: i32): void {
  const isNumber = index >= NUMBERS;
  store<f64>(to + 8, isNumber ? load<f64>(numbers + ((index - NUMBERS) << 3)) : 0);
  store<i32>(to, i32(isNumber));
}

// A global object with a constant clock, which the solver reads for its statistics.
export function __wbg_static_accessor_GLOBAL_THIS_10fb7dc1ae063179(): i32 {
  return GLOBAL;
}
export function __wbg_static_accessor_GLOBAL_266715b9d96ba635(): i32 {
  return GLOBAL;
}
export function __wbg_static_accessor_SELF_0b583911f537483a(): i32 {
  return 0;
}
export function __wbg_static_accessor_WINDOW_d7f903d1508cbdc4(): i32 {
  return 0;
}
export function __wbg_performance_3fcf6e32a7e1ed0a(index: i32): i32 {
  return index == GLOBAL ? PERFORMANCE : UNDEFINED;
}
export function __wbg_now_e7c6795a7f81e10f(index: i32): f64 {
  return 0;
}

// The only callback. It receives the other collider of each pair that may touch.
export function __wbg_call_187d372bd5fdd4aa(callback: i32, self: i32, a: i32): i32 {
  if (callback != CALLBACK || a < NUMBERS) unreachable();
  onCollider(load<f64>(numbers + ((a - NUMBERS) << 3)));
  return UNDEFINED;
}

/** Canonicalizes a NaN for the output. Processors compute different ones, and the meter leaves them unchanged. */
function canonical(value: f32): f32 {
  return value == value ? value : NaN;
}

export function __wbg_set_070bd465f1c195a4(index: i32, address: i32, length: i32): void {
  if (index != FLOATS || length > floatCount) unreachable();
  for (let i = 0; i < length << 2; i += 4) store<f32>(floats + i, canonical(load<f32>(address + i)));
}

export function __wbg_set_index_3a9fd81ba7ece0c0(index: i32, at: i32, value: f32): void {
  if (index != FLOATS || u32(at) >= u32(floatCount)) unreachable();
  store<f32>(floats + (at << 2), canonical(value));
}

export function __wbg_length_58572db4c38f3c3e(index: i32): i32 {
  return index == FLOATS ? floatCount : 0;
}
