// Decoration, which nobody collides with.
import * as THREE from 'three';
import { paint } from './paint';
import { lettering, model, pair, range, tint, type Part } from './shapes';
import { SEA_Y } from './stage';
import { COLOURS, GOLD, INK, THEMES, type Theme } from './themes';

const HALF_WIDTH = 7;

/** Sweets that rise from the sea, balloons and clouds. They are in the same places on each visit. */
export function landscape(middleX: number, { air, paints }: Theme): Part[] {
  THREE.MathUtils.seededRandom(middleX + 7);
  const random = (min: number, max: number) => min + (max - min) * THREE.MathUtils.seededRandom();
  const colours = [paints.wall, paints.mover, paints.floor, paints.hazard, paints.pad];
  return range(36, (i): Part[] => {
    const [side, z, colour] = [i % 2 ? 1 : -1, 15 - 5.5 * i, colours[i % 5]!];
    const [x, farX] = [middleX + side * random(15, 25), middleX + side * random(36, 75)];
    const [y, size] = [random(0, 7), random(11, 22)];
    const [cloudX, cloudY] = [middleX + side * random(24, 80), random(15, 30)];
    const lollipop: Part[] = [
      ['tube', 'white', [0.4, y - SEA_Y, 0.4], [x, (y + SEA_Y) / 2, z]],
      ['ball', 'white', [4, 4, 0.8], [x, y, z]],
      ['ring', colour, [4.6, 4.6, 6], [x, y, z]],
      ['ring', colour, [2.2, 2.2, 7], [x, y, z]],
    ];
    const balloon: Part[] = [
      ['ball', colour, [2.4, 2.9, 2.4], [x, y + 3, z]],
      ['cone', colour, 0.5, [x, y + 1.5, z]],
      ['box', 'white', [0.05, 3, 0.05], [x, y, z]],
    ];
    const float: Part[] = [['ring', colour, [5, 5, 8], [x, SEA_Y + 0.2, z], [Math.PI / 2, 0, 0]]];
    return [
      ...[lollipop, balloon, float][i % 3]!,
      ['capsule', tint(colour, 0.12), size, [farX, SEA_Y, z]],
      ['ball', 'white', [0.68 * size, 0.42 * size, 0.68 * size], [farX, SEA_Y + 0.52 * size, z]],
      ...range(i % 3 ? 3 : 0, (puff): Part[] => [
        ['ball', air.cloud, puff === 1 ? [9, 6.5, 7] : [8, 4, 6], [cloudX + 4.5 * puff, cloudY + (puff % 2), z - 20]],
      ]),
    ];
  });
}

/** Pillars from a floor down into the sea. */
export function legs({ position: { x, y, z }, scale, userData }: THREE.Object3D, { paints, air }: Theme): Part[] {
  if (!userData.layer) return [];
  const inset = Math.max(0, scale.x / 2 - 1.8);
  return pair((side) => [
    ['tube', paints.wall, [1.6, y - SEA_Y, 1.6], [x + side * inset, (y + SEA_Y) / 2, z]],
    ['ring', tint(air.sea, 0.5), 2.6, [x + side * inset, SEA_Y, z], [Math.PI / 2, 0, 0]],
  ]);
}

export function flags({ x, y, z }: THREE.Vector3, colour: string) {
  const reach = HALF_WIDTH - 0.2;
  return model([
    ['box', colour, [2 * reach, 0.04, 0.35], [x, y, z]],
    ...pair((side) => [
      ['tube', INK, [0.14, 3.6, 0.14], [x + side * reach, y + 1.8, z]],
      ['bead', GOLD, 0.4, [x + side * reach, y + 3.7, z]],
      ['cone', colour, [1.2, 1.7, 0.12], [x + side * (reach - 0.9), y + 2.9, z], [0, 0, (side * Math.PI) / 2]],
    ]),
  ]);
}

export function finishArch(at: THREE.Vector3, { paints }: Theme) {
  const arch = model([
    ...range(84, (i): Part[] => {
      const [column, row] = [i % 28, Math.floor(i / 28)];
      return [['box', (column + row) % 2 ? INK : 'white', [0.5, 0.04, 0.5], [column / 2 - 6.75, 0, -row / 2]]];
    }),
    ...range(31, (i): Part[] => {
      const angle = (i * Math.PI) / 30;
      return [['ball', [paints.hazard, 'white', GOLD][i % 3]!, 1.6, [7.6 * Math.cos(angle), 11 * Math.sin(angle), 0]]];
    }),
  ]);
  const material = new THREE.MeshBasicMaterial({ map: lettering('FINISH', GOLD), transparent: true });
  arch.add(new THREE.Mesh(new THREE.PlaneGeometry(15, 3.75).translate(0, 11, 1), material)).position.copy(at);
  return arch;
}

/** An island with three steps. `spots` are where the racers stand, the winner first. */
export class Podium extends THREE.Group {
  readonly theme = THEMES.at(-1)!;
  readonly x = -100;
  readonly spots = [
    ...[0, -2.3, 2.3].map((x, i) => ({ x: this.x + x, y: 1.9 - 0.5 * i, z: 0 })),
    ...range(9, (i) => [
      { x: this.x + (i % 2 ? 1 : -1) * (4.1 + 0.55 * (i >> 1)), y: 0, z: 0.8 - ((i >> 1) % 2) * 2.2 },
    ]),
  ];

  constructor() {
    super();
    const size = new THREE.Vector3(18, 2, 18);
    const island = new THREE.Mesh(
      new THREE.CylinderGeometry(0.5, 0.5, 1, 48).translate(0, -0.5, 0),
      paint(this.theme.paints.hazard, 'wheel', size),
    );
    island.scale.copy(size);
    island.position.x = this.x;
    const steps = this.spots.slice(0, 3).flatMap(({ x, y }, i): Part[] => {
      const material = new THREE.MeshBasicMaterial({ map: lettering(`${i + 1}`), transparent: true });
      this.add(new THREE.Mesh(new THREE.PlaneGeometry(3.6, 0.9).translate(x, y / 2, 1.12), material));
      return [['box', [GOLD, '#dfe4ff', '#ff9a5c'][i]!, [2.2, y, 2.2], [x, y / 2, 0]]];
    });
    const balloons = range(21, (i): Part[] => {
      const angle = (i * Math.PI) / 20;
      return [['ball', COLOURS[i % 5]!, 1.2, [this.x + 6.5 * Math.cos(angle), 0.5 + 6 * Math.sin(angle), -4]]];
    });
    this.add(island, model([...steps, ...balloons, ...landscape(this.x, this.theme)]));
  }
}
