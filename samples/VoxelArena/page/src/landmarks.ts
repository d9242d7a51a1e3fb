import {
  BufferAttribute,
  CylinderGeometry,
  DoubleSide,
  Group,
  Mesh,
  MeshBasicMaterial,
  type Object3D,
  type Sprite,
} from 'three';
import { distanceBetween, type Point } from './facing';
import { sign } from './tags';

/** Goblins hurt nobody this near to the well: `VillagePlan.IsSafe`. */
export const SAFE_BLOCKS = 6.5;
/** `Questing.SiteBlocks`. */
const SITE_BLOCKS = 5;
const PLAZA_Y = 21;
/** Nearer than this, the beam would only be in the way. */
const BEAM_FROM_BLOCKS = 14;
const POINTER = 'M10 8h44L32 57z';
const DIAMOND = 'M32 6l20 26-20 26-20-26z';
const EXCLAMATION = 'M24 5h16l-3 33H27zM26 48h12v11H26z';

/** A cylinder of light that fades towards the top. */
function halo(radius: number, height: number, color: number, opacity: number) {
  const geometry = new CylinderGeometry(radius, radius, height, 64, 1, true).translate(0, height / 2, 0);
  const position = geometry.getAttribute('position');
  const colours = new Float32Array(4 * position.count).fill(1);
  for (let i = 0; i < position.count; i++) colours[4 * i + 3] = position.getY(i) > height / 2 ? 0 : 1;
  geometry.setAttribute('color', new BufferAttribute(colours, 4));
  const material = new MeshBasicMaterial({ color, opacity, transparent: true, vertexColors: true, fog: false });
  const mesh = new Mesh(
    geometry,
    Object.assign(material, { side: DoubleSide, forceSinglePass: true, depthWrite: false }),
  );
  mesh.renderOrder = 2;
  return mesh;
}

/** Copies of one sign, shown above figures. */
class Signs {
  private readonly copies: Sprite[] = [];
  private readonly original: Sprite;

  constructor(original: Sprite) {
    this.original = original;
  }

  /** Attaches a sign to each of these anchors, and removes all other signs. */
  putOn(tops: readonly Object3D[]): void {
    tops.forEach((top, i) => top.add((this.copies[i] ??= this.original.clone())));
    for (const spare of this.copies.slice(tops.length)) spare.removeFromParent();
  }
}

/** Navigation aids: the beam and the marker at the goal, signs above figures, and the safe ring at night. */
export class Landmarks {
  readonly group = new Group();
  readonly givers = new Signs(sign(EXCLAMATION, 0.07));
  readonly foes = new Signs(throughWalls(sign(DIAMOND, 0.04, '#ff5a48')));
  hasVillage = false;
  private readonly safe = halo(SAFE_BLOCKS, 0.3, 0x9fdcff, 0);
  private readonly site = halo(SITE_BLOCKS, 2.4, 0xffd166, 0.6);
  private readonly beam = halo(0.35, 40, 0xffd166, 0.4);
  private readonly pointer = throughWalls(sign(POINTER, 0.07));
  private goal: Point | null = null;

  constructor() {
    this.safe.position.y = PLAZA_Y;
    this.site.visible = false;
    this.group.add(this.safe, this.site, this.beam);
  }

  /** Marks a position, or the figure that stands there. A quest site gets a ring, inside which actions count. */
  point(goal: Point | null, top: Object3D | undefined, isSite: boolean): void {
    this.goal = goal;
    this.pointer.visible = goal !== null;
    this.site.visible = goal !== null && isSite;
    const parent = top ?? this.group;
    if (this.pointer.parent !== parent) parent.add(this.pointer);
    if (!goal) return;
    if (top) this.pointer.position.set(0, 0, 0);
    else this.pointer.position.set(goal.x, goal.y + 2.2, goal.z);
    this.beam.position.set(goal.x, goal.y + 3, goal.z);
    // The ground is seldom level.
    this.site.position.set(goal.x, goal.y - 1, goal.z);
  }

  draw(me: Point, night: number, nowMs: number): void {
    this.safe.visible = this.hasVillage && night > 0;
    this.safe.material.opacity = 0.55 * night;
    this.pointer.center.y = -0.12 - 0.12 * Math.sin(nowMs / 220);
    this.beam.visible = this.goal !== null && distanceBetween(me, this.goal) > BEAM_FROM_BLOCKS;
  }
}

function throughWalls(sprite: Sprite): Sprite {
  sprite.material.depthTest = false;
  return sprite;
}
