// A task: builds a world, steps it and writes the result.

import { malloc, release, vector, freeVector, setDt } from './engine';
import { readTranslation, readRotation, readLinvel, readAngvel, isSleeping, putToSleep } from './engine';
import { setLinvel, setAngvel, applyImpulse, applyImpulseAtPoint } from './engine';
import { contactPairsWith, contactPair, firstCollider, readNormal, freePair } from './engine';
import { manifoldCount, manifoldAt, solverContacts, freeManifold } from './engine';
import { CALLBACK, floatsAt } from './glue';
import { VERSION, HEADER, STATIC, BODY, IMPULSE, BLAST, JOINT, OUT_HEADER, OUT_BODY, IMPACT } from './layout';
import { STEPS_MAX, STATICS_MAX, BODIES_MAX, IMPULSES_MAX, BLASTS_MAX, JOINTS_MAX, PAIRS_MAX } from './layout';
import { IMPACTS_MAX, MALFORMED, OUT_OF_RANGE, ASLEEP, IMMOVABLE, REPORTS, PLANAR, OWN_MATERIALS } from './layout';
import { TOUCHES_STATIC, SLOW, ALL_REST, f, within, allWithin, isValidJoint, isValidStatic } from './layout';
import { reserveOutput } from './driver';
import { addBody, addGround, addJoint, addMeshes, addStatic, areValidBodies, handleOf } from './world';
import { bodies, closeWorld, narrowPhase, openWorld, parameters, stepWorld, zero } from './world';

/** Length of the initial step that creates the contacts, in seconds. */
const BEGIN_SECONDS: f32 = 0.00001;

/** The approximate memory that Rapier needs per body and per box, in bytes. */
const BODY_SPACE: i32 = 20480;
const BOX_SPACE: i32 = 1536;

/** A contact is an impact if the approach speed is at least this many m/s, and drops by at least a fifth. */
const IMPACT_SPEED: f32 = 0.5;
const IMPACT_LEFT: f32 = 0.8;
const VOXELS: u32 = 0xffff;

/** A body is slow below these squared speeds, in m/s and rad/s. */
const SLOW_LINEAR: f32 = 0.04;
const SLOW_ANGULAR: f32 = 0.09;

let statics: i32 = 0;

let impacts: i32 = 0;
let impactsWritten: u32 = 0;
let impactsMax: u32 = 0;
/** The output's bodies, which hold the velocities before the step, and scratch space for three vectors. */
let results: i32 = 0;
let scratch: i32 = 0;

let current: i32 = 0;
let currentFlags: u32 = 0;
let pairs: i32 = 0;
let pairsWritten: u32 = 0;
let pairsFound: u32 = 0;
let pairsMax: u32 = 0;
/** The number of pairs written before those of the current body, which are kept sorted. */
let pairsBefore: u32 = 0;

function hasSleepers(at: i32, count: i32): bool {
  for (let i = 0; i < count; i++) if ((load<u32>(at + i * BODY) & ASLEEP) != 0) return true;
  return false;
}

/** Sleeping and immovable bodies get no velocity. */
function setMotion(at: i32, handle: f64): void {
  if ((load<u32>(at) & IMMOVABLE) != 0) return;
  if ((load<u32>(at) & ASLEEP) != 0) {
    putToSleep(bodies, handle);
    return;
  }
  const linvel = vector(f(at + 44), f(at + 48), f(at + 52));
  const angvel = vector(f(at + 56), f(at + 60), f(at + 64));
  setLinvel(bodies, handle, linvel, 1);
  setAngvel(bodies, handle, angvel, 1);
  freeVector(linvel, 0);
  freeVector(angvel, 0);
}

function push(index: i32, x: f32, y: f32, z: f32): void {
  const impulse = vector(x, y, z);
  applyImpulse(bodies, handleOf(index), impulse, 1);
  freeVector(impulse, 0);
}

/** Pushes bodies away from the centre, more weakly with distance. A body at the centre is pushed up. */
function blast(at: i32, bodiesAt: i32, count: i32): void {
  const radius = f(at + 12);
  const position = malloc(16, 16);
  for (let i = 0; i < count; i++) {
    if ((load<u32>(bodiesAt + i * BODY) & IMMOVABLE) != 0) continue;
    readTranslation(bodies, handleOf(i), floatsAt(position));
    const x = f(position) - f(at),
      y = f(position + 4) - f(at + 4),
      z = f(position + 8) - f(at + 8);
    const distance = sqrt<f32>(x * x + y * y + z * z);
    if (distance >= radius) continue;
    const strength: f32 = f(at + 16) * (1 - distance / radius);
    if (distance < 0.0001) push(i, 0, strength, 0);
    else push(i, strength * (x / distance), strength * (y / distance), strength * (z / distance));
  }
  release(position, 16, 16);
}

function touches(first: f64, second: f64): bool {
  const pair = contactPair(narrowPhase, first, second);
  if (pair == 0) return false;
  let found = false;
  for (let i = 0, count = manifoldCount(pair); i < count && !found; i++) {
    const manifold = manifoldAt(pair, i);
    if (manifold == 0) continue;
    found = solverContacts(manifold) > 0;
    freeManifold(manifold, 0);
  }
  freePair(pair, 0);
  return found;
}

/** Rapier's `CALLBACK`: a collider may touch the current body. */
export function onCollider(other: f64): void {
  if (pairs == 0) onImpact(other);
  else onPair(other);
}

function onPair(other: f64): void {
  const index = i32(reinterpret<u64>(other)) - statics;
  // Each pair is reported from both sides.
  if (index >= 0 && index <= current) return;
  if (!touches(handleOf(statics + current), other)) return;
  if (index < 0) {
    currentFlags |= TOUCHES_STATIC;
    return;
  }
  pairsFound++;
  if (pairsWritten == pairsMax) return;
  let place = pairsWritten++;
  for (; place > pairsBefore && i32(load<u16>(pairs + ((place - 1) << 2) + 2)) > index; place--)
    store<u32>(pairs + (place << 2), load<u32>(pairs + ((place - 1) << 2)));
  store<u16>(pairs + (place << 2), u16(current));
  store<u16>(pairs + (place << 2) + 2, u16(index));
}

/** The current body's approach speed towards another (a negative index means voxels), along the scratch normal. */
function approach(own: i32, other: i32): f32 {
  let speed: f32 = 0;
  for (let i = 0; i < 12; i += 4) speed -= (f(own + i) - (other < 0 ? 0 : f(other + i))) * f(scratch + i);
  return speed;
}

function onImpact(other: f64): void {
  const index = i32(reinterpret<u64>(other)) - statics;
  const pair = contactPair(narrowPhase, handleOf(statics + current), other);
  if (pair == 0) return;
  for (let i = 0, count = manifoldCount(pair); i < count; i++) {
    const manifold = manifoldAt(pair, i);
    if (manifold == 0) continue;
    if (solverContacts(manifold) > 0) {
      // Rapier's normal points from the pair's first collider to its second.
      readNormal(manifold, floatsAt(scratch));
      if (reinterpret<u64>(firstCollider(pair)) != reinterpret<u64>(other))
        for (let j = 0; j < 12; j += 4) store<f32>(scratch + j, -f(scratch + j));
      readLinvel(bodies, handleOf(current), floatsAt(scratch + 16));
      if (index >= 0) readLinvel(bodies, handleOf(index), floatsAt(scratch + 32));
      const speed = approach(results + current * OUT_BODY + 28, index < 0 ? -1 : results + index * OUT_BODY + 28);
      if (speed >= IMPACT_SPEED && approach(scratch + 16, index < 0 ? -1 : scratch + 32) < speed * IMPACT_LEFT)
        addImpact(u32(current) | ((index < 0 ? VOXELS : u32(index)) << 16), speed);
    }
    freeManifold(manifold, 0);
  }
  freePair(pair, 0);
}

/** Keeps the hardest impact of each pair. */
function addImpact(both: u32, speed: f32): void {
  let i: u32 = 0;
  while (i < impactsWritten && load<u32>(impacts + i32(i) * IMPACT) != both) i++;
  const at = impacts + i32(i) * IMPACT;
  if (i == impactsMax || (i < impactsWritten && f(at + 4) >= speed)) return;
  if (i == impactsWritten) impactsWritten++;
  store<u32>(at, both);
  store<f32>(at + 4, speed);
  memory.copy(at + 8, scratch, 12);
}

function findImpacts(bodiesAt: i32, count: i32): void {
  for (current = 0; current < count; current++)
    if ((load<u32>(bodiesAt + current * BODY) & REPORTS) != 0)
      contactPairsWith(narrowPhase, handleOf(statics + current), CALLBACK);
}

/** Runs a task. Returns the output's address and length, or an error code. */
export function step(ptr: i32, len: i32): i64 {
  if (len < HEADER || load<u32>(ptr) != VERSION) return MALFORMED;
  const steps = load<u32>(ptr + 4);
  const dt = f(ptr + 8);
  const unit = f(ptr + 24);
  const staticCount = load<u32>(ptr + 36);
  const bodyCount = load<u32>(ptr + 40);
  const impulseCount = load<u32>(ptr + 44);
  const blastCount = load<u32>(ptr + 48);
  pairsMax = load<u32>(ptr + 52);
  impactsMax = load<u32>(ptr + 56);
  const mode = load<u32>(ptr + 60);
  const jointCount = load<u32>(ptr + 64);
  if (
    staticCount > STATICS_MAX ||
    bodyCount > BODIES_MAX ||
    impulseCount > IMPULSES_MAX ||
    blastCount > BLASTS_MAX ||
    jointCount > JOINTS_MAX ||
    pairsMax > PAIRS_MAX ||
    impactsMax > IMPACTS_MAX
  )
    return MALFORMED;
  const staticsAt = ptr + HEADER;
  const bodiesAt = staticsAt + i32(staticCount) * STATIC;
  const impulsesAt = bodiesAt + i32(bodyCount) * BODY;
  const blastsAt = impulsesAt + i32(impulseCount) * IMPULSE;
  const jointsAt = blastsAt + i32(blastCount) * BLAST;
  const meshesAt = jointsAt + i32(jointCount) * JOINT;
  if (meshesAt > ptr + len || ptr + len - meshesAt != load<i32>(ptr + 68)) return MALFORMED;
  if (mode > (PLANAR | OWN_MATERIALS) || bodyCount == 0) return MALFORMED;
  if (
    steps == 0 ||
    steps > STEPS_MAX ||
    !within(dt, 0.0001, 0.0667) ||
    !allWithin(ptr + 12, 3, 1000) ||
    !within(unit, 0.05, 4)
  )
    return OUT_OF_RANGE;
  if (!within(f(ptr + 28), 0, 10) || !within(f(ptr + 32), 0, 1)) return OUT_OF_RANGE;
  for (let i: u32 = 0; i < staticCount; i++) if (!isValidStatic(staticsAt + i32(i) * STATIC)) return OUT_OF_RANGE;
  if (!addMeshes(meshesAt, ptr + len) || !areValidBodies(bodiesAt, i32(bodyCount))) return OUT_OF_RANGE;
  for (let at = jointsAt; at < meshesAt; at += JOINT) if (!isValidJoint(at, bodyCount)) return OUT_OF_RANGE;
  for (let i: u32 = 0; i < impulseCount; i++) {
    const at = impulsesAt + i32(i) * IMPULSE;
    if (load<u32>(at) >= bodyCount || !allWithin(at + 4, 3, 10000000) || !allWithin(at + 16, 3, 8192))
      return OUT_OF_RANGE;
  }
  for (let i: u32 = 0; i < blastCount; i++) {
    const at = blastsAt + i32(i) * BLAST;
    if (!allWithin(at, 3, 8192) || !within(f(at + 12), 0.01, 256) || !within(f(at + 16), 0, 10000000))
      return OUT_OF_RANGE;
  }

  // Grow once, because some engines copy the memory each time.
  const space = min(i32(bodyCount), 1024) * BODY_SPACE + i32(staticCount) * BOX_SPACE;
  release(malloc(space, 16), space, 16);
  statics = i32(staticCount);
  pairsWritten = pairsFound = impactsWritten = 0;
  openWorld(mode);
  for (let at = staticsAt; at < bodiesAt; at += STATIC) addStatic(at, unit, f(ptr + 28), f(ptr + 32));
  for (let i: u32 = 0; i < bodyCount; i++) addBody(bodiesAt + i32(i) * BODY, i32(i), dt);
  if (jointCount > 0) addGround();
  for (let at = jointsAt; at < meshesAt; at += JOINT) addJoint(at);
  const gravity = vector(f(ptr + 12), f(ptr + 16), f(ptr + 20));
  if (hasSleepers(bodiesAt, i32(bodyCount))) {
    // A new contact wakes a body, and in a new world all contacts are new. So they are created in a tiny step, before
    // anything moves.
    setDt(parameters, BEGIN_SECONDS);
    stepWorld(zero);
  }
  setDt(parameters, dt);
  for (let i: u32 = 0; i < bodyCount; i++) setMotion(bodiesAt + i32(i) * BODY, handleOf(i32(i)));
  for (let i: u32 = 0; i < impulseCount; i++) {
    const at = impulsesAt + i32(i) * IMPULSE;
    if ((load<u32>(bodiesAt + load<i32>(at) * BODY) & IMMOVABLE) != 0) continue;
    const impulse = vector(f(at + 4), f(at + 8), f(at + 12));
    const point = vector(f(at + 16), f(at + 20), f(at + 24));
    applyImpulseAtPoint(bodies, handleOf(load<i32>(at)), impulse, point, 1);
    freeVector(impulse, 0);
    freeVector(point, 0);
  }
  for (let i: u32 = 0; i < blastCount; i++) blast(blastsAt + i32(i) * BLAST, bodiesAt, i32(bodyCount));

  const listedBytes = OUT_HEADER + i32(bodyCount) * OUT_BODY + (i32(pairsMax) << 2);
  const out = reserveOutput(listedBytes + 48 + i32(impactsMax) * IMPACT);
  results = out + OUT_HEADER;
  scratch = out + listedBytes;
  impacts = scratch + 48;
  pairs = 0;
  if (impactsMax > 0) readMotion(results, i32(bodyCount));
  memory.fill(out, 0, OUT_HEADER);
  for (let i: u32 = 0; i < bodyCount; i++) store<u32>(out + OUT_HEADER + i32(i) * OUT_BODY + 52, SLOW);
  for (let i: u32 = 0; i < steps; i++) {
    stepWorld(gravity);
    if ((mode & PLANAR) != 0) stopAlongZ(i32(bodyCount));
    if (impactsMax > 0) findImpacts(bodiesAt, i32(bodyCount));
    readMotion(results, i32(bodyCount));
  }

  let rest = ALL_REST;
  pairs = out + OUT_HEADER + i32(bodyCount) * OUT_BODY;
  for (let i: u32 = 0; i < bodyCount; i++) {
    const to = out + OUT_HEADER + i32(i) * OUT_BODY;
    const handle = handleOf(i32(i));
    readTranslation(bodies, handle, floatsAt(to));
    readRotation(bodies, handle, floatsAt(to + 12));
    current = i32(i);
    currentFlags = load<u32>(to + 52);
    pairsBefore = pairsWritten;
    if (pairsMax > 0) contactPairsWith(narrowPhase, handleOf(statics + current), CALLBACK);
    const from = bodiesAt + i32(i) * BODY;
    const flags = load<u32>(from);
    if ((mode & PLANAR) != 0) store<f32>(to + 8, f(from + 24));
    if ((flags & IMMOVABLE) != 0 || (isSleeping(bodies, handle) && (flags & ASLEEP) != 0)) {
      // Returned unchanged, bit for bit.
      currentFlags |= ASLEEP;
      memory.copy(to, from + 16, 28);
      memory.fill(to + 28, 0, 24);
    }
    if ((currentFlags & (ASLEEP | SLOW)) == 0) rest = 0;
    store<u32>(to + 52, currentFlags);
  }
  freeVector(gravity, 0);
  closeWorld();
  store<u32>(out, VERSION);
  store<u32>(out + 4, bodyCount);
  store<u32>(out + 8, pairsWritten);
  store<u32>(out + 12, pairsFound);
  store<u32>(out + 16, rest);
  store<u32>(out + 20, impactsWritten);
  const end = pairs + (i32(pairsWritten) << 2);
  memory.copy(end, impacts, i32(impactsWritten) * IMPACT);
  return (i64(u32(out)) << 32) | i64(end - out + i32(impactsWritten) * IMPACT);
}

function stopAlongZ(count: i32): void {
  for (let i = 0; i < count; i++) {
    readLinvel(bodies, handleOf(i), floatsAt(scratch));
    if (f(scratch + 8) == 0) continue;
    const velocity = vector(f(scratch), f(scratch + 4), 0);
    setLinvel(bodies, handleOf(i), velocity, 0);
    freeVector(velocity, 0);
  }
}

/** Records the velocities after a step. A body counts as slow only if it was slow after every step. */
function readMotion(out: i32, count: i32): void {
  for (let i = 0; i < count; i++) {
    const to = out + i * OUT_BODY;
    readLinvel(bodies, handleOf(i), floatsAt(to + 28));
    readAngvel(bodies, handleOf(i), floatsAt(to + 40));
    const linear = f(to + 28) * f(to + 28) + f(to + 32) * f(to + 32) + f(to + 36) * f(to + 36);
    const angular = f(to + 40) * f(to + 40) + f(to + 44) * f(to + 44) + f(to + 48) * f(to + 48);
    if (!(linear < SLOW_LINEAR && angular < SLOW_ANGULAR)) store<u32>(to + 52, 0);
  }
}
