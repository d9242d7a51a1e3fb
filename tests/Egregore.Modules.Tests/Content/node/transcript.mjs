// Plays a file with bondage.js with several sets of choices, and prints its lines and commands. Takes JSON on standard
// input.
import bondage from '@mnbroatch/bondage';
import { readFileSync } from 'node:fs';

function play(yarn, choices) {
  const runner = new bondage.Runner();
  runner.load(yarn);
  runner.registerFunction('price', (item) => item.length);
  const said = [];
  const dialog = runner.run('Start');
  // The last line is the generator's return value.
  for (let step; (step = dialog.next().value);) {
    if (step.options) {
      const open = step.options.filter((option) => option.isAvailable);
      said.push(...open.map((option) => `-> ${option.text.trim()}`));
      step.select(step.options.indexOf(open[choices.shift()]));
    } else if (step.command) {
      const [name, ...words] = step.command.split(' ');
      said.push(`${name}(${words})`);
    } else said.push(step.text.replace(/^(\w+): /, '[$1] '));
  }
  return said;
}

const { yarn, ways } = JSON.parse(readFileSync(0, 'utf8'));
console.log(JSON.stringify(ways.map((choices) => play(yarn, choices))));
