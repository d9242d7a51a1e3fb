import {
  BoxGeometry,
  BufferAttribute,
  Color,
  Group,
  Mesh,
  Sprite,
  SpriteMaterial,
  type BufferGeometry,
  type Material,
  type Object3D,
} from 'three';
import { mergeGeometries } from 'three/addons/utils/BufferGeometryUtils.js';
import type { Player } from '/egregore.js';
import { angleBetween, yawTowards, type Point } from './facing';
import { figureMaterial } from './material';
import { outfitOf, type Box } from './outfits';
import { disposeTag, nameTag, scaleTag } from './tags';

/** Converts a movement speed, in 1/4096 block per tick at 20 ticks per second, to blocks per second. */
const SPEED = 20 / 4096;
/** The rate per second at which a head turns towards its player's view direction. States arrive 20 times per second. */
const TURN_RATE = 14;
/** Within this many blocks, a standing NPC looks at the player. */
const NOTICE_BLOCKS = 4.5;
const GESTURE_S = 0.3;
const BAR_BLOCKS = 0.9;
const BAR = new SpriteMaterial({ color: 0xff5a48, fog: false });

/** Boxes as one geometry for {@link figureMaterial}. */
export function geometryOf(boxes: readonly Box[]): BufferGeometry {
  return mergeGeometries(
    boxes.map(([width, height, depth, x, y, z, colour, glow = 0]) => {
      const box = new BoxGeometry(width, height, depth).translate(x, y, z);
      const { count } = box.getAttribute('position');
      const rgb = new Color(colour).toArray();
      const colours = Float32Array.from({ length: 3 * count }, (_, i) => rgb[i % 3]!);
      return box
        .setAttribute('color', new BufferAttribute(colours, 3))
        .setAttribute('glow', new BufferAttribute(new Float32Array(count).fill(glow), 1));
    }),
  );
}

/** The 3D model of a player or an NPC. */
export class Figure {
  readonly group = new Group();
  /** The kind of NPC, or `player`. */
  readonly kind: string;
  /** The anchor for a sign, just above the name tag. */
  readonly top = new Group();
  showsName = true;
  private readonly material = figureMaterial();
  private readonly body = new Group();
  private readonly parts: Record<'head' | 'torso' | 'leftArm' | 'rightArm' | 'leftLeg' | 'rightLeg', Mesh>;
  private readonly reach: number;
  private readonly height: number;
  private readonly bar = new Sprite(BAR);
  private sprite: Object3D | undefined;
  private tag: Sprite | null = null;
  private name = '';
  private charge = '';
  private yaw = 0;
  private pitch = 0;
  private bodyYaw = 0;
  private walked = 0;
  private swing = 0;
  private seconds = 0;
  private attackPhase = 0;
  private flinchPhase = 0;

  constructor(kind: string, seed: string) {
    this.kind = kind;
    const outfit = outfitOf(kind, seed);
    // Limbs hang from their joint, so that turning the mesh swings them.
    this.parts = {
      head: jointed(outfit.head, this.material, 0, 1.3),
      torso: jointed(outfit.torso, this.material, 0, 0.66),
      leftArm: jointed(outfit.leftArm, this.material, -0.34, 1.24),
      rightArm: jointed(outfit.rightArm, this.material, 0.34, 1.24),
      leftLeg: jointed(outfit.leg, this.material, -0.13, 0.67),
      rightLeg: jointed(outfit.leg, this.material, 0.13, 0.67),
    };
    this.reach = outfit.reach;
    this.height = 2.2 * outfit.scale;
    this.body.scale.setScalar(outfit.scale);
    this.body.add(...Object.values(this.parts));
    this.bar.position.y = this.height;
    this.bar.visible = false;
    this.group.add(this.body, this.bar, this.top);
  }

  /** `charge` is what the player is accused of, if anything. */
  setName(name: string, charge: string): void {
    if (name === this.name && charge === this.charge) return;
    [this.name, this.charge] = [name, charge];
    if (this.tag) disposeTag(this.tag);
    // The colour is visible even when the text is too far away to read.
    this.tag = charge ? nameTag(`${name} · ${charge}`, '#c01818') : name ? nameTag(name) : null;
    if (!this.tag) return;
    this.tag.center.y = 0;
    this.tag.position.y = this.height - 0.1;
    this.group.add(this.tag);
  }

  /** From 0 to 1. The bar shows only while health is below 1. */
  set health(share: number) {
    this.bar.visible = share < 1;
    this.bar.scale.set(BAR_BLOCKS * share, 0.09, 1);
  }

  /** Shows a flat image instead of the body. */
  wear(sprite: Object3D | undefined): void {
    if (sprite === this.sprite) return;
    this.sprite?.removeFromParent();
    this.sprite = sprite;
    this.body.visible = !sprite;
    if (sprite) this.group.add(sprite);
  }

  strike(): void {
    this.attackPhase = 1;
  }

  flinch(): void {
    this.flinchPhase = 1;
  }

  animate(player: Player, deltaS: number, eye: Point): void {
    const { parts, material } = this;
    const isNpc = this.kind !== 'player';
    const distance = Math.hypot(player.x - eye.x, player.y - eye.y, player.z - eye.z);
    const speed = player.isStale ? 0 : Math.hypot(player.velocityX, player.velocityZ) * SPEED;
    const notices = isNpc && speed < 0.3 && distance < NOTICE_BLOCKS;
    const followed = Math.min(1, deltaS * TURN_RATE);
    this.group.position.set(player.x, player.y, player.z);
    this.yaw += angleBetween(this.yaw, notices ? yawTowards(player, eye) : (player.yaw / 32_768) * Math.PI) * followed;
    this.pitch += ((player.pitch / 127) * (Math.PI / 2) - this.pitch) * followed;
    this.walked += speed * deltaS;
    this.seconds += deltaS;
    this.swing += (Math.min(speed / 3.5, 1) - this.swing) * Math.min(1, deltaS * 10);
    this.attackPhase = Math.max(0, this.attackPhase - deltaS / GESTURE_S);
    this.flinchPhase = Math.max(0, this.flinchPhase - deltaS / GESTURE_S);

    // The body follows the head's rotation, as people do.
    const difference = angleBetween(this.bodyYaw, this.yaw);
    const turnRate = speed > 0.3 ? 10 : notices || Math.abs(difference) > 0.7 ? 6 : 0;
    this.bodyYaw += difference * Math.min(1, deltaS * turnRate);
    const stride = Math.sin(this.walked * 2.4) * this.swing;
    const idle = 0.05 + Math.sin(this.seconds * 1.1) * 0.03;
    this.body.rotation.set(this.flinchPhase * 0.3, this.bodyYaw, 0, 'YXZ');
    this.body.position.y = Math.abs(stride) * 0.05;
    parts.head.rotation.set(this.pitch * 0.8, angleBetween(this.bodyYaw, this.yaw), 0, 'YXZ');
    parts.leftLeg.rotation.x = stride * 0.75;
    parts.rightLeg.rotation.x = -stride * 0.75;
    parts.leftArm.rotation.set(this.reach - stride * 0.55, 0, -idle);
    parts.rightArm.rotation.set(this.reach + stride * 0.55 + this.attackPhase * 1.7, 0, idle);
    this.sprite?.rotation.set(0, yawTowards(eye, player), stride * 0.07, 'YXZ');

    material.emissive.setRGB(this.flinchPhase * 0.7, 0, 0);
    if (material.transparent !== player.isStale) material.needsUpdate = true;
    material.transparent = player.isStale;
    material.opacity = player.isStale ? 0.45 : 1;
    if (this.tag) scaleTag(this.tag, distance, this.showsName ? undefined : 0);
    this.top.position.y = this.height + (this.tag?.visible ? this.tag.scale.y : 0);
  }

  dispose(): void {
    this.group.removeFromParent();
    this.material.dispose();
    for (const part of Object.values(this.parts)) part.geometry.dispose();
    if (this.tag) disposeTag(this.tag);
  }
}

function jointed(boxes: readonly Box[], material: Material, x: number, y: number): Mesh {
  const mesh = new Mesh(geometryOf(boxes), material);
  mesh.position.set(x, y, 0);
  mesh.castShadow = mesh.receiveShadow = true;
  return mesh;
}
