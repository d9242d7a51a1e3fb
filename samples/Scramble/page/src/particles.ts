import * as THREE from 'three';
import { reducedMotion } from './dom';
import { scene } from './stage';
import { COLOURS } from './themes';

const COUNT_MAX = 300;

/** Small things that fly, fall and shrink, in one draw call. */
class Particles extends THREE.InstancedMesh {
  #live: { at: THREE.Vector3; velocity: THREE.Vector3; colour: THREE.Color; secondsLeft: number }[] = [];
  readonly #pose = new THREE.Object3D();
  readonly #lifeSeconds: number;

  constructor(geometry: THREE.BufferGeometry, lifeSeconds: number) {
    super(geometry, new THREE.MeshBasicMaterial({ side: THREE.DoubleSide }), COUNT_MAX);
    [this.#lifeSeconds, this.frustumCulled] = [lifeSeconds, false];
    this.setColorAt(0, new THREE.Color());
    scene.add(this);
  }

  burst(at: THREE.Vector3Like, count: number, speed: number, colours = COLOURS) {
    for (let i = 0; i < count && this.#live.length < COUNT_MAX && !reducedMotion.matches; i++) {
      const velocity = new THREE.Vector3().randomDirection().multiplyScalar(speed);
      this.#live.push({
        at: new THREE.Vector3().copy(at),
        velocity: velocity.setY(Math.abs(velocity.y)),
        colour: new THREE.Color(colours[THREE.MathUtils.randInt(0, colours.length - 1)]),
        secondsLeft: this.#lifeSeconds * THREE.MathUtils.randFloat(0.6, 1),
      });
    }
  }

  update(seconds: number) {
    this.#live = this.#live.filter((one) => (one.secondsLeft -= seconds) > 0);
    for (const [i, { at, velocity, colour, secondsLeft }] of this.#live.entries()) {
      velocity.multiplyScalar(Math.exp(-2.5 * seconds)).y -= 6 * seconds;
      this.#pose.position.copy(at.addScaledVector(velocity, seconds));
      this.#pose.rotation.set(7 * secondsLeft, 5 * secondsLeft, 0);
      this.#pose.scale.setScalar(Math.min(1, 3 * secondsLeft));
      this.#pose.updateMatrix();
      this.setMatrixAt(i, this.#pose.matrix);
      this.setColorAt(i, colour);
    }
    this.count = this.#live.length;
    this.instanceMatrix.needsUpdate = this.instanceColor!.needsUpdate = true;
  }
}

export const confetti = new Particles(new THREE.PlaneGeometry(0.22, 0.13), 3);
export const puffs = new Particles(new THREE.IcosahedronGeometry(0.16, 1), 0.5);
