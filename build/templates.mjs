// A template replaces its sample's name with the game's. C# refuses a class that is named like one of its members, and
// the class would hide a type of the same name. So a name that the sample's code already uses gets the suffix "Game".
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { inClone, read, remove } from './system.mjs';

const SAMPLES = ['Amoeba', 'CoinRush', 'Doodle', 'Eights', 'Football', 'Scramble', 'Skirmish'];

/** Writes the part of each template's configuration that names the game, into artifacts/template-naming. */
export function writeTemplateNaming() {
  remove(inClone('artifacts/template-naming'));
  for (const sample of SAMPLES) {
    const folder = inClone('artifacts/template-naming', sample.toLowerCase(), '.template.config');
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${folder}/naming.template.json`, JSON.stringify(namingOf(sample), null, 2));
  }
}

function namingOf(sample) {
  const steps = [
    { regex: '\\W', replacement: '_' },
    { regex: '^\\d', replacement: '_$0' },
    { regex: `^(${wordsOf(sample).join('|')})$`, replacement: '$0Game' },
  ];
  const symbol = (generator, parameters, replaces) => ({ type: 'generated', generator, parameters, replaces });
  return {
    symbols: {
      game: { ...symbol('regex', { source: 'name', steps }, sample), fileRename: sample },
      lowerGame: symbol('casing', { source: 'game', toLower: true }, sample.toLowerCase()),
    },
  };
}

/** The identifiers and keywords in a sample's rules, tests and components, except its own name. */
function wordsOf(sample) {
  const code = readdirSync(inClone('samples', sample), { recursive: true })
    .filter((path) => /^((tests|page)[\\/])?[^\\/]+\.(cs|razor)$/.test(path))
    .map((path) => read(inClone('samples', sample, path)).replace(/"[^"\n]*"|\/\/.*/g, ''));
  return [...new Set(code.join('\n').match(/\b[A-Za-z]\w*/g))].filter((word) => word !== sample).sort();
}
