// Rapier's functions that the driver calls, as its WebAssembly exports them.

// @ts-ignore: decorator
@external("env", "__wbindgen_export3")
export declare function malloc(bytes: i32, align: i32): i32;
// @ts-ignore: decorator
@external("env", "__wbindgen_export2")
export declare function release(address: i32, bytes: i32, align: i32): void;
// @ts-ignore: decorator
@external("env", "__wbindgen_add_to_stack_pointer")
export declare function moveStack(by: i32): i32;
// @ts-ignore: decorator
@external("env", "rawvector_new")
export declare function vector(x: f32, y: f32, z: f32): i32;
// @ts-ignore: decorator
@external("env", "rawrotation_new")
export declare function rotation(x: f32, y: f32, z: f32, w: f32): i32;
// @ts-ignore: decorator
@external("env", "__wbg_rawvector_free")
export declare function freeVector(vector: i32, moved: i32): void;
// @ts-ignore: decorator
@external("env", "__wbg_rawrotation_free")
export declare function freeRotation(rotation: i32, moved: i32): void;
// @ts-ignore: decorator
@external("env", "rawshape_cuboid")
export declare function cuboid(x: f32, y: f32, z: f32): i32;
// @ts-ignore: decorator
@external("env", "rawshape_ball")
export declare function ball(radius: f32): i32;
// @ts-ignore: decorator
@external("env", "__wbg_rawshape_free")
export declare function freeShape(shape: i32, moved: i32): void;
// @ts-ignore: decorator
@external("env", "rawintegrationparameters_new")
export declare function newParameters(): i32;
// @ts-ignore: decorator
@external("env", "rawintegrationparameters_set_dt")
export declare function setDt(parameters: i32, dt: f32): void;
// @ts-ignore: decorator
@external("env", "rawislandmanager_new")
export declare function newIslands(): i32;
// @ts-ignore: decorator
@external("env", "rawbroadphase_new")
export declare function newBroadPhase(): i32;
// @ts-ignore: decorator
@external("env", "rawnarrowphase_new")
export declare function newNarrowPhase(): i32;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_new")
export declare function newBodies(): i32;
// @ts-ignore: decorator
@external("env", "rawcolliderset_new")
export declare function newColliders(): i32;
// @ts-ignore: decorator
@external("env", "rawsoftbodyset_new")
export declare function newSoftBodies(): i32;
// @ts-ignore: decorator
@external("env", "rawimpulsejointset_new")
export declare function newImpulseJoints(): i32;
// @ts-ignore: decorator
@external("env", "rawmultibodyjointset_new")
export declare function newMultibodyJoints(): i32;
// @ts-ignore: decorator
@external("env", "rawccdsolver_new")
export declare function newCcdSolver(): i32;
// @ts-ignore: decorator
@external("env", "rawphysicspipeline_new")
export declare function newPipeline(): i32;
// @ts-ignore: decorator
@external("env", "rawphysicspipeline_step")
export declare function pipelineStep(
  pipeline: i32,
  gravity: i32,
  parameters: i32,
  islands: i32,
  broadPhase: i32,
  narrowPhase: i32,
  bodies: i32,
  colliders: i32,
  softBodies: i32,
  impulseJoints: i32,
  multibodyJoints: i32,
  ccdSolver: i32,
): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_createRigidBody")
export declare function createBody(
  set: i32,
  enabled: i32,
  translation: i32,
  rotation: i32,
  gravityScale: f32,
  mass: f32,
  massOnly: i32,
  massCentre: i32,
  linvel: i32,
  angvel: i32,
  inertia: i32,
  inertiaFrame: i32,
  moveX: i32,
  moveY: i32,
  moveZ: i32,
  turnX: i32,
  turnY: i32,
  turnZ: i32,
  linearDamping: f32,
  angularDamping: f32,
  type: i32,
  canSleep: i32,
  sleeping: i32,
  softCcd: f32,
  ccd: i32,
  dominance: i32,
  solverIterations: i32,
  pgsIterations: i32,
): f64;
// @ts-ignore: decorator
@external("env", "rawcolliderset_createCollider")
export declare function createCollider(
  result: i32,
  set: i32,
  enabled: i32,
  shape: i32,
  translation: i32,
  rotation: i32,
  massMode: i32,
  mass: f32,
  massCentre: i32,
  inertia: i32,
  inertiaFrame: i32,
  density: f32,
  friction: f32,
  restitution: f32,
  frictionRule: i32,
  restitutionRule: i32,
  isSensor: i32,
  groups: i32,
  solverGroups: i32,
  collisionTypes: i32,
  hooks: i32,
  events: i32,
  forceThreshold: f32,
  skin: f32,
  hasParent: i32,
  parent: f64,
  bodies: i32,
): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbTranslation")
export declare function readTranslation(set: i32, handle: f64, to: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbRotation")
export declare function readRotation(set: i32, handle: f64, to: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbLinvel")
export declare function readLinvel(set: i32, handle: f64, to: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbAngvel")
export declare function readAngvel(set: i32, handle: f64, to: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbIsSleeping")
export declare function isSleeping(set: i32, handle: f64): i32;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbSleep")
export declare function putToSleep(set: i32, handle: f64): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbSetLinvel")
export declare function setLinvel(set: i32, handle: f64, velocity: i32, wake: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbSetAngvel")
export declare function setAngvel(set: i32, handle: f64, velocity: i32, wake: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbApplyImpulse")
export declare function applyImpulse(set: i32, handle: f64, impulse: i32, wake: i32): void;
// @ts-ignore: decorator
@external("env", "rawrigidbodyset_rbApplyImpulseAtPoint")
export declare function applyImpulseAtPoint(set: i32, handle: f64, impulse: i32, point: i32, wake: i32): void;
// @ts-ignore: decorator
@external("env", "rawnarrowphase_contact_pairs_with")
export declare function contactPairsWith(narrowPhase: i32, handle: f64, callback: i32): void;
// @ts-ignore: decorator
@external("env", "rawnarrowphase_contact_pair")
export declare function contactPair(narrowPhase: i32, handle1: f64, handle2: f64): i32;
// @ts-ignore: decorator
@external("env", "rawcontactpair_numContactManifolds")
export declare function manifoldCount(pair: i32): i32;
// @ts-ignore: decorator
@external("env", "rawcontactpair_contactManifold")
export declare function manifoldAt(pair: i32, index: i32): i32;
// @ts-ignore: decorator
@external("env", "rawcontactmanifold_num_solver_contacts")
export declare function solverContacts(manifold: i32): i32;
// @ts-ignore: decorator
@external("env", "__wbg_rawcontactpair_free")
export declare function freePair(pair: i32, moved: i32): void;
// @ts-ignore: decorator
@external("env", "__wbg_rawcontactmanifold_free")
export declare function freeManifold(manifold: i32, moved: i32): void;
// @ts-ignore: decorator
@external("env", "rawshape_capsule")
export declare function capsule(halfSegment: f32, radius: f32): i32;
// @ts-ignore: decorator
@external("env", "rawcontactpair_collider1")
export declare function firstCollider(pair: i32): f64;
// @ts-ignore: decorator
@external("env", "rawcontactmanifold_normal")
export declare function readNormal(manifold: i32, to: i32): void;
