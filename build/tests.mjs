// Runs xunit, and sums up the results of ./test and ./soak.
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { dotnet, fail, inClone, read } from './system.mjs';

const FILTERS = { gate: 'Suite!=Full&Suite!=Soak', full: 'Suite!=Soak' };
const SLOWEST_CLASSES = 15;
const ENTITIES = { quot: '"', lt: '<', gt: '>', amp: '&' };

/** Runs a suite, or a filter's tests, of a project or of a built assembly. It prints each failure as it happens. */
export function runXunit(suite, path, ...settings) {
  if (!path) fail('usage: xunit (gate | full | FILTER) (PROJECT | ASSEMBLY) [SETTING...]');
  const tests = [path, ...(path.endsWith('.dll') ? [] : ['-c', 'Release']), '--filter', FILTERS[suite] ?? suite];
  const loggers = ['--logger', `trx;LogFilePrefix=${basename(path, '.dll')}`, '--logger', 'console;verbosity=minimal'];
  const results = ['--results-directory', inClone('artifacts/test-results')];
  dotnet(['test', ...tests, ...loggers, ...results, '--', 'RunConfiguration.TreatNoTestsAsError=true', ...settings], {
    env: process.env,
  });
}

/** Prints the slowest classes, the failures and the counts of a folder of results, and sets the exit code. */
export function report(folder) {
  const texts = (ending) =>
    readdirSync(folder)
      .filter((name) => name.endsWith(ending))
      .map((name) => read(join(folder, name)));
  const tests = [...texts('.trx').flatMap(readXunit), ...texts('.json').flatMap(readVitest)];
  const steps = read(join(folder, 'failed-steps'))?.trim().split('\n') ?? [];
  const passed = tests.filter((test) => test.isPassed).length;
  const skipped = tests.filter((test) => test.isSkipped).length;
  const failures = tests.filter((test) => !test.isPassed && !test.isSkipped).map((test) => test.name);
  // A build that failed or a runner that crashed is a failure, whatever the result files say.
  const failed = Math.max(failures.length, steps.length);

  printList('slowest classes', slowestClasses(tests));
  printList('failed tests', failures);
  printList('failed steps', steps);
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
}

function readXunit(trx) {
  return (trx.match(/<UnitTestResult [^>]*/g) ?? []).map((element) => {
    const attribute = (name) => element.match(` ${name}="([^"]*)"`)?.[1] ?? '';
    const name = attribute('testName').replace(/&(quot|lt|gt|amp);/g, (_, entity) => ENTITIES[entity]);
    const time = attribute('duration').split(':');
    return {
      name,
      group: name.match(/^[\w.+]*(?=\.)/)?.[0] ?? name,
      seconds: time.reduce((sum, part) => 60 * sum + Number(part), 0),
      isPassed: attribute('outcome') === 'Passed',
      isSkipped: attribute('outcome') === 'NotExecuted',
    };
  });
}

function readVitest(json) {
  return JSON.parse(json).testResults.flatMap((file) =>
    file.assertionResults.map((test) => ({
      name: `${basename(file.name)}: ${test.fullName}`,
      group: basename(file.name),
      seconds: (test.duration ?? 0) / 1_000,
      isPassed: test.status === 'passed',
      isSkipped: test.status !== 'passed' && test.status !== 'failed',
    })),
  );
}

/** By the real time of their tests, which includes the time that they waited for a core. */
function slowestClasses(tests) {
  const sums = new Map();
  for (const { group, seconds } of tests) sums.set(group, (sums.get(group) ?? 0) + seconds);
  return [...sums]
    .sort(([, one], [, other]) => other - one)
    .slice(0, SLOWEST_CLASSES)
    .map(([group, seconds]) => `${seconds.toFixed(0).padStart(4)} s  ${group}`);
}

function printList(title, lines) {
  if (lines.length > 0) console.log([`${title}:`, ...lines].join('\n  '));
}
