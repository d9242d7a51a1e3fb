import { pair, range, type Part } from './shapes';
import { GOLD, INK } from './themes';

const FLAT: [number, number, number] = [Math.PI / 2, 0, 0];

/** The top of a bean's head is at y = 1.5. */
const HATS: Part[][] = [
  pair((side) => [['bead', 'white', [0.2, 0.65, 0.12], [0.2 * side, 1.7, 0], [0, 0, -0.25 * side]]]),
  [
    ['cone', '#3d7bff', [0.45, 0.6, 0.45], [0, 1.74, 0]],
    ['bead', 'white', 0.17, [0, 2.05, 0]],
  ],
  pair((side) => [['bead', '#0f9d48', [0.45, 0.12, 0.25], [0.19 * side, 1.6, 0], [0, 0, 0.6 * side]]]),
  pair((side) => [['cone', '#fff3d6', [0.22, 0.5, 0.22], [0.36 * side, 1.52, 0], [0, 0, -0.6 * side]]]),
  [
    ['tube', INK, [0.8, 0.05, 0.8], [0, 1.45, 0]],
    ['tube', INK, [0.5, 0.5, 0.5], [0, 1.68, 0]],
    ['tube', GOLD, [0.52, 0.1, 0.52], [0, 1.53, 0]],
  ],
  range(4, (i): Part[] => [
    ['cone', GOLD, [0.16, 0.4, 0.26], [0, 1.62 - 0.04 * i * i, 0.05 - 0.18 * i], [-0.4 * i, 0, 0]],
  ]),
  pair((side) => [
    ['tube', INK, [0.04, 0.4, 0.04], [0.2 * side, 1.6, 0], [0, 0, -0.35 * side]],
    ['bead', GOLD, 0.2, [0.28 * side, 1.82, 0]],
  ]),
  pair((side) => [['cone', '#e8303f', [0.36, 0.4, 0.2], [0.16 * side, 1.56, 0], [0, 0, (side * Math.PI) / 2]]]),
  [
    ['ball', '#a45cff', [0.76, 0.5, 0.76], [0, 1.38, 0]],
    ['tube', 'white', [0.55, 0.04, 0.55], [0, 1.4, -0.38]],
  ],
  [
    ['tube', 'white', [0.48, 0.3, 0.48], [0, 1.55, 0]],
    ['ball', 'white', [0.72, 0.36, 0.72], [0, 1.78, 0]],
  ],
  pair((side) => [['bead', INK, [0.34, 0.34, 0.18], [0.3 * side, 1.48, 0]]]),
  [['ring', GOLD, 0.68, [0, 1.72, 0], FLAT]],
];

export const CROWN: Part[] = [
  ['tube', GOLD, [0.72, 0.24, 0.72], [0, 1.52, 0]],
  ...range(6, (i): Part[] => {
    const [x, z] = [0.28 * Math.sin((i * Math.PI) / 3), 0.28 * Math.cos((i * Math.PI) / 3)];
    return [
      ['cone', GOLD, [0.22, 0.34, 0.22], [x, 1.78, z]],
      ['bead', '#ff3355', 0.11, [x, 1.96, z]],
    ];
  }),
];

/** In a large field, beans of one colour get different hats. */
export const hatOf = (seat: number) => HATS[(seat + Math.floor(seat / HATS.length)) % HATS.length]!;
