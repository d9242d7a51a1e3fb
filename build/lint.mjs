// Lints all JavaScript and TypeScript, and type-checks the source files that no TypeScript project has.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { fail, inClone, read } from './system.mjs';

const EXEMPTIONS = 'build/lint/exempt.txt';

/** The builds of the pages check these strictly. */
const IN_A_PROJECT = /^(web\/((src|test|dev)\/.*|[^/]+)|modules\/\w+\/web\/.*|samples\/\w+\/page\/.*)\.tsx?$/;
const TEST = /(^|\/)tests?\//;

/** A template's kernel, which only the compiler of AssemblyScript reads. */
const ASSEMBLY_SCRIPT = /^packages\/.*\/kernel\/.*\.ts$/;

/** An import of a package that the gate does not install, or of a script that a build or a game's server provides. */
const NOT_IN_CLONE = /TS2307: Cannot find module '([^.]|\.\/(egregore\.js|modules\/)|.*\/dist-node\/)/;

/** Fails on each problem that is not exempt, and on an exemption that a new file could inherit. */
export function lint() {
  const problems = [...findLintProblems(), ...findTypeErrors()];
  const exempt = new Set(read(inClone(EXEMPTIONS)).match(/^[^#\n].*/gm));
  const stale = [...exempt].filter((line) => !existsSync(inClone(line.split(' ')[0])));
  const lines = [
    ...problems.filter(({ exemption }) => !exempt.has(exemption)).map(({ text }) => text),
    ...stale.map((line) => `${EXEMPTIONS}: delete "${line}", whose file is gone`),
  ];
  if (lines.length > 0) fail(`the lint has failed:\n${lines.join('\n')}`);
}

function findLintProblems() {
  return JSON.parse(oxlint('--format=json')).diagnostics.map(({ filename, code, message, labels }) => ({
    exemption: `${filename} ${code}`,
    text: `${filename}:${labels[0]?.span.line}: ${code}: ${message}`,
  }));
}

function findTypeErrors() {
  const files = oxlint('--debug=files')
    .split('\n')
    .filter((path) => path && ![IN_A_PROJECT, TEST, ASSEMBLY_SCRIPT].some((others) => others.test(path)));
  const project = inClone('artifacts/lint/tsconfig.json');
  mkdirSync(inClone('artifacts/lint'), { recursive: true });
  writeFileSync(
    project,
    JSON.stringify({ extends: inClone('build/lint/tsconfig.json'), files: files.map((path) => inClone(path)) }),
  );
  const output = run('tsc', '--project', project, '--pretty', 'false');
  // An error has the form FILE(LINE,COLUMN): TEXT. Files that these only import may be built ones.
  return (output.match(/^\S.*/gm) ?? [])
    .filter((text) => !NOT_IN_CLONE.test(text))
    .map((text) => ({ text, file: /^(.+?)\(\d+,\d+\): /.exec(text)?.[1] }))
    .filter(({ file }) => !file || files.includes(file))
    .map(({ text, file }) => ({ exemption: `${file} types`, text }));
}

function oxlint(option) {
  return run('oxlint', '--config', 'web/.oxlintrc.json', '--ignore-path', '.prettierignore', option, '.');
}

/** Returns a tool's report. Its exit code does not tell problems from a crash, but an empty report does. */
function run(tool, ...args) {
  const options = { cwd: inClone(), maxBuffer: Infinity };
  const { stdout, stderr, status, error } = spawnSync(inClone('web/node_modules/.bin', tool), args, options);
  if (status !== 0 && !stdout?.length) fail(`${tool} has failed: ${error ?? stderr}`);
  return stdout.toString();
}
