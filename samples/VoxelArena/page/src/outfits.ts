import { Color } from 'three';

/** A coloured box: its sides and its centre, in blocks from its joint. A figure faces -z. */
export type Box = readonly [
  width: number,
  height: number,
  depth: number,
  x: number,
  y: number,
  z: number,
  colour: number,
  glow?: number,
];

/** The boxes of each moving part of a figure. */
export interface Outfit {
  head: Box[];
  torso: Box[];
  leftArm: Box[];
  rightArm: Box[];
  leg: Box[];
  /** How far the arms are raised at rest, in radians. */
  reach: number;
  scale: number;
}

const SKINS = [0xf1c7a0, 0xd9a074, 0xa9714b, 0x7a4c30];
const HAIRS = [0x2b2118, 0x5a3a1e, 0xb98a45, 0x8b2f1c, 0x3b3b44];
const SMOCKS = [0x7d9a54, 0xb5703f, 0x5f86a0, 0xa85a62, 0xc2a557];
const CLOAKS: readonly [cloak: number, hood: number][] = [
  [0x6b4a94, 0x543878],
  [0x9a3f4a, 0x7a2f3a],
  [0x2f8a80, 0x226b64],
  [0xb8862f, 0x936a22],
];
const DARK = 0x1c1c22;
const STEEL = 0xb8c2cc;
const IRON = 0x555c66;
const WOOD = 0x7a5330;
const LEATHER = 0x5c3820;
const STRAW = 0xe3c571;
const RED = 0xb3261e;
const GOLD = 0xf2c14e;
const FLAME = 0xffc266;

function person(hash: number, cloth: number, trousers: number): Outfit {
  const skin = SKINS[hash % SKINS.length]!;
  const hair = HAIRS[(hash >>> 4) % HAIRS.length]!;
  const arm: Box[] = [
    [0.17, 0.48, 0.2, 0, -0.2, 0, cloth],
    [0.16, 0.14, 0.19, 0, -0.51, 0, skin],
  ];
  return {
    head: [
      [0.46, 0.46, 0.46, 0, 0.23, 0, skin],
      [0.5, 0.14, 0.5, 0, 0.43, 0.01, hair],
      [0.49, 0.3, 0.16, 0, 0.23, 0.175, hair],
      ...mirrored([0.11, 0.08, 0.01, 0.11, 0.24, -0.232, 0xffffff]),
      ...mirrored([0.06, 0.082, 0.02, 0.09, 0.24, -0.235, DARK]),
      [0.14, 0.03, 0.01, 0, 0.09, -0.232, 0x7a3b30],
    ],
    torso: [[0.5, 0.62, 0.28, 0, 0.31, 0, cloth]],
    leftArm: [...arm],
    rightArm: [...arm],
    leg: [
      [0.21, 0.56, 0.24, 0, -0.26, 0, trousers],
      [0.22, 0.14, 0.28, 0, -0.6, -0.02, DARK],
    ],
    reach: 0,
    scale: 1,
  };
}

function mirrored(box: Box): Box[] {
  const [width, height, depth, x, ...rest] = box;
  return [box, [width, height, depth, -x, ...rest]];
}

function withExtras(outfit: Outfit, extras: Partial<Omit<Outfit, 'reach' | 'scale'>>): Outfit {
  for (const [part, boxes] of Object.entries(extras)) outfit[part as keyof typeof extras].push(...boxes);
  return outfit;
}

const OUTFITS: Readonly<Record<string, (hash: number) => Outfit>> = {
  player(hash) {
    const cloth = new Color().setHSL((hash % 360) / 360, 0.62, 0.48 + ((hash >>> 9) % 10) / 100);
    return person(hash, cloth.getHex(), cloth.offsetHSL(0.08, -0.25, -0.2).getHex());
  },
  settler: (hash) => person(hash, SMOCKS[(hash >>> 8) % SMOCKS.length]!, 0x5d4c3a),
  // A tall white hat and a loaf.
  baker: (hash) =>
    withExtras(person(hash, 0xe8b9a0, 0x8a6a52), {
      head: [
        [0.52, 0.16, 0.53, 0, 0.46, 0.005, 0xffffff],
        [0.6, 0.2, 0.6, 0, 0.63, 0, 0xffffff],
      ],
      torso: [[0.44, 0.8, 0.04, 0, 0.13, -0.16, 0xffffff]],
      rightArm: [[0.14, 0.13, 0.44, 0, -0.6, -0.12, 0xc98a3d]],
    }),
  // A cap, a tool belt and a brick.
  mason: (hash) =>
    withExtras(person(hash, 0x8d949c, 0x47536b), {
      head: [
        [0.52, 0.14, 0.53, 0, 0.46, 0.005, 0xd9822b],
        [0.46, 0.04, 0.2, 0, 0.41, -0.33, 0xd9822b],
      ],
      torso: [[0.54, 0.1, 0.32, 0, 0.06, 0, LEATHER]],
      leftArm: [[0.16, 0.13, 0.32, 0, -0.62, -0.06, 0xa8503a]],
    }),
  // A straw hat and a smock.
  farmer(hash) {
    const smock = SMOCKS[(hash >>> 8) % SMOCKS.length]!;
    return withExtras(person(hash, smock, 0x5d4c3a), {
      head: [
        [0.8, 0.04, 0.8, 0, 0.44, 0, STRAW],
        [0.52, 0.16, 0.53, 0, 0.53, 0.005, STRAW],
      ],
      torso: [
        [0.54, 0.26, 0.33, 0, -0.03, 0, smock],
        [0.55, 0.06, 0.34, 0, 0.13, 0, STRAW],
      ],
    });
  },
  // An apron, a headscarf and a hammer.
  smith: (hash) =>
    withExtras(person(hash, 0xd9d2c3, 0x3a3a42), {
      head: [[0.53, 0.1, 0.54, 0, 0.39, 0.005, RED]],
      torso: [
        [0.34, 0.36, 0.03, 0, 0.38, -0.15, LEATHER],
        [0.52, 0.5, 0.04, 0, -0.04, -0.16, LEATHER],
        [0.53, 0.07, 0.3, 0, 0.18, 0, DARK],
      ],
      rightArm: [
        [0.05, 0.05, 0.52, 0, -0.52, -0.18, WOOD],
        [0.15, 0.28, 0.15, 0, -0.52, -0.46, IRON],
      ],
    }),
  // A plumed helmet, a tabard, a shield and a spear.
  guard: (hash) =>
    withExtras(person(hash, STEEL, IRON), {
      head: [
        [0.54, 0.22, 0.55, 0, 0.42, 0.005, STEEL],
        ...mirrored([0.04, 0.3, 0.44, 0.25, 0.17, 0.06, STEEL]),
        [0.08, 0.18, 0.42, 0, 0.62, 0.04, RED],
      ],
      torso: [
        [0.34, 0.82, 0.31, 0, 0.215, 0, 0x2452a3],
        [0.14, 0.14, 0.33, 0, 0.38, 0, GOLD],
      ],
      leftArm: [[0.05, 0.56, 0.44, -0.11, -0.36, 0, 0x2452a3]],
      rightArm: [
        [0.05, 1.8, 0.05, 0, -0.2, -0.13, WOOD],
        [0.1, 0.26, 0.04, 0, 0.82, -0.13, STEEL],
      ],
    }),
  traveller: (hash) => wayfarer(hash, ...CLOAKS[(hash >>> 8) % CLOAKS.length]!),
  pilgrim: (hash) => wayfarer(hash, 0xe6dfcb, 0xc4b998),
  // Small and green, with wide ears, a club, and eyes that shine in the dark.
  goblin() {
    const [skin, bone] = [0x5f9440, 0xddd6bd];
    const arm: Box = [0.16, 0.7, 0.18, 0, -0.3, 0, skin];
    return {
      head: [
        [0.62, 0.5, 0.54, 0, 0.2, -0.08, skin],
        ...mirrored([0.15, 0.08, 0.02, 0.16, 0.29, -0.355, 0xff3a1c, 1]),
        ...mirrored([0.2, 0.2, 0.06, 0.4, 0.28, -0.04, skin]),
        ...mirrored([0.16, 0.1, 0.06, 0.57, 0.35, -0.04, skin]),
        [0.1, 0.14, 0.14, 0, 0.19, -0.4, 0x4c7a32],
        [0.4, 0.08, 0.02, 0, 0.05, -0.352, DARK],
        ...mirrored([0.06, 0.11, 0.03, 0.13, 0.07, -0.36, bone]),
      ],
      torso: [
        [0.5, 0.62, 0.34, 0, 0.31, 0, skin],
        [0.54, 0.34, 0.38, 0, 0.02, 0, LEATHER],
      ],
      leftArm: [arm],
      rightArm: [arm, [0.07, 0.07, 0.4, 0, -0.6, -0.15, WOOD], [0.17, 0.17, 0.32, 0, -0.6, -0.48, WOOD]],
      leg: [[0.2, 0.67, 0.24, 0, -0.335, 0, skin]],
      reach: 0.7,
      scale: 0.8,
    };
  },
};

/** A hooded cloak, a pack and a staff with a lantern. */
function wayfarer(hash: number, cloak: number, hood: number): Outfit {
  return withExtras(person(hash, cloak, 0x40362e), {
    head: [
      [0.57, 0.14, 0.57, 0, 0.46, 0, hood],
      [0.55, 0.42, 0.1, 0, 0.19, 0.24, hood],
      ...mirrored([0.05, 0.42, 0.5, 0.255, 0.19, -0.02, hood]),
    ],
    torso: [
      [0.55, 0.34, 0.33, 0, -0.06, 0, cloak],
      [0.44, 0.5, 0.28, 0, 0.28, 0.28, WOOD],
      [0.64, 0.17, 0.19, 0, 0.62, 0.4, 0xd9d2c3],
    ],
    rightArm: [
      [0.05, 1.7, 0.05, 0, -0.3, -0.13, WOOD],
      [0.15, 0.18, 0.15, 0, 0.6, -0.13, FLAME, 1],
    ],
  });
}

/** What the player can hold, from its grip upwards. */
export const TOOLS = {
  pickaxe: [
    [0.06, 0.95, 0.06, 0, 0.4, 0, WOOD],
    [0.08, 0.11, 0.28, 0, 0.8, 0, STEEL],
    ...[-1, 1].flatMap((side): Box[] => [
      [0.06, 0.09, 0.12, 0, 0.77, side * 0.19, STEEL],
      [0.04, 0.08, 0.08, 0, 0.72, side * 0.27, STEEL],
      [0.03, 0.07, 0.04, 0, 0.66, side * 0.31, STEEL],
    ]),
  ],
  sword: [
    [0.06, 0.34, 0.06, 0, 0.1, 0, LEATHER],
    [0.08, 0.06, 0.3, 0, 0.3, 0, GOLD],
    [0.03, 0.72, 0.11, 0, 0.69, 0, STEEL],
    [0.028, 0.07, 0.05, 0, 1.08, 0, STEEL],
  ],
} satisfies Record<string, Box[]>;

/** What a figure of a kind wears. `seed` chooses skin, hair and cloth. An unknown kind looks like a settler. */
export function outfitOf(kind: string, seed: string): Outfit {
  let hash = 2166136261;
  for (const c of seed) hash = Math.imul(hash ^ c.charCodeAt(0), 16777619);
  return (OUTFITS[kind] ?? OUTFITS['settler']!)(hash >>> 0);
}
