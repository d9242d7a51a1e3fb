// The calls that change no body: rays, contacts, and a character's move. Each returns the length of its output.

import { reserveOutput } from './driver';
import * as rapier from './engine';
import { floatsAt, UNDEFINED } from './glue';
import { BALL, BODY, CAPSULE, COORDINATE_MAX, f, IMMOVABLE } from './layout';
import { addObstacle, bodies, broadPhase, closeWorld, colliders, dropShape, handleOf, narrowPhase } from './world';
import { isConvex, openWorld, rotationAt, shapeOf, stepWorld, vectorAt, zero } from './world';

export const QUERY_HEADER: i32 = 48;
const CONTACT: i32 = 32;
const NORMALS: i32 = 36;
const WALLS_MAX: i32 = 8;
const MOVED: i32 = NORMALS + 12 * WALLS_MAX;

/** Room for the 13 floats of a contact or a cast. */
const SCRATCH: i32 = 64;

/** The gap that a character keeps to its surroundings, in metres. */
const SKIN: f32 = 0.02;

/** What the controller keeps of that gap. With all of it, rounding would make a walk over level ground collide. */
const OFFSET: f32 = 0.012;

/** The gap at which a sweep for the ground stops. It passes the walls that the character leans on. */
const GAP: f32 = OFFSET / 2;

/** How far a character is moved out of immovable bodies in one call, in metres. */
const EJECTION: f32 = 0.25;

/** A character that hangs lower on a rim than this, the height of the contact normal, slides off. */
const RIM_COS: f32 = 0.1;

/** How Rapier's bindings pass a missing number. */
const NONE: f64 = 9007199254740991;

/** Collision groups for a query: those that stop a forced move, and all. */
const UNYIELDING: f64 = 0xffffc000;
const ALL: f64 = 0xffffffff;
const WALLS: u16 = 0x4000;

/** Casts a ray at one body, and writes the normal if it hits. Returns the fraction, or -1. */
function castAt(at: i32, from: i32, by: i32, fractionMax: f32, normal: i32): f32 {
  const shape = shapeOf(at),
    translation = vectorAt(at + 16),
    turned = rotationAt(at + 28);
  const hit = rapier.castRay(shape, translation, turned, from, by, fractionMax, 1);
  rapier.freeRotation(turned, 0);
  rapier.freeVector(translation, 0);
  dropShape(at, shape);
  if (hit == 0) return -1;
  const fraction = rapier.rayFraction(hit);
  rapier.readRayNormal(hit, floatsAt(normal));
  rapier.freeRayHit(hit, 0);
  return fraction;
}

export function cast(ptr: i32, count: i32): i32 {
  const out = reserveOutput(32);
  const from = vectorAt(ptr + 4),
    by = vectorAt(ptr + 16);
  let nearest: f32 = 1,
    bytes = 0;
  for (let i = 0; i < count; i++) {
    const fraction = castAt(ptr + QUERY_HEADER + i * BODY, from, by, nearest, out + 8);
    if (fraction < 0) continue;
    store<i32>(out, i);
    store<f32>(out + 4, (nearest = fraction));
    bytes = 20;
  }
  rapier.freeVector(by, 0);
  rapier.freeVector(from, 0);
  return bytes;
}

/** Rotates the vector at an address by a body's rotation, or back if the sign is -1. */
function rotate(vector: i32, body: i32, sign: f32): void {
  const x = sign * f(body + 28),
    y = sign * f(body + 32),
    z = sign * f(body + 36),
    w = f(body + 40);
  const tx: f32 = 2 * (y * f(vector + 8) - z * f(vector + 4)),
    ty: f32 = 2 * (z * f(vector) - x * f(vector + 8)),
    tz: f32 = 2 * (x * f(vector + 4) - y * f(vector));
  store<f32>(vector, f(vector) + w * tx + y * tz - z * ty);
  store<f32>(vector + 4, f(vector + 4) + w * ty + z * tx - x * tz);
  store<f32>(vector + 8, f(vector + 8) + w * tz + x * ty - y * tx);
}

/**
 * Cuts the boxes down to what is within reach of the first body. Rapier's errors grow with a shape's size, and reach
 * centimetres on a floor of 80 metres.
 */
function clipBoxes(ptr: i32, count: i32, vector: i32): void {
  const probe = ptr + QUERY_HEADER,
    reach = f(ptr + 44);
  for (let at = probe + BODY; at < probe + count * BODY; at += BODY) {
    if ((load<u32>(at) & (BALL | CAPSULE)) != 0 || load<u32>(at + 80) != 0) continue;
    for (let i = 0; i < 12; i += 4) store<f32>(vector + i, f(probe + 16 + i) - f(at + 16 + i));
    rotate(vector, at, -1);
    for (let i = 0; i < 12; i += 4) {
      const spare = max<f32>(0, f(at + 4 + i) - reach);
      store<f32>(vector + i, max(-spare, min(f(vector + i), spare)));
      store<f32>(at + 4 + i, min(f(at + 4 + i), reach));
    }
    rotate(vector, at, 1);
    for (let i = 0; i < 12; i += 4) store<f32>(at + 16 + i, f(at + 16 + i) + f(vector + i));
  }
}

/** Writes a contact for each body within a distance of the first one. Returns the address after the last. */
function findContacts(ptr: i32, count: i32, distance: f32, out: i32, scratch: i32): i32 {
  clipBoxes(ptr, count, scratch);
  const probe = ptr + QUERY_HEADER;
  const own = shapeOf(probe),
    ownAt = vectorAt(probe + 16),
    ownTurn = rotationAt(probe + 28);
  let end = out;
  for (let i = 1; i < count; i++) {
    const at = probe + i * BODY;
    const shape = shapeOf(at),
      translation = vectorAt(at + 16),
      turned = rotationAt(at + 28);
    const contact = rapier.contactOf(shape, translation, turned, own, ownAt, ownTurn, distance);
    rapier.freeRotation(turned, 0);
    rapier.freeVector(translation, 0);
    dropShape(at, shape);
    if (contact == 0) continue;
    rapier.readContact(contact, floatsAt(scratch, 13));
    rapier.freeContact(contact, 0);
    store<i32>(end, i);
    memory.copy(end + 4, scratch, 16);
    memory.copy(end + 20, scratch + 28, 12);
    end += CONTACT;
  }
  rapier.freeRotation(ownTurn, 0);
  rapier.freeVector(ownAt, 0);
  dropShape(probe, own);
  return end;
}

export function touch(ptr: i32, count: i32): i32 {
  const out = reserveOutput(count * CONTACT + SCRATCH);
  return findContacts(ptr, count, f(ptr + 4), out, out + count * CONTACT) - out;
}

function dot(first: i32, second: i32): f32 {
  return f(first) * f(second) + f(first + 4) * f(second + 4) + f(first + 8) * f(second + 8);
}

/**
 * Corrects the forced move for the bodies that the character touches: it leads out of immovable ones, and into none
 * that can stop it. Rapier's sweep can miss a surface that is so near.
 */
function restrain(ptr: i32, contacts: i32, end: i32): void {
  const forced = ptr + 4;
  for (let at = contacts; at < end; at += CONTACT) {
    const body = ptr + QUERY_HEADER + load<i32>(at) * BODY,
      distance = f(at + 4);
    if (distance > 3 * SKIN || (load<u16>(body + 86) & WALLS) == 0) continue;
    const isStuck = (load<u32>(body) & IMMOVABLE) != 0 && distance < SKIN / 2;
    const way = (isStuck ? min(SKIN - distance, EJECTION) : min<f32>(0, SKIN - distance)) - dot(forced, at + 20);
    for (let i = 0; way > 0 && i < 12; i += 4) store<f32>(forced + i, f(forced + i) + f(at + 20 + i) * way);
  }
}

/**
 * Removes the movable bodies that the character is still inside after its forced move, which has ended at `out`. The
 * controller would push it out of them, even through a wall.
 */
function removeCrushers(ptr: i32, contacts: i32, end: i32, out: i32): void {
  for (let at = contacts; at < end; at += CONTACT) {
    const index = load<i32>(at),
      start = ptr + QUERY_HEADER + 16;
    let gap = f(at + 4);
    for (let i = 0; i < 12; i += 4) gap += (f(out + i) - f(start + i)) * f(at + 20 + i);
    if (gap < 0 && (load<u32>(ptr + QUERY_HEADER + index * BODY) & IMMOVABLE) == 0)
      rapier.moveCollider(colliders, handleOf(index), f(out), f(out + 4) + COORDINATE_MAX, f(out + 8));
  }
}

/** How deep the character is in immovable bodies, according to some contacts. */
function depthIn(ptr: i32, contacts: i32, end: i32): f32 {
  let depth: f32 = 0;
  for (let at = contacts; at < end; at += CONTACT)
    if ((load<u32>(ptr + QUERY_HEADER + load<i32>(at) * BODY) & IMMOVABLE) != 0) depth = max(depth, -f(at + 4));
  return depth;
}

/** Whether both moves are sure to touch nothing: a convex body lies behind the plane of its nearest point. */
function isClear(ptr: i32, contacts: i32, end: i32): bool {
  for (let at = contacts; at < end; at += CONTACT) {
    const gap = f(at + 4) + dot(ptr + 4, at + 20);
    if (min(f(at + 4), min(gap, gap + dot(ptr + 16, at + 20))) <= OFFSET) return false;
    if (!isConvex(ptr + QUERY_HEADER + load<i32>(at) * BODY)) return false;
  }
  return true;
}

/** Moves the character, whose position is at `out`, as far as it gets along a vector, which this frees. */
function slide(controller: i32, by: i32, groups: f64, out: i32, scratch: i32): void {
  const character = handleOf(0);
  rapier.moveCollider(colliders, character, f(out), f(out + 4), f(out + 8));
  rapier.computeMovement(
    controller,
    1,
    broadPhase,
    narrowPhase,
    bodies,
    colliders,
    character,
    by,
    0,
    NONE,
    0,
    groups,
    UNDEFINED,
  );
  rapier.freeVector(by, 0);
  rapier.readMovement(controller, floatsAt(scratch));
  for (let i = 0; i < 12; i += 4) store<f32>(out + i, f(out + i) + f(scratch + i));
}

/** Whether a steep contact is the rim of level ground, as on stairs. It then writes that ground's normal. */
function isRim(at: i32, centre: i32, hit: i32, slopeCos: f32): bool {
  const inward: f32 = 0.03 / max<f32>(0.01, sqrt<f32>(f(hit + 28) * f(hit + 28) + f(hit + 36) * f(hit + 36)));
  const from = rapier.vector(
    f(centre) + f(hit + 4) + f(hit + 28) * inward,
    f(centre + 4) + f(hit + 8) - f(hit) + 0.05,
    f(centre + 8) + f(hit + 12) + f(hit + 36) * inward,
  );
  const by = rapier.vector(0, -0.1, 0);
  const fraction = castAt(at, from, by, 1, hit + 16);
  rapier.freeVector(by, 0);
  rapier.freeVector(from, 0);
  return fraction > 0 && f(hit + 20) >= slopeCos;
}

/** Casts a ray from the centre of the character's lower cap. Returns the fraction, or -1. */
function castFromFeet(ptr: i32, centre: i32, at: i32, by: i32, normal: i32): f32 {
  const probe = ptr + QUERY_HEADER;
  const from = rapier.vector(f(centre), f(centre + 4) - f(probe + 8) + f(probe + 4), f(centre + 8));
  const fraction = castAt(at, from, by, 1, normal);
  rapier.freeVector(from, 0);
  return fraction;
}

/** Sweeps the character down, and writes what it would land on. Returns the height of that contact. */
function findGround(ptr: i32, count: i32, depth: f32, out: i32, hit: i32): f32 {
  const probe = ptr + QUERY_HEADER,
    slopeCos = f(ptr + 32),
    rayLength = depth + (f(probe + 4) + SKIN) / slopeCos;
  const own = shapeOf(probe),
    ownAt = vectorAt(out),
    ownTurn = rotationAt(probe + 28),
    down = rapier.vector(0, -1, 0),
    ray = rapier.vector(0, -rayLength, 0);
  let best = f32.MAX_VALUE,
    contactHeight = f32.MAX_VALUE;
  memory.fill(out + 12, 0, 20);
  for (let i = 1; i < count; i++) {
    const at = probe + i * BODY;
    const shape = shapeOf(at),
      translation = vectorAt(at + 16),
      turned = rotationAt(at + 28);
    const found = rapier.castShape(own, ownAt, ownTurn, down, shape, translation, turned, zero, GAP, depth, 0);
    rapier.freeRotation(turned, 0);
    rapier.freeVector(translation, 0);
    dropShape(at, shape);
    if (found == 0) continue;
    // The distance, and then a point and a normal of the character. It is upright, so only the point is relative.
    rapier.readCast(found, floatsAt(hit, 13));
    rapier.freeCast(found, 0);
    const height = -f(hit + 32);
    let drop = f(hit) - (SKIN - GAP) / max(height, slopeCos);
    // A ray is exact where a sweep is not, so its result is used if the two agree.
    const fraction = castFromFeet(ptr, out, at, ray, hit + 16);
    const exact = fraction * rayLength - (f(probe + 4) + SKIN) / f(hit + 20);
    if (fraction > 0 && f(hit + 20) >= slopeCos && abs(exact - drop) < SKIN) drop = exact;
    else if (height < RIM_COS) continue;
    else if (height >= slopeCos || !isRim(at, out, hit, slopeCos))
      for (let j = 0; j < 12; j += 4) store<f32>(hit + 16 + j, -f(hit + 28 + j));
    // Ground that is a little lower still wins over a steep slope.
    const score = drop + (f(hit + 20) >= slopeCos ? 0 : 2 * SKIN);
    if (score >= best) continue;
    best = score;
    contactHeight = f(out + 4) + f(hit + 8) - f(hit);
    store<i32>(out + 12, i);
    store<f32>(out + 16, drop);
    memory.copy(out + 20, hit + 16, 12);
  }
  rapier.freeVector(ray, 0);
  rapier.freeVector(down, 0);
  rapier.freeRotation(ownTurn, 0);
  rapier.freeVector(ownAt, 0);
  dropShape(probe, own);
  return contactHeight;
}

/** Undoes a move that has taken the character through a wall. A sweep can miss, because of rounding. */
function checkMove(ptr: i32, count: i32, out: i32, scratch: i32): void {
  const probe = ptr + QUERY_HEADER;
  const x = f(out) - f(probe + 16),
    y = f(out + 4) - f(probe + 20),
    z = f(out + 8) - f(probe + 24);
  if (x * x + y * y + z * z < 0.5 * f(probe + 4) * f(probe + 4)) return;
  const by = rapier.vector(x, y, z);
  for (let at = probe + BODY; at < probe + count * BODY; at += BODY)
    if ((load<u16>(at + 86) & WALLS) != 0 && castFromFeet(ptr, probe + 16, at, by, scratch) > 0)
      memory.copy(out, probe + 16, 12);
  rapier.freeVector(by, 0);
}

/** Appends the normals of the obstacles that the last slide has hit. */
function addWalls(controller: i32, out: i32): void {
  const collision = rapier.newCollision();
  let walls = load<i32>(out + 32);
  for (let i = 0; i < rapier.collisionCount(controller) && walls < WALLS_MAX; i++) {
    rapier.collisionAt(controller, i, collision);
    rapier.readCollisionNormal(collision, floatsAt(out + NORMALS + 12 * walls++));
  }
  store<i32>(out + 32, walls);
  rapier.freeCollision(collision, 0);
}

/** Makes the character's own move, and writes the result. Returns the height of its contact with the ground. */
function walk(ptr: i32, count: i32, controller: i32, depth: f32, out: i32, scratch: i32): f32 {
  store<i32>(out + 32, 0);
  // The controller lets any upward move slide up a wall, so a jump's rise is separate from its run.
  const rise = f(ptr + 20);
  if (rise > 0) {
    slide(controller, rapier.vector(0, rise, 0), ALL, out, scratch);
    addWalls(controller, out);
  }
  slide(controller, rapier.vector(f(ptr + 16), min<f32>(0, rise), f(ptr + 24)), ALL, out, scratch);
  addWalls(controller, out);
  checkMove(ptr, count, out, scratch);
  return findGround(ptr, count, depth + SKIN, out, scratch);
}

function isBlocked(ptr: i32, out: i32): bool {
  for (let i = 0; i < load<i32>(out + 32); i++) if (f(out + NORMALS + i * 12 + 4) < f(ptr + 32)) return true;
  return false;
}

/** How far a result lies in the direction of the character's own move. */
function progress(ptr: i32, out: i32): f32 {
  const start = ptr + QUERY_HEADER + 16;
  return (f(out) - f(start)) * f(ptr + 16) + (f(out + 8) - f(start + 8)) * f(ptr + 24);
}

export function move(ptr: i32, count: i32): i32 {
  const out = reserveOutput(2 * MOVED + SCRATCH + count * CONTACT),
    stepped = out + MOVED,
    scratch = stepped + MOVED,
    probe = ptr + QUERY_HEADER,
    stepHeight = f(ptr + 36);
  const contacts = scratch + SCRATCH,
    travel = sqrt(dot(ptr + 4, ptr + 4)) + sqrt(dot(ptr + 16, ptr + 16));
  const end = findContacts(ptr, count, travel + 3 * SKIN, contacts, scratch);
  // In a corner, leaving one wall can lead into the other.
  for (let pass = 0; pass < 3; pass++) restrain(ptr, contacts, end);
  // Most moves touch nothing, and building a world for the controller takes far longer than the rest.
  if (isClear(ptr, contacts, end)) {
    for (let i = 0; i < 12; i += 4) store<f32>(out + i, f(probe + 16 + i) + f(ptr + 4 + i) + f(ptr + 16 + i));
    store<i32>(out + 32, 0);
    findGround(ptr, count, f(ptr + 40) + SKIN, out, scratch);
    return MOVED;
  }

  openWorld(0);
  for (let i = 0; i < count; i++) addObstacle(probe + i * BODY);
  // Only a step fills the broad phase.
  stepWorld(zero);
  memory.copy(out, probe + 16, 12);

  const controller = rapier.newController(OFFSET);
  rapier.disableSnap(controller);
  rapier.setClimbAngle(controller, f(ptr + 28));
  rapier.setSlideAngle(controller, f(ptr + 28));
  if (f(ptr + 4) != 0 || f(ptr + 8) != 0 || f(ptr + 12) != 0)
    slide(controller, vectorAt(ptr + 4), UNYIELDING, out, scratch);
  removeCrushers(ptr, contacts, end, out);
  memory.copy(stepped, out, 12);
  walk(ptr, count, controller, f(ptr + 40), out, scratch);

  // A blocked character tries again from a step's height. The controller's own stepping fails at low speeds.
  if (stepHeight > 0 && isBlocked(ptr, out)) {
    const highest = f(stepped + 4) - f(probe + 8) + stepHeight;
    slide(controller, rapier.vector(0, stepHeight, 0), ALL, stepped, scratch);
    const height = walk(ptr, count, controller, stepHeight + SKIN, stepped, scratch);
    if (height <= highest && f(stepped + 24) >= f(ptr + 32) && progress(ptr, stepped) > progress(ptr, out))
      memory.copy(out, stepped, MOVED);
  }
  rapier.freeController(controller, 0);
  closeWorld();

  // Neither a body nor a sloping ceiling may press the character deeper into the level.
  const depthBefore = depthIn(ptr, contacts, end);
  memory.copy(stepped, probe + 16, 12);
  memory.copy(probe + 16, out, 12);
  if (depthIn(ptr, contacts, findContacts(ptr, count, 0, contacts, scratch)) > max(depthBefore, SKIN)) {
    memory.copy(out, stepped, 12);
    findGround(ptr, count, f(ptr + 40) + SKIN, out, scratch);
  }
  return MOVED;
}
