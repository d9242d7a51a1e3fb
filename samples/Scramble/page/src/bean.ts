import * as THREE from 'three';
import { mergeGeometries } from 'three/addons/utils/BufferGeometryUtils.js';
import { CROWN, hatOf } from './hats';
import { fill, lettering, merge, pair, tint, type Part } from './shapes';
import { colourOf, GOLD, INK } from './themes';

const { damp } = THREE.MathUtils;
const GLOSS = new THREE.MeshPhongMaterial({ vertexColors: true, specular: '#444', shininess: 40 });
/** The height around which a bean leans and tumbles. */
const WAIST = 0.75;

/** What a bean shows in one frame. Without a velocity, it stands and faces the camera. */
export interface Pose {
  seat: number;
  at: THREE.Vector3Like;
  velocity?: THREE.Vector3Like;
  tag?: string;
  isOwn?: boolean;
  isInAir?: boolean;
  isStunned?: boolean;
  cheers?: boolean;
  hasCrown?: boolean;
}

/** A racer's model, which faces +z. Its limbs are bones, so it takes one draw call. */
export class Bean extends THREE.Group {
  readonly #body: THREE.SkinnedMesh;
  readonly #waist = new THREE.Group();
  readonly #limbs: { bone: THREE.Bone; side: number; isArm: boolean }[] = [];
  readonly #tag?: THREE.Sprite;
  #stride = 0;
  #isInAir = false;
  /** A spring: positive stretches the bean, and negative squashes it. */
  #stretch = 0;
  #stretchSpeed = 0;
  #lunge = 0;
  #tumble = 0;

  constructor({ seat, tag, isOwn, hasCrown, velocity }: Pose) {
    super();
    const colour = colourOf(seat);
    const root = new THREE.Bone();
    const pieces = [merge([...torso(colour), ...(hasCrown ? CROWN : hatOf(seat))])];
    const dark = new THREE.Color(colour).multiplyScalar(0.45);
    for (const side of [-1, 1]) {
      const [arm, leg] = [new THREE.Bone(), new THREE.Bone()];
      arm.position.set(0.43 * side, 0.9, 0);
      leg.position.set(0.2 * side, 0.42, 0);
      root.add(arm, leg);
      this.#limbs.push({ bone: arm, side, isArm: true }, { bone: leg, side, isArm: false });
      pieces.push(
        merge([
          ['bead', colour, [0.2, 0.5, 0.2], [0.43 * side, 0.7, 0]],
          ['bead', 'white', 0.23, [0.43 * side, 0.46, 0]],
        ]),
        merge([
          ['bead', dark, [0.22, 0.44, 0.22], [0.2 * side, 0.27, 0]],
          ['bead', 'white', [0.28, 0.2, 0.4], [0.2 * side, 0.09, 0.05]],
        ]),
      );
    }
    const skin = pieces.map((piece, i) => fill(fill(piece, 'skinIndex', [i, 0, 0, 0]), 'skinWeight', [1, 0, 0, 0]));
    this.#body = new THREE.SkinnedMesh(mergeGeometries(skin), GLOSS).add(root);
    this.#body.updateMatrixWorld();
    this.#body.bind(new THREE.Skeleton([root, ...this.#limbs.map(({ bone }) => bone)]));
    this.#body.frustumCulled = false;
    this.#body.position.y = -WAIST;
    this.add(this.#waist.add(this.#body));
    this.rotation.y = velocity ? Math.PI : 0;
    if (!tag) return;
    const map = lettering(tag, isOwn ? GOLD : 'white');
    this.#tag = new THREE.Sprite(new THREE.SpriteMaterial({ map, depthTest: !isOwn, depthWrite: false, fog: false }));
    this.#tag.scale.set(2.4, 0.6, 1);
    this.#tag.position.y = 2.45;
    this.add(this.#tag);
  }

  lunge() {
    this.#lunge = 1;
  }

  /** `seconds` is the duration of the frame. Returns what the bean has just done. */
  animate({ seat, at, velocity, isInAir = false, isStunned, cheers }: Pose, seconds: number) {
    const speed = velocity ? Math.hypot(velocity.x, velocity.z) : 0;
    const [pace, isCheering] = [Math.min(1, speed / 6), cheers && speed < 1];
    const step = isInAir === this.#isInAir ? undefined : !isInAir ? 'land' : velocity!.y > 3 ? 'jump' : undefined;
    this.#isInAir = isInAir;
    this.position.copy(at);
    const heading = speed > 0.7 && !isStunned ? Math.atan2(velocity!.x, velocity!.z) : isCheering ? 0 : undefined;
    if (heading !== undefined) this.rotation.y = heading + damp(wrap(this.rotation.y - heading), 0, 14, seconds);

    this.#stride += seconds * (isCheering ? 7 : 3 + 13 * pace);
    const swing = Math.sin(this.#stride + seat);
    if (step) this.#stretchSpeed = step === 'jump' ? 5 : -6;
    for (let left = seconds; left > 0; left -= 0.01) {
      this.#stretchSpeed -= (260 * this.#stretch + 14 * this.#stretchSpeed) * Math.min(left, 0.01);
      this.#stretch += this.#stretchSpeed * Math.min(left, 0.01);
    }
    this.#lunge = Math.max(0, this.#lunge - 2.8 * seconds);
    this.#tumble = isStunned ? this.#tumble - 13 * seconds : damp(wrap(this.#tumble), 0, 14, seconds);

    const [height, lunge] = [1 + this.#stretch + 0.02 * swing, Math.sin(Math.PI * this.#lunge ** 2)];
    const hop = isInAir ? 0 : Math.abs(swing) * (isCheering ? 0.3 : 0.1 * pace);
    this.#waist.scale.set(height ** -0.5, height, height ** -0.5);
    this.#waist.position.set(0, WAIST * height + hop, 0.5 * lunge);
    this.#waist.rotation.set(0.2 * pace + 0.8 * lunge + this.#tumble, 0, isInAir ? 0 : 0.1 * pace * swing);
    for (const { bone, side, isArm } of this.#limbs) {
      const run = side * swing * pace * (isInAir ? 0.4 : 1.1);
      const raised = isInAir || isStunned || isCheering ? 2.2 + 0.3 * swing : 0.5;
      bone.rotation.x = damp(bone.rotation.x, !isArm ? run : this.#lunge ? -2.2 : -run, 30, seconds);
      if (isArm) bone.rotation.z = damp(bone.rotation.z, side * (this.#lunge ? 0.3 : raised), 16, seconds);
    }
    return step;
  }

  release() {
    for (const own of [this.#body.geometry, this.#body.skeleton, this.#tag?.material.map, this.#tag?.material])
      own?.dispose();
  }
}

const wrap = (angle: number) => Math.atan2(Math.sin(angle), Math.cos(angle));

const torso = (colour: string): Part[] => [
  ['capsule', colour, 0.92, [0, 0.86, 0]],
  ['ball', tint(colour, 0.55), [0.54, 0.44, 0.3], [0, 0.59, 0.36], [0.2, 0, 0]],
  ['bead', tint(colour, 0.7), 0.24, [0, 0.5, -0.45]],
  ['smile', INK, [0.2, 0.16, 0.16], [0, 0.96, 0.455]],
  ...pair((side) => [
    ['ball', 'white', [0.29, 0.33, 0.18], [0.15 * side, 1.15, 0.38]],
    ['bead', INK, [0.14, 0.18, 0.08], [0.135 * side, 1.15, 0.455]],
    ['bead', 'white', 0.05, [0.135 * side + 0.03, 1.19, 0.485]],
    ['bead', '#ff8fb0', [0.15, 0.09, 0.08], [0.29 * side, 0.95, 0.34], [0, 0.7 * side, 0]],
  ]),
];
