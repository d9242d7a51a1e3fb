// Writes the language filter's English list from npm's cuss, and finds the innocent words that contain its entries.
// It needs Debian's wamerican-large. Run: npm install --prefix tools/words && npm run build --prefix tools/words
import { readFileSync, writeFileSync } from 'node:fs';
import { cuss } from 'cuss';

const TARGET = new URL('../../src/Egregore.Language/Filter/Lists/English.txt', import.meta.url);
const DICTIONARY = '/usr/share/dict/american-english-large';
const SURELY_PROFANE = 2;

/** A short entry that this many innocent words contain would also be found in names, so it must stand alone. */
const HOSTS_MAX = 12;

const words = (text) => text.trim().split(/,\s*/);

/** cuss lists these, but games need them. */
const EVERYDAY = words(`
  beanbag, beanbags, boonies, booty, bung, chug, chugs, chunky, clansman, clansmen, clanswoman, clanswomen, cocky,
  cumquat, dix, dope, dumb, eight ball, eight balls, flange, fu, gables, geez, ho, hoes, jeez, jig, jigs, kumquat,
  looser, loser, nip, pansies, pansy, pollock, poof, rigger, round eyes, scallywag, slave, sooty, spit, spitter,
  stringer, stupid, tang, tinker, tinkers, triplex, vomit, welfare, whiz, willie, yank, yanks`);

/** Additions in the list's own syntax. They replace an entry for the same word. */
const OWN = words(`
  *shit*, *bitch*, *pussy*, *piss*, *wank*, twat, twats, *twatface*, *fuk*, rapist*, tranny,
  kill yourself, kys, retarded, fagot,
  !scunthorpe, !fagotto, !yamashita, !matsushita, !kinoshita, !fukuda, !fukushima, !en retard`);

const bare = (entry) => entry.replaceAll('*', '');
const listed = Object.keys(cuss).filter((word) => cuss[word] === SURELY_PROFANE && !EVERYDAY.includes(word));
const profane = new Set([...listed, ...OWN.map(bare)]);

/** The dictionary also has inflections and compounds of the listed words. */
const isDerived = (word) =>
  /fuck|bitch|whore|faggot|^nigg[ae]r(?!d)|^shit(?!t[ai]m|tah|ake)|shit(s|ted|ting|ters?)?$/.test(word) ||
  /^(piss|slut|wank(?!el)|twats|cunt)/.test(word) ||
  (word.length > 5 && profane.has(word.replace(/s$/, '')));

const dictionary = [...new Set(readFileSync(DICTIONARY, 'utf8').toLowerCase().split('\n'))]
  .filter((word) => /^[a-z]+$/.test(word) && !profane.has(word) && !isDerived(word))
  .sort();

const standsAlone = (word) =>
  word.length < 4 || (word.length === 4 && dictionary.filter((host) => host.includes(word)).length > HOSTS_MAX);

const entries = [
  ...listed.filter((word) => !OWN.map(bare).includes(word)).map((word) => (standsAlone(word) ? word : `*${word}*`)),
  ...OWN,
];

/** As the filter matches an entry: letters may be repeated, and v stands for u. */
function pattern(entry) {
  const letters = bare(entry)
    .replace(/[58]/g, (digit) => (digit === '5' ? 's' : 'b'))
    .replace(/(.)\1*/g, (run, letter) => `${letter === 'u' ? '[uv]' : letter}{${run.length},}`);
  return `${entry.startsWith('*') ? '' : '^'}${letters}${entry.endsWith('*') ? '' : '$'}`;
}

const offensive = new RegExp(`(?=(${entries.map(pattern).join('|')}))`, 'g');
const innocent = [];
for (const word of dictionary) {
  const ends = [...word.matchAll(offensive)].map((match) => match.index + match[1].length);
  const covers = (stem) =>
    word.startsWith(stem) && word[stem.length] !== stem.at(-1) && Math.max(...ends) <= stem.length;
  if (ends.length > 0 && !innocent.some(covers)) innocent.push(word);
}

const header = '# Written by tools/words/build.mjs from cuss and SCOWL; see THIRD-PARTY-NOTICES.md. Do not edit.';
writeFileSync(TARGET, [header, ...entries, ...innocent.map((word) => `!${word}`), ''].join('\n'));
