// Builds a Rapier world from the records of a call, and frees it again. Only meshes outlast a call.

import * as rapier from './engine';
import { BALL, CAPSULE, COORDINATE_MAX, IMMOVABLE, KINEMATIC, OWN_MATERIALS, PLANAR, UPRIGHT } from './layout';
import { BODY, STACKED, allWithin, f, isValidBody } from './layout';

/** Rapier's kinds of bodies. */
const DYNAMIC: i32 = 0;
const FIXED: i32 = 1;
const VELOCITY_BASED: i32 = 3;

/** Rapier's rules for combining two coefficients. */
const AVERAGE: i32 = 0;
const LEAST: i32 = 1;
const GREATEST: i32 = 3;

/** Rapier's flags for a mesh: drop degenerate triangles, and smooth the inner edges on both sides. */
const MESH_FLAGS: i32 = 32 | 656;
const MESHES_MAX: i32 = 4096;

/** A new world has no impulses to start from, so the island of a stack needs more than the solver's 4 iterations. */
const STACK_ITERATIONS: i32 = 16;

/** The locked axes of a slider, and Rapier's numbers of the axes that a slider and a hinge leave free. */
const SLIDER: i32 = 62;
const ALONG_X: i32 = 0;
const ABOUT_X: i32 = 3;

export let parameters: i32 = 0;
export let broadPhase: i32 = 0;
export let narrowPhase: i32 = 0;
export let bodies: i32 = 0;
export let colliders: i32 = 0;
let islands: i32 = 0;
let softBodies: i32 = 0;
let impulseJoints: i32 = 0;
let multibodyJoints: i32 = 0;
let ccdSolver: i32 = 0;
let pipeline: i32 = 0;
let mode: u32 = 0;

export let zero: i32 = 0;
let identity: i32 = 0;
let meshes: i32 = 0;
export let meshCount: i32 = 0;

/** Call it once, before anything else. */
export function startWorlds(): void {
  zero = rapier.vector(0, 0, 0);
  identity = rapier.rotation(0, 0, 0, 1);
  // Their shapes, and then for each whether it is convex.
  meshes = rapier.malloc(5 * MESHES_MAX, 4);
}

/** Handles are an index with a generation, which is 0 as long as nothing has been removed. */
export function handleOf(index: i32): f64 {
  return reinterpret<f64>(u64(u32(index)));
}

export function vectorAt(at: i32): i32 {
  return rapier.vector(f(at), f(at + 4), f(at + 8));
}

export function rotationAt(at: i32): i32 {
  return rapier.rotation(f(at), f(at + 4), f(at + 8), f(at + 12));
}

/** A copy for Rapier, which takes ownership of it. */
function copyOf(at: i32, words: i32): i32 {
  const copy = rapier.malloc(words << 2, 4);
  memory.copy(copy, at, words << 2);
  return copy;
}

/** Appends the meshes between two addresses to the known ones. False if one is invalid. */
export function addMeshes(at: i32, end: i32): bool {
  while (at < end) {
    if (end - at < 8 || meshCount == MESHES_MAX) return false;
    const vertices = load<u32>(at),
      triangles = load<u32>(at + 4);
    if (vertices < 3 || (u64(vertices) + u64(triangles)) * 12 > u64(end - at - 8)) return false;
    const floats = i32(vertices) * 3,
      count = i32(triangles) * 3;
    const indices = at + 8 + (floats << 2);
    if (!allWithin(at + 8, floats, COORDINATE_MAX)) return false;
    for (let i = 0; i < count; i++) if (load<u32>(indices + (i << 2)) >= vertices) return false;
    const points = copyOf(at + 8, floats);
    const shape =
      count == 0
        ? rapier.convexHull(points, floats)
        : rapier.triangleMesh(points, floats, copyOf(indices, count), count, MESH_FLAGS);
    if (shape == 0) return false;
    store<bool>(meshes + (MESHES_MAX << 2) + meshCount, count == 0);
    store<i32>(meshes + (meshCount++ << 2), shape);
    at = indices + (count << 2);
  }
  return true;
}

export function keepMeshes(count: i32): void {
  while (meshCount > count) rapier.freeShape(load<i32>(meshes + (--meshCount << 2)), 0);
}

export function areValidBodies(at: i32, count: i32): bool {
  for (const end = at + count * BODY; at < end; at += BODY)
    if (!isValidBody(at) || load<u32>(at + 80) > u32(meshCount)) return false;
  return true;
}

/** The shape of a body. Pass it to `dropShape` afterwards. */
export function shapeOf(at: i32): i32 {
  const flags = load<u32>(at);
  const mesh = load<i32>(at + 80);
  if (mesh != 0) return load<i32>(meshes + ((mesh - 1) << 2));
  if ((flags & BALL) != 0) return rapier.ball(f(at + 4));
  if ((flags & CAPSULE) != 0) return rapier.capsule(f(at + 8) - f(at + 4), f(at + 4));
  return rapier.cuboid(f(at + 4), f(at + 8), f(at + 12));
}

export function isConvex(at: i32): bool {
  return load<i32>(at + 80) == 0 || load<bool>(meshes + (MESHES_MAX << 2) + load<i32>(at + 80) - 1);
}

export function dropShape(at: i32, shape: i32): void {
  if (load<i32>(at + 80) == 0) rapier.freeShape(shape, 0);
}

export function openWorld(taskMode: u32): void {
  mode = taskMode;
  bodies = rapier.newBodies();
  narrowPhase = rapier.newNarrowPhase();
  parameters = rapier.newParameters();
  islands = rapier.newIslands();
  broadPhase = rapier.newBroadPhase();
  colliders = rapier.newColliders();
  softBodies = rapier.newSoftBodies();
  impulseJoints = rapier.newImpulseJoints();
  multibodyJoints = rapier.newMultibodyJoints();
  ccdSolver = rapier.newCcdSolver();
  pipeline = rapier.newPipeline();
}

export function stepWorld(gravity: i32): void {
  rapier.pipelineStep(
    pipeline,
    gravity,
    parameters,
    islands,
    broadPhase,
    narrowPhase,
    bodies,
    colliders,
    softBodies,
    impulseJoints,
    multibodyJoints,
    ccdSolver,
  );
}

export function closeWorld(): void {
  rapier.freePipeline(pipeline, 0);
  rapier.freeCcdSolver(ccdSolver, 0);
  rapier.freeMultibodyJoints(multibodyJoints, 0);
  rapier.freeImpulseJoints(impulseJoints, 0);
  rapier.freeSoftBodies(softBodies, 0);
  rapier.freeColliders(colliders, 0);
  rapier.freeBroadPhase(broadPhase, 0);
  rapier.freeIslands(islands, 0);
  rapier.freeParameters(parameters, 0);
  rapier.freeNarrowPhase(narrowPhase, 0);
  rapier.freeBodies(bodies, 0);
}

/** With a mass above 0, the density is ignored. A negative parent means none. */
function addCollider(
  shape: i32,
  translation: i32,
  turned: i32,
  mass: f32,
  density: f32,
  friction: f32,
  restitution: f32,
  groups: i32,
  parent: i32,
): void {
  const result = rapier.moveStack(-16);
  const hasOwnMaterials = (mode & OWN_MATERIALS) != 0;
  rapier.createCollider(
    result,
    colliders,
    1,
    shape,
    translation,
    turned,
    i32(mass > 0),
    mass,
    zero,
    zero,
    identity,
    density,
    friction,
    restitution,
    hasOwnMaterials ? LEAST : AVERAGE,
    hasOwnMaterials ? GREATEST : AVERAGE,
    0,
    groups,
    -1,
    15,
    0,
    0,
    0,
    0,
    i32(parent >= 0),
    handleOf(max(parent, 0)),
    bodies,
  );
  if (load<i32>(result) == 0) unreachable();
  rapier.moveStack(16);
}

/** Adds a box of voxels. */
export function addStatic(at: i32, unit: f32, friction: f32, restitution: f32): void {
  const half: f32 = unit * 0.5;
  const x0 = f32(load<i16>(at)),
    y0 = f32(load<i16>(at + 2)),
    z0 = f32(load<i16>(at + 4));
  const x1 = f32(load<i16>(at + 6)),
    y1 = f32(load<i16>(at + 8)),
    z1 = f32(load<i16>(at + 10));
  const shape = rapier.cuboid((x1 - x0) * half, (y1 - y0) * half, (z1 - z0) * half);
  const centre = rapier.vector((x1 + x0) * half, (y1 + y0) * half, (z1 + z0) * half);
  addCollider(shape, centre, identity, 0, 1, friction, restitution, -1, -1);
  rapier.freeVector(centre, 0);
  rapier.freeShape(shape, 0);
}

/** Adds only the collider of a body, for queries. */
export function addObstacle(at: i32): void {
  const shape = shapeOf(at),
    translation = vectorAt(at + 16),
    turned = rotationAt(at + 28);
  addCollider(shape, translation, turned, 0, 1, 0, 0, load<i32>(at + 84), -1);
  rapier.freeRotation(turned, 0);
  rapier.freeVector(translation, 0);
  dropShape(at, shape);
}

/** Whether a body moves farther in a step than its least half extent, and so could pass through another one. */
function isBullet(at: i32, dt: f32): bool {
  const half = min(f(at + 4), min(f(at + 8), f(at + 12)));
  const speed = f(at + 44) * f(at + 44) + f(at + 48) * f(at + 48) + f(at + 52) * f(at + 52);
  return (mode & OWN_MATERIALS) != 0 && speed * dt * dt > half * half;
}

function createBody(translation: i32, turned: i32, flags: u32, isSwept: bool): f64 {
  // Rapier solves friction along both tangents together, and finds none if one of them is locked. So z stays free in a
  // plane, and the task undoes any motion along it.
  const tilts = i32((mode & PLANAR) == 0),
    turns = i32((flags & UPRIGHT) == 0);
  return rapier.createBody(
    bodies,
    1,
    translation,
    turned,
    1,
    0,
    0,
    zero,
    zero,
    zero,
    zero,
    identity,
    1,
    1,
    1,
    tilts & turns,
    tilts & turns,
    turns,
    0,
    0,
    (flags & IMMOVABLE) != 0 ? FIXED : (flags & KINEMATIC) != 0 ? VELOCITY_BASED : DYNAMIC,
    1,
    0,
    0,
    i32(isSwept),
    0,
    (flags & STACKED) != 0 ? STACK_ITERATIONS : 0,
    0,
  );
}

export function addBody(at: i32, index: i32, dt: f32): void {
  const translation = vectorAt(at + 16),
    turned = rotationAt(at + 28);
  if (reinterpret<u64>(createBody(translation, turned, load<u32>(at), isBullet(at, dt))) != u64(index)) unreachable();
  rapier.freeVector(translation, 0);
  rapier.freeRotation(turned, 0);
  const shape = shapeOf(at);
  // A mesh has the mass of its bounding box.
  const mass: f32 = load<i32>(at + 80) == 0 ? 0 : 8 * f(at + 4) * f(at + 8) * f(at + 12) * f(at + 68);
  addCollider(shape, zero, identity, mass, f(at + 68), f(at + 72), f(at + 76), load<i32>(at + 84), index);
  dropShape(at, shape);
}

/** Adds the body that joints name as the world. It comes after all others. */
export function addGround(): void {
  createBody(zero, identity, IMMOVABLE, false);
}

export function addJoint(at: i32): void {
  const locked = load<i32>(at + 8);
  const anchor1 = vectorAt(at + 12),
    frame1 = rotationAt(at + 24),
    anchor2 = vectorAt(at + 40),
    frame2 = rotationAt(at + 52),
    axis = rapier.vector(1, 0, 0);
  const data =
    locked == 0 ? rapier.ropeJoint(f(at + 72), anchor1, anchor2) : rapier.genericJoint(anchor1, anchor2, axis, locked);
  const joint = rapier.createJoint(impulseJoints, data, handleOf(load<i32>(at)), handleOf(load<i32>(at + 4)), 0);
  if (locked != 0) {
    const free = locked == SLIDER ? ALONG_X : ABOUT_X;
    rapier.setFrame1(impulseJoints, joint, anchor1, frame1);
    rapier.setFrame2(impulseJoints, joint, anchor2, frame2);
    rapier.setJointContacts(impulseJoints, joint, 0);
    // Rapier measures the second body against the first, and a record the first against the second.
    if (f(at + 68) < f(at + 72)) rapier.setLimits(impulseJoints, joint, free, -f(at + 72), -f(at + 68));
    if (f(at + 80) > 0 || f(at + 84) > 0)
      rapier.setMotor(impulseJoints, joint, free, 0, -f(at + 76), f(at + 80), f(at + 84));
  }
  rapier.freeJoint(data, 0);
  rapier.freeVector(axis, 0);
  rapier.freeRotation(frame2, 0);
  rapier.freeVector(anchor2, 0);
  rapier.freeRotation(frame1, 0);
  rapier.freeVector(anchor1, 0);
}
