import type { Level } from 'egregore/three';
import * as THREE from 'three';
import { RoundedBoxGeometry } from 'three/addons/geometries/RoundedBoxGeometry.js';
import { paint, type Pattern } from './paint';
import { finishArch, flags, landscape, legs } from './scenery';
import { model } from './shapes';
import { THEMES, type Theme } from './themes';

const SPACING = 100;

/** The part of the level around x = 100 times its number, painted and decorated. It runs towards -z. */
export class Course extends THREE.Group {
  readonly theme: Theme;
  readonly x: number;
  /** The middle of each checkpoint's near edge, on the floor. The first is the start, and the last is the finish. */
  readonly gates: THREE.Vector3[];
  readonly #flags: { waiting: THREE.Mesh; passed: THREE.Mesh }[];

  constructor(level: Level, number: number) {
    super();
    [this.theme, this.x] = [THEMES[number]!, SPACING * number];
    const nodes = level.nodes.filter((node) => Math.abs(node.position.x - this.x) < SPACING / 2);
    // An area is an empty cube, whose scale is half of its size. It starts one unit below the floor.
    this.gates = nodes
      .filter((node) => node.userData.name?.startsWith('Check-area'))
      .map(({ position: { x, y, z }, scale }) => new THREE.Vector3(x, y - scale.y + 1, z + scale.z))
      .sort((a, b) => b.z - a.z);
    for (const node of nodes) if (node instanceof THREE.Mesh) dress(node, this.theme);
    // Bodies have no parent, since rows place them.
    const solids = nodes.filter((node) => node.parent === level.scene);
    this.#flags = this.gates
      .slice(1, -1)
      .map((gate) => ({ waiting: flags(gate, 'white'), passed: flags(gate, this.theme.paints.pad) }));
    this.add(...solids, ...this.#flags.flatMap(Object.values), finishArch(this.finish, this.theme));
    this.add(model([...solids.flatMap((solid) => legs(solid, this.theme)), ...landscape(this.x, this.theme)]));
    this.showCheckpoint(0);
  }

  get start() {
    return this.gates[0]!;
  }

  get finish() {
    return this.gates.at(-1)!;
  }

  /** From 0 at the start to 1 at the finish. */
  progressAt(z: number) {
    return THREE.MathUtils.clamp(THREE.MathUtils.inverseLerp(this.start.z, this.finish.z, z), 0, 1);
  }

  showCheckpoint(reached: number) {
    for (const [i, { waiting, passed }] of this.#flags.entries()) waiting.visible = !(passed.visible = i < reached);
  }
}

/** Paints a mesh by the name of its material, and rounds the edges of a box. Other materials stay as they are. */
function dress(mesh: THREE.Mesh, { paints }: Theme) {
  const { name } = mesh.material as THREE.Material;
  const colour = paints[name as keyof typeof paints];
  if (!colour) return;
  const { geometry, scale } = mesh;
  const bounds = new THREE.Box3().setFromBufferAttribute(geometry.attributes.position as THREE.BufferAttribute);
  const size = bounds.getSize(new THREE.Vector3()).multiply(scale);
  const isBox = geometry.attributes.position!.count === 24;
  if (isBox) {
    mesh.geometry = new RoundedBoxGeometry(size.x, size.y, size.z, 2, name === 'hazard' ? 0.25 : 0.18);
    mesh.geometry
      .scale(1 / scale.x, 1 / scale.y, 1 / scale.z)
      .translate(...bounds.getCenter(new THREE.Vector3()).toArray());
  }
  const round: Record<string, Pattern> = isBox ? {} : { mover: 'wheel', hazard: 'ball' };
  mesh.material = paint(colour, round[name] ?? (name as Pattern), scale, size);
  if (round[name] === 'ball') mesh.userData.radius = size.x / 2;
}
