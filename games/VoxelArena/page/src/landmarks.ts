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

/** Around the well, in blocks: nobody digs or builds within the first, and goblins hurt nobody within the second. */
export const PROTECTED_BLOCKS = 10;
export const SAFE_BLOCKS = 6.5;
const PLAZA_Y = 21;
/** Nearer than this, the beam would only be in the way. */
const BEAM_FROM_BLOCKS = 14;
const POINTER = 'M10 8h44L32 57z';
const EXCLAMATION = 'M24 5h16l-3 33H27zM26 48h12v11H26z';

/** Light that stands on a circle and fades upwards. */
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

/** What shows the way: the plaza's two borders, the pointer and the beam at the goal, and signs over quest givers. */
export class Landmarks {
  readonly group = new Group();
  private readonly safe = halo(SAFE_BLOCKS, 0.25, 0xffd98a, 0.5);
  private readonly beam = halo(0.35, 40, 0xffd166, 0.4);
  private readonly pointer = sign(POINTER, 0.085);
  private readonly exclamation = sign(EXCLAMATION, 0.07);
  private readonly signs: Sprite[] = [];
  private goal: Point | null = null;

  constructor() {
    const border = halo(PROTECTED_BLOCKS, 0.3, 0x7fd4ff, 0.55);
    border.position.y = this.safe.position.y = PLAZA_Y;
    // It shows through walls and hills.
    this.pointer.material.depthTest = false;
    this.group.add(border, this.safe, this.beam);
    this.group.visible = false;
  }

  /** Points at a place, or at the top of a figure that stands there. */
  point(goal: Point | null, top: Object3D | undefined): void {
    this.goal = goal;
    this.pointer.visible = goal !== null;
    const parent = top ?? this.group;
    if (this.pointer.parent !== parent) parent.add(this.pointer);
    if (top || !goal) this.pointer.position.set(0, 0, 0);
    else this.pointer.position.set(goal.x, goal.y + 2.2, goal.z);
  }

  /** Puts a sign on each of these tops of figures, and takes all others away. */
  offer(tops: readonly Object3D[]): void {
    tops.forEach((top, i) => top.add((this.signs[i] ??= this.exclamation.clone())));
    for (const spare of this.signs.slice(tops.length)) spare.removeFromParent();
  }

  draw(me: Point, night: number, nowMs: number): void {
    const { goal } = this;
    this.safe.material.opacity = 0.4 + 0.25 * night;
    this.pointer.center.y = -0.12 - 0.12 * Math.sin(nowMs / 220);
    this.beam.visible = goal !== null && distanceBetween(me, goal) > BEAM_FROM_BLOCKS;
    if (goal) this.beam.position.set(goal.x, goal.y + 3, goal.z);
  }
}
