// Drawings as `Pen.draw` reads them, 50 pixels high around the origin.

const HILT = 'line leather 0 11 0 20 1.8; line+ trim 0 10 9 9 2; oval gem 0 22 3; oval- white -1 21 .8;';
const SHAFT = 'line wood 0 -22 0 24 2; line trim -2 15 2 15 1.5;';
const BLADE = 'metal 0 -16 6 -17 10 -23 14 -17 15 -10 14 -3 10 4 6 -4 0 -5; oval gem 0 -11 3;';
export const HAMMER =
  'line wood 0 -12 0 24 2.4; area metal -15 -21 12 -21 17 -14 12 -8 -15 -8; line trim 0 -21 0 -9 2.4';
const COMPASS =
  'oval gold 0 -20 3; oval gold 0 2 20; oval linen 0 2 15; area- red -3 -1 11 -9 3 5; area- ink -3 -1 -11 13 3 5';
export const FLASK = `line wood 0 -22 0 -17 3.5; area+ glass 0 -17 5 -17 5 -4 0 -4; oval glass 0 8 16;
  area+ gem 0 4 7 3 13 5 12 14 7 19 0 21; line trim -5 -14 5 -14 1.6; line- white -9 1 -7 -2 1.2;
  oval- white 3 10 1.3; oval- white -3 15 1.3`;

export const SWORD = `area+ metal 0 -26 4.5 -19 3.5 9 0 9; line- metal/2 0 -17 0 6 .7; ${HILT}`;
export const STAFF = 'line wood 0 -10 0 25 1.8; line+ trim 2 -9 8 -20 2 1; oval gem 0 -18 6; oval- white -2 -20 1.5';
export const SHIELD = `area+ trim 0 -23 18 -19 18 2 11 15 0 24; area+ cloth 0 -18 13 -15 13 1 8 11 0 18;
  line metal 0 -14 0 14 2; line metal -11 -2 11 -2 2; oval gem 0 -2 5; oval- white -2 -4 1.2`;
export const BOW = `line- glass -4 -24 -4 24 .7; line leather 7 -4 7 4 2.4;
  area wood -4 -26 5 -18 9 -9 10 0 9 9 5 18 -4 26 1 16 5 8 6 0 5 -8 1 -16`;

/** For each kind of item, in the order of the enum, its drawings by a word of its name; the first is the default. */
export const ITEMS: readonly Record<string, string>[] = [
  {
    sword: SWORD,
    sabre: `area metal -4 9 -5 -6 -3 -17 6 -26 5 -14 4 -4 4 9; line- metal/2 -1 6 0 -14 .7; ${HILT}`,
  },
  { axe: `${SHAFT} area ${BLADE}`, broadaxe: `${SHAFT} area+ ${BLADE}` },
  { bow: `${BOW}; line linen/2 -16 0 18 0 .8; area gem 18 -4 25 0 18 4; area trim -18 -4 -12 -1 -12 1 -18 4` },
  { staff: STAFF },
  {
    shield: SHIELD,
    buckler: `oval trim 0 0 23; oval cloth 0 0 18; line+ metal 3 3 11 11 2; line+ metal 3 -3 11 -11 2; oval gem 0 0 6;
      oval- white -2 -2 1.5`,
  },
  {
    armour: `area+ cloth 0 14 13 14 15 24 0 25; area+ metal 0 -13 7 -21 14 -19 13 0 12 16 0 19;
      line- metal/3 0 -10 0 16 .6; oval+ metal 16 -14 7 6; line+ trim 2 10 11 8 1; oval gem 0 -4 4`,
    helmet: `line cloth 0 -22 0 -12 5 3; area+ metal 0 -17 10 -14 16 -4 16 18 8 22 8 3 0 3; line trim -15 0 15 0 2;
      line metal 0 0 0 14 1.6; oval gem 0 -7 3`,
  },
  {
    cloak: `area+ cloth/5 0 -18 9 -16 12 20 0 18; area+ cloth 2 -18 10 -21 15 -8 21 24 14 21 9 25 6 2;
      line+ trim 3 -19 9 -21 2.2; oval gem 0 -16 4`,
  },
  {
    amulet: 'ring trim 0 -8 14 1.4; area+ trim 0 0 12 12 0 26; oval gem 0 13 6; oval- white -2 11 1.5',
    ring: 'ring trim 0 8 13 2.6; area+ gem 0 -22 7 -20 10 -14 0 -4; area- white -6 -15 -4 -18 -2 -15',
  },
  { potion: FLASK },
  {
    lantern: `ring trim 0 -15 8 1.2; area+ metal 0 -16 8 -12 11 -8 0 -8; area+ gold 0 -8 9 -8 11 14 0 14;
      oval- white 0 5 3 6; line+ metal 10 -7 12 15 1; area+ metal 0 14 13 14 15 21 0 21`,
    hammer: HAMMER,
    compass: COMPASS,
    spyglass: 'line metal -16 16 -2 2 4; line leather -2 2 8 -8 6; line trim 8 -8 15 -15 8; oval glass 16 -16 6',
    rod: 'line wood -18 22 12 -22 2 1; line- white 12 -22 17 8 .5; ring metal 14 11 3 .6; oval trim -10 12 4',
    lockpicks: 'ring trim 0 -16 7 2; line metal 0 -9 0 22 1.6; line metal 1 20 7 20 1.6; line metal 1 13 6 13 1.6',
  },
];

const HEART = 'area+ red 0 -8 5 -15 13 -15 18 -8 16 2 0 18';
const LETTER = 'area linen -22 -15 22 -15 22 16 -22 16; line+- ink 20 -13 0 3 1; oval red 0 3 5';

/** The goals of quests, in the order of the enum. */
export const GOALS: readonly string[] = [
  'area+ wood 0 -16 18 -16 22 -6 0 -6; area+ wood 0 -4 22 -4 22 16 0 16; line gold 0 -6 0 2 4',
  'ring red 0 0 14 6; line+- linen 14 14 7 7 3; line+- linen 14 -14 7 -7 3',
  'oval+ wood 18 -4 5 7; oval+ wood 7 -14 5 7; area+ wood 0 -2 8 2 14 12 8 18 0 15',
  FLASK,
  HAMMER,
  HEART,
  LETTER,
  COMPASS,
];

/** The topics of dialogs, in the order of the enum. */
export const TOPICS: readonly string[] = [
  `area gold 16 -12 26 -8 16 -4; area blue -8 0 -26 -8 -22 6; oval blue 0 2 16 12; oval blue 10 -8 9;
    oval linen -4 2 8 5; oval- ink 12 -10 2`,
  'oval gold 10 7 12; oval gold -6 -4 14; line- gold/4 -6 -9 -6 1 1.6',
  LETTER,
  'area+ gold 0 -22 24 18 0 18; line- ink 0 -8 0 4 2.6 2; oval- ink 0 11 2.6',
  'line wood 0 -18 0 22 3; area green -18 -16 14 -16 24 -8 14 0 -18 0',
  'area cloth -13 -10 -9 -20 3 -23 13 -17 13 -7 4 1 4 7 -4 7 -4 -3 5 -10 4 -15 -2 -15 -6 -8; oval cloth 0 17 5',
];
