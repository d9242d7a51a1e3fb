// The driver of the physics kernel. Layouts are in README.md. An instance can serve any number of calls.
//
// It uses Rapier's memory and allocator, so it must have no static data: no strings, arrays or classes.

import { malloc, release } from './engine';
import { startGlue } from './glue';
import { BODY, INPUT_MAX, MALFORMED, OUT_OF_RANGE } from './layout';
import { cast, move, QUERY_HEADER, touch } from './queries';
import { step } from './step';
import { addMeshes, areValidBodies, keepMeshes, meshCount, startWorlds } from './world';

export * from './glue';
export * from './traps';

/** The first word of the calls that are not tasks. */
const DEFINE: u32 = 0x51000001;
const CAST: u32 = 0x51000002;
const TOUCH: u32 = 0x51000003;
const MOVE: u32 = 0x51000004;

let input: i32 = 0;
let inputBytes: i32 = 0;
let output: i32 = 0;
let outputBytes: i32 = 0;

/** The buffer for the next call's input; 0 if it is too large. */
export function alloc(len: i32): i32 {
  if (u32(len) > u32(INPUT_MAX)) return 0;
  if (input == 0) {
    startGlue();
    startWorlds();
  } else if (len <= inputBytes) return input;
  else release(input, inputBytes, 16);
  return (input = malloc((inputBytes = max(len, 16)), 16));
}

/** The buffer for this call's output. */
export function reserveOutput(bytes: i32): i32 {
  if (bytes <= outputBytes) return output;
  if (output != 0) release(output, outputBytes, 16);
  return (output = malloc((outputBytes = bytes), 16));
}

/** Runs a call. Returns the output's address and length, or an error code. */
export function run(ptr: i32, len: i32): i64 {
  if (len < 4 || len > INPUT_MAX) return MALFORMED;
  const call = load<u32>(ptr);
  if (call == DEFINE) return addMeshes(ptr + 4, ptr + len) ? i64(ptr) << 32 : OUT_OF_RANGE;
  if (call < CAST || call > MOVE) {
    const kept = meshCount;
    const result = step(ptr, len);
    keepMeshes(kept);
    return result;
  }
  const count = (len - QUERY_HEADER) / BODY;
  if (count < 1 || len != QUERY_HEADER + count * BODY) return MALFORMED;
  if (!areValidBodies(ptr + QUERY_HEADER, count)) return OUT_OF_RANGE;
  const bytes = call == CAST ? cast(ptr, count) : call == TOUCH ? touch(ptr, count) : move(ptr, count);
  return (i64(u32(output)) << 32) | i64(bytes);
}
