// Plays the scenes of RapierJudgeTests in lasting worlds with Rapier's defaults, and prints where the bodies end.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const rapier = createRequire(new URL('../../../../web/', import.meta.url))('@dimforge/rapier3d-compat');
const { seconds, scenes } = JSON.parse(readFileSync('scenes.json'));
const { ColliderDesc, JointData, RigidBodyDesc } = rapier;
await rapier.init();
console.log(JSON.stringify(Object.fromEntries(scenes.map((scene) => [scene.name, play(scene)]))));

function play({ solids, bodies, pivot }) {
  const world = new rapier.World({ x: 0, y: -20, z: 0 });
  for (const solid of solids) add(world, solid, RigidBodyDesc.fixed());
  const added = bodies.map((body) =>
    add(world, body, body.isKinematic ? RigidBodyDesc.kinematicVelocityBased() : RigidBodyDesc.dynamic()),
  );
  if (pivot) {
    const { x, y, z } = bodies[0].at;
    const joint = JointData.spherical(pivot, { x: pivot.x - x, y: pivot.y - y, z: pivot.z - z });
    world.createImpulseJoint(joint, world.createRigidBody(RigidBodyDesc.fixed()), added[0], true);
  }
  for (let step = 0; step < 60 * seconds; step++) world.step();
  return added.map((body) => body.translation()).map(({ x, y, z }) => [x, y, z]);
}

function add(world, { at, rotation, velocity, size, isBall, mass, friction, damping, spinDamping }, description) {
  description.setTranslation(at.x, at.y, at.z).setRotation(rotation).setLinvel(velocity.x, velocity.y, velocity.z);
  const body = world.createRigidBody(description.setLinearDamping(damping).setAngularDamping(spinDamping));
  const shape = isBall ? ColliderDesc.ball(size.x / 2) : ColliderDesc.cuboid(size.x / 2, size.y / 2, size.z / 2);
  shape.setMass(mass).setFriction(friction).setFrictionCombineRule(rapier.CoefficientCombineRule.Min);
  world.createCollider(shape, body);
  return body;
}
