// Plays dialogs with bondage.js, another implementation of Yarn 2. Takes a JSON array of files on standard input, and
// prints how many of them it played to an end after each of their options.
import bondage from '@mnbroatch/bondage';
import { readFileSync } from 'node:fs';

const CHOICES_MAX = 24;

// Plays once. From each group of options it picks the one in `choices`, or the last one once `choices` runs out.
function play(yarn, choices) {
  const runner = new bondage.Runner();
  runner.load(yarn.trim());
  const dialog = runner.run('Start');
  const asked = [];
  for (let step = dialog.next(); !step.done; step = dialog.next()) {
    if (!step.value.options) continue;
    const open = step.value.options.flatMap((option, index) => (option.isAvailable === false ? [] : [index]));
    if (open.length === 0) throw new Error('nothing to choose');
    if (asked.length === CHOICES_MAX) throw new Error('no end');
    const choice = choices[asked.length] ?? open.length - 1;
    step.value.select(open[choice]);
    asked.push({ choice, count: open.length, offer: `${open.map((index) => step.value.options[index].text)}` });
  }
  return asked;
}

// Dialogs return to their hub, so each distinct set of options is explored once.
function playAll(yarn, choices = [], seen = new Set()) {
  const asked = play(yarn, choices);
  for (let at = choices.length; at < asked.length; at++) {
    if (seen.has(asked[at].offer)) continue;
    seen.add(asked[at].offer);
    const before = asked.slice(0, at).map((one) => one.choice);
    for (let other = 0; other < asked[at].count - 1; other++) playAll(yarn, [...before, other], seen);
  }
}

const files = JSON.parse(readFileSync(0, 'utf8'));
files.forEach((yarn) => playAll(yarn));
console.log(files.length);
