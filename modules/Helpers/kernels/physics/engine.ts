// Rapier's functions that the driver calls, as its WebAssembly exports them.
// @ts-nocheck: TypeScript has no decorators on functions.

@external("env", "__wbindgen_export3")
export declare function malloc(bytes: i32, align: i32): i32;
@external("env", "__wbindgen_export2")
export declare function release(address: i32, bytes: i32, align: i32): void;
@external("env", "__wbindgen_add_to_stack_pointer")
export declare function moveStack(by: i32): i32;
@external("env", "rawvector_new")
export declare function vector(x: f32, y: f32, z: f32): i32;
@external("env", "rawrotation_new")
export declare function rotation(x: f32, y: f32, z: f32, w: f32): i32;
@external("env", "__wbg_rawvector_free")
export declare function freeVector(vector: i32, moved: i32): void;
@external("env", "__wbg_rawrotation_free")
export declare function freeRotation(rotation: i32, moved: i32): void;
@external("env", "rawshape_cuboid")
export declare function cuboid(x: f32, y: f32, z: f32): i32;
@external("env", "rawshape_ball")
export declare function ball(radius: f32): i32;
@external("env", "__wbg_rawshape_free")
export declare function freeShape(shape: i32, moved: i32): void;
@external("env", "rawintegrationparameters_new")
export declare function newParameters(): i32;
@external("env", "rawintegrationparameters_set_dt")
export declare function setDt(parameters: i32, dt: f32): void;
@external("env", "rawislandmanager_new")
export declare function newIslands(): i32;
@external("env", "rawbroadphase_new")
export declare function newBroadPhase(): i32;
@external("env", "rawnarrowphase_new")
export declare function newNarrowPhase(): i32;
@external("env", "rawrigidbodyset_new")
export declare function newBodies(): i32;
@external("env", "rawcolliderset_new")
export declare function newColliders(): i32;
@external("env", "rawsoftbodyset_new")
export declare function newSoftBodies(): i32;
@external("env", "rawimpulsejointset_new")
export declare function newImpulseJoints(): i32;
@external("env", "rawmultibodyjointset_new")
export declare function newMultibodyJoints(): i32;
@external("env", "rawccdsolver_new")
export declare function newCcdSolver(): i32;
@external("env", "rawphysicspipeline_new")
export declare function newPipeline(): i32;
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
@external("env", "rawrigidbodyset_rbTranslation")
export declare function readTranslation(set: i32, handle: f64, to: i32): void;
@external("env", "rawrigidbodyset_rbRotation")
export declare function readRotation(set: i32, handle: f64, to: i32): void;
@external("env", "rawrigidbodyset_rbLinvel")
export declare function readLinvel(set: i32, handle: f64, to: i32): void;
@external("env", "rawrigidbodyset_rbAngvel")
export declare function readAngvel(set: i32, handle: f64, to: i32): void;
@external("env", "rawrigidbodyset_rbIsSleeping")
export declare function isSleeping(set: i32, handle: f64): i32;
@external("env", "rawrigidbodyset_rbSleep")
export declare function putToSleep(set: i32, handle: f64): void;
@external("env", "rawrigidbodyset_rbSetLinvel")
export declare function setLinvel(set: i32, handle: f64, velocity: i32, wake: i32): void;
@external("env", "rawrigidbodyset_rbSetAngvel")
export declare function setAngvel(set: i32, handle: f64, velocity: i32, wake: i32): void;
@external("env", "rawrigidbodyset_rbApplyImpulse")
export declare function applyImpulse(set: i32, handle: f64, impulse: i32, wake: i32): void;
@external("env", "rawrigidbodyset_rbApplyImpulseAtPoint")
export declare function applyImpulseAtPoint(set: i32, handle: f64, impulse: i32, point: i32, wake: i32): void;
@external("env", "rawnarrowphase_contact_pairs_with")
export declare function contactPairsWith(narrowPhase: i32, handle: f64, callback: i32): void;
@external("env", "rawnarrowphase_contact_pair")
export declare function contactPair(narrowPhase: i32, handle1: f64, handle2: f64): i32;
@external("env", "rawcontactpair_numContactManifolds")
export declare function manifoldCount(pair: i32): i32;
@external("env", "rawcontactpair_contactManifold")
export declare function manifoldAt(pair: i32, index: i32): i32;
@external("env", "rawcontactmanifold_num_solver_contacts")
export declare function solverContacts(manifold: i32): i32;
@external("env", "__wbg_rawcontactpair_free")
export declare function freePair(pair: i32, moved: i32): void;
@external("env", "__wbg_rawcontactmanifold_free")
export declare function freeManifold(manifold: i32, moved: i32): void;
@external("env", "rawshape_capsule")
export declare function capsule(halfSegment: f32, radius: f32): i32;
@external("env", "rawcontactpair_collider1")
export declare function firstCollider(pair: i32): f64;
@external("env", "rawcontactmanifold_normal")
export declare function readNormal(manifold: i32, to: i32): void;
@external("env", "rawshape_convexHull")
export declare function convexHull(points: i32, floats: i32): i32;
@external("env", "rawshape_trimesh")
export declare function triangleMesh(vertices: i32, floats: i32, indices: i32, count: i32, flags: i32): i32;
@external("env", "rawintegrationparameters_set_numSolverIterations")
export declare function setSolverIterations(parameters: i32, count: i32): void;
@external("env", "rawcolliderset_coSetTranslation")
export declare function moveCollider(set: i32, handle: f64, x: f32, y: f32, z: f32): void;
@external("env", "rawgenericjoint_generic")
export declare function genericJoint(anchor1: i32, anchor2: i32, axis: i32, lockedAxes: i32): i32;
@external("env", "rawgenericjoint_rope")
export declare function ropeJoint(length: f32, anchor1: i32, anchor2: i32): i32;
@external("env", "rawimpulsejointset_createJoint")
export declare function createJoint(set: i32, joint: i32, body1: f64, body2: f64, wake: i32): f64;
@external("env", "rawimpulsejointset_jointSetLocalFrame1")
export declare function setFrame1(set: i32, joint: f64, anchor: i32, rotation: i32): void;
@external("env", "rawimpulsejointset_jointSetLocalFrame2")
export declare function setFrame2(set: i32, joint: f64, anchor: i32, rotation: i32): void;
@external("env", "rawimpulsejointset_jointSetLimits")
export declare function setLimits(set: i32, joint: f64, axis: i32, min: f32, max: f32): void;
@external("env", "rawimpulsejointset_jointSetContactsEnabled")
export declare function setJointContacts(set: i32, joint: f64, enabled: i32): void;
@external("env", "rawimpulsejointset_jointConfigureMotor")
export declare function setMotor(set: i32, joint: f64, axis: i32, to: f32, speed: f32, spring: f32, damping: f32): void;
@external("env", "rawshape_castRayAndGetNormal")
export declare function castRay(shape: i32, at: i32, rotation: i32, from: i32, by: i32, max: f32, solid: i32): i32;
@external("env", "rawrayintersection_time_of_impact")
export declare function rayFraction(hit: i32): f32;
@external("env", "rawrayintersection_normal")
export declare function readRayNormal(hit: i32, to: i32): void;
@external("env", "rawshape_contactShape")
export declare function contactOf(a: i32, atA: i32, turnA: i32, b: i32, atB: i32, turnB: i32, margin: f32): i32;
@external("env", "rawshapecontact_getComponents")
export declare function readContact(contact: i32, to: i32): void;
@external("env", "rawshape_castShape")
export declare function castShape(
  a: i32,
  atA: i32,
  turnA: i32,
  velocityA: i32,
  b: i32,
  atB: i32,
  turnB: i32,
  velocityB: i32,
  distance: f32,
  max: f32,
  stopsInside: i32,
): i32;
@external("env", "rawshapecasthit_getComponents")
export declare function readCast(hit: i32, to: i32): void;
@external("env", "rawkinematiccharactercontroller_new")
export declare function newController(offset: f32): i32;
@external("env", "rawkinematiccharactercontroller_setMaxSlopeClimbAngle")
export declare function setClimbAngle(controller: i32, radians: f32): void;
@external("env", "rawkinematiccharactercontroller_setMinSlopeSlideAngle")
export declare function setSlideAngle(controller: i32, radians: f32): void;
@external("env", "rawkinematiccharactercontroller_disableSnapToGround")
export declare function disableSnap(controller: i32): void;
@external("env", "rawkinematiccharactercontroller_computeColliderMovement")
export declare function computeMovement(
  controller: i32,
  dt: f32,
  broadPhase: i32,
  narrowPhase: i32,
  bodies: i32,
  colliders: i32,
  collider: f64,
  by: i32,
  pushes: i32,
  mass: f64,
  flags: i32,
  groups: f64,
  predicate: i32,
): void;
@external("env", "rawkinematiccharactercontroller_computedMovement")
export declare function readMovement(controller: i32, to: i32): void;
@external("env", "rawkinematiccharactercontroller_numComputedCollisions")
export declare function collisionCount(controller: i32): i32;
@external("env", "rawkinematiccharactercontroller_computedCollision")
export declare function collisionAt(controller: i32, index: i32, collision: i32): i32;
@external("env", "rawcharactercollision_new")
export declare function newCollision(): i32;
@external("env", "rawcharactercollision_worldNormal1")
export declare function readCollisionNormal(collision: i32, to: i32): void;
@external("env", "__wbg_rawintegrationparameters_free")
export declare function freeParameters(address: i32, moved: i32): void;
@external("env", "__wbg_rawislandmanager_free")
export declare function freeIslands(address: i32, moved: i32): void;
@external("env", "__wbg_rawbroadphase_free")
export declare function freeBroadPhase(address: i32, moved: i32): void;
@external("env", "__wbg_rawnarrowphase_free")
export declare function freeNarrowPhase(address: i32, moved: i32): void;
@external("env", "__wbg_rawrigidbodyset_free")
export declare function freeBodies(address: i32, moved: i32): void;
@external("env", "__wbg_rawcolliderset_free")
export declare function freeColliders(address: i32, moved: i32): void;
@external("env", "__wbg_rawsoftbodyset_free")
export declare function freeSoftBodies(address: i32, moved: i32): void;
@external("env", "__wbg_rawimpulsejointset_free")
export declare function freeImpulseJoints(address: i32, moved: i32): void;
@external("env", "__wbg_rawmultibodyjointset_free")
export declare function freeMultibodyJoints(address: i32, moved: i32): void;
@external("env", "__wbg_rawccdsolver_free")
export declare function freeCcdSolver(address: i32, moved: i32): void;
@external("env", "__wbg_rawphysicspipeline_free")
export declare function freePipeline(address: i32, moved: i32): void;
@external("env", "__wbg_rawgenericjoint_free")
export declare function freeJoint(address: i32, moved: i32): void;
@external("env", "__wbg_rawrayintersection_free")
export declare function freeRayHit(address: i32, moved: i32): void;
@external("env", "__wbg_rawshapecontact_free")
export declare function freeContact(address: i32, moved: i32): void;
@external("env", "__wbg_rawshapecasthit_free")
export declare function freeCast(address: i32, moved: i32): void;
@external("env", "__wbg_rawkinematiccharactercontroller_free")
export declare function freeController(address: i32, moved: i32): void;
@external("env", "__wbg_rawcharactercollision_free")
export declare function freeCollision(address: i32, moved: i32): void;
