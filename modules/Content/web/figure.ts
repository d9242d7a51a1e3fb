import { BOW, FLASK, HAMMER, SHIELD, STAFF, SWORD } from './art';
import type { Pen } from './pen';
import type { Random } from './scene';

const SKIN = [0xfdb, 0xeb9, 0xc96, 0xa74, 0x853];
const HAIR = [0x333, 0x642, 0xa63, 0xdb5, 0xb53, 0xccc, 0x558];
const CROWN = 'hair 0 -12.5 5 -11.5 9 -8.5 11.5 -4 12 -1';
const FRINGES = [`area+ ${CROWN} 9 -2 0 -4`, `area ${CROWN} -10 -8 -5 -11.5`, `area+ ${CROWN} 9 -6 6 -3 3 -6 0 -3`];
const BACKS = ['', 'oval hair 0 4 13.5 14', 'oval hair 0 -13 5', 'oval+ hair 13 5 4 7'];
const BEARD = 'area+ hair 0 5 4 4 11 2 11 6 7 11 0 13';

const GLINTS = 'area- white -6 0 -5 0 -5 1 -6 1; area- white 4 0 5 0 5 1 4 1';
const EYES: Record<string, string> = {
  open: `area+- ink 4 0 6 0 6 3 4 3; ${GLINTS}`,
  wide: `area+- ink 4 -1 6 -1 6 3 4 3; ${GLINTS}`,
  happy: 'area+- ink 3 2 5 -.2 7 2 6 2 5 1 4 2',
  calm: 'area+- ink 3 1 7 1 7 2 3 2',
  half: 'area+- ink 3 0 7 0 6 3 4 3',
};
const MOUTHS: Record<string, string> = {
  smile: 'area+- skin/7 0 7 2 7 2 6 3 6 3 7 2 8 0 8',
  grin: 'area+- red/4 0 6 3 6 2 9 0 9; area+- white 0 6 2 6 2 7 0 7',
  flat: 'area+- skin/7 0 7 2 7 2 8 0 8',
  frown: 'area+- skin/7 0 6 2 6 3 8 2 8 2 7 0 7',
  smirk: 'area- skin/7 -2 7 2 7 2 6 3 6 3 8 -2 8',
  small: 'area+- skin/7 0 6 1 6 1 8 0 8',
};
const HANDS: Record<string, string> = { down: '-13 47', hip: '-10 46', up: '-17 30', chest: '-5 43', open: '-18 42' };

/** For each trait, in the order of the enum: eyes, how much lower the brows are inside, mouth, and the free hand. */
const FACES = `open 1 smile hip, wide -2 small chest, calm 0 flat down, wide 1 small up, happy 0 smile open,
  half 0 flat chest, open 0 smile open, half 1 smirk hip, happy 0 grin up, half -2 frown down, wide -1 small open,
  open 2 flat hip, open -1 smile chest, open 2 frown down, calm -1 smile chest, calm 1 smirk hip`.split(/,\s+/);

const faceOf = (trait = -1) => (FACES[trait] ?? 'open 0 smile down').split(' ');

const CAP = '0 -14 7 -12 12 -7 13 -1 6 -5 0 -6';
const JACKET = '0 33 8 33 9 42 8 51 0 51';
const ROBE = '0 33 7 33 10 45 13 58 0 58';
const BELT = 'line- leather -8 47 8 47 1.2; oval- gold 0 47 2';

/** For each class, in the order of the enum: the coat's colour, its cut, its ornaments, hat, tool, hood. */
const COSTUMES = [
  `metal | ${JACKET} | area+ cloth 0 36 4 36 5 53 0 55; oval+ metal 9 37 4 3.5; ${BELT}
    | line cloth 0 -17 0 -10 3.5 2; area+ metal ${CAP}; line+ metal 11 -3 11 4 2; line- gold -11 -5 11 -5 1
    | at 49 35 .8 15; ${SWORD}; at 17 47 .45; ${SHIELD}`,
  `cloth | ${JACKET} | line- leather -7 36 7 46 1.2; ${BELT} | area+ cloth ${CAP}; area trim 10 -9 19 -18 14 -6
    | at 42 43 .75 8; ${BOW} | oval cloth 0 0 14.5 14`,
  `cloth | ${ROBE} | line- trim 0 35 0 57 1; ${BELT}
    | area cloth -10 -7 -3 -20 5 -24 4 -17 10 -7; oval cloth 0 -7 16 3; area+ trim 0 -17 1 -14 4 -14 2 -12 3 -9 0 -11
    | at 48 39 .85 4; ${STAFF}`,
  `linen | ${ROBE} | line+- cloth 4 35 5 54 1.5; ${BELT} | area+ linen ${CAP}; area+ red 0 -10 2 -12 4 -10 0 -6
    | at 47 43 .42; ${FLASK}`,
  `cloth/5 | ${JACKET} | line cloth -7 35 7 35 2; ${BELT} | area+ cloth/6 ${CAP}; area+ cloth 0 5 10 4 8 9 0 11
    | at 50 40 .5 30; ${SWORD} | oval cloth/6 0 0 14.5 14`,
  `cloth | ${JACKET} | area+ linen 0 34 6 34 3 39 0 37; ${BELT}
    | line trim 8 -12 15 -20 2 1; area cloth -14 -6 -11 -14 4 -16 13 -10 14 -6
    | line leather 4 45 20 35 1.3; oval gold 2 46 7 5.5; oval- ink 4 45 2`,
  `skin | ${JACKET} | area+ cloth 0 33 7 33 8 51 0 51; area+ leather 0 37 5 37 7 53 0 53 | area+ trim ${CAP}
    | at 49 39 .65 12; ${HAMMER}`,
  `cloth | ${ROBE} | area+ linen 0 34 6 34 2 41 0 39; ${BELT}
    | ring+- gold 5 1.5 4 .6; area cloth/4 -15 -11 0 -16 15 -11 0 -6; line- gold 12 -11 13 -4 .6
    | area trim 9 39 20 37 21 49 10 51; line- ink 12 42 17 41 .6`,
];

const costumeOf = (job: number) => (COSTUMES[job] ?? `cloth | ${JACKET} | ${BELT}`).split('|');

/** Picks the colours of skin and hair for the next figure. */
export function mixBody(pen: Pen, random: Random): void {
  Object.assign(pen.colours, { skin: SKIN[random(5)], hair: HAIR[random(7)] });
}

/** A head around the pen's origin, 22 pixels wide without hair and hat. An unknown class has no hat. */
export function drawHead(pen: Pen, job: number, traits: readonly number[], random: Random, shaven = false): void {
  const [, , , hat = '', , hood] = costumeOf(job);
  const [eyes = '', brows = 0] = faceOf(traits[0]);
  const mouth = faceOf(traits.at(-1))[2]!;
  pen.draw(
    `${hood ?? BACKS[random(4)]}; oval+ skin 11 2 2.5 3; oval skin 0 0 11 10.5; ${random(5) || shaven ? '' : BEARD};
     ${FRINGES[random(3)]}; ${EYES[eyes]}; ${MOUTHS[mouth]};
     line+- hair/5 3 ${+brows / 2 - 3} 7 ${-brows / 2 - 3} ${+brows && 0.6}; ${hat}`,
  );
}

/** A figure in the middle of the image. */
export function drawFigure(pen: Pen, job: number, traits: readonly number[], random: Random, shaven: boolean): Pen {
  const [coat, cut, dress, , tool = ''] = costumeOf(job);
  const hand = HANDS[faceOf(traits[0])[3]!];
  mixBody(pen, random);
  pen.at(32, 1).draw(
    `oval- ground/4 0 59 17 3; line+ cloth/6 4 48 4.5 55 3; oval+ leather 5 57.5 4 2.5; line ${coat} -7 38 ${hand} 3;
     line ${coat} 7 38 13 45 3; area+ ${coat} ${cut}; ${dress}`,
  );
  drawHead(pen.at(32, 24), job, traits, random, shaven);
  return pen.at(32, 1).draw(`oval skin ${hand} 2.6; ${tool}; at 32 1; oval skin 14 46 2.6`);
}
