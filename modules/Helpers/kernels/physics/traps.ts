// Imports that no task calls: snapshots, hooks, events and the rays of a world.
export function __wbg_call_1875a20c43a36133(callback: i32, self: i32, a: i32, b: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_call_939a2607c4484b0b(callback: i32, self: i32, a: i32, b: i32, c: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_bind_e7f12e49a3040c89(callback: i32, self: i32, a: i32, b: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_rawraycolliderintersection_new(address: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_rawcontactforceevent_new(address: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_rawsoftbodytearevent_new(address: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_rawshape_unwrap(index: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_length_7f3c00c40364105e(index: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_prototypesetcall_bc27214492979395(address: i32, length: i32, index: i32): void {
  unreachable();
}
export function __wbg_new_from_slice_9a868026ffa4208a(address: i32, length: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg_new_with_length_cc0362bfe8499e5a(length: i32): i32 {
  unreachable();
  return 0;
}
export function __wbg___wbindgen_throw_41e9ee4f547fc59a(address: i32, length: i32): void {
  unreachable();
}
