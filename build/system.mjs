// Files and processes for the build steps, on any operating system.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** Folders that hold no sources. */
const GENERATED = /^(bin|obj|node_modules|dist(-\w+)?)$/;

const BUILD_ENV = {
  ...process.env,
  DOTNET_CLI_TELEMETRY_OPTOUT: '1',
  DOTNET_NOLOGO: '1',
  ...Object.fromEntries(
    read(inClone('build/short-lived.env'))
      .match(/^\w+=\w+/gm)
      .map((line) => line.split('=')),
  ),
};

export function inClone(...parts) {
  return join(ROOT, ...parts);
}

export function say(text) {
  console.error(process.stderr.isTTY ? `\x1b[1m${text}\x1b[0m` : text);
}

export function fail(text) {
  console.error(`error: ${text}`);
  process.exit(1);
}

/** A file's text, or null if it does not exist. */
export function read(path) {
  return existsSync(path) ? readFileSync(path, 'utf8') : null;
}

export function remove(path) {
  rmSync(path, { recursive: true, force: true });
}

export function touch(path) {
  utimesSync(path, new Date(), new Date());
}

/** Whether a file is missing, or older than one of these files, or than a matching file in one of these folders. */
export function isStale(output, sources, pattern = /./) {
  if (!existsSync(output)) return true;
  const builtMs = statSync(output).mtimeMs;
  const isNewer = (path) => {
    const found = statSync(path, { throwIfNoEntry: false });
    if (!found?.isDirectory()) return found?.mtimeMs > builtMs && pattern.test(path);
    return readdirSync(path).some((name) => !GENERATED.test(name) && isNewer(join(path, name)));
  };
  return sources.some((source) => isNewer(inClone(source)));
}

/** Runs `dotnet` in the clone. Its output goes to standard error, which keeps standard output clean for `--json`. */
export function dotnet(args, { program = 'dotnet', ...options } = {}) {
  const result = spawnSync(program, args, { cwd: ROOT, env: BUILD_ENV, stdio: ['ignore', 2, 2], ...options });
  exitOnFailure(result, 'the .NET 11 SDK', 'https://dotnet.microsoft.com');
}

/** Runs `npm` in a folder of the clone. On Windows, it is a batch file, which only a shell can start. */
export function npm(folder, commandLine) {
  const result = spawnSync(`npm ${commandLine}`, { cwd: inClone(folder), shell: true, stdio: ['ignore', 2, 2] });
  exitOnFailure(result, 'npm', 'https://nodejs.org');
}

function exitOnFailure({ error, status }, program, site) {
  if (error) fail(`${program} cannot be started (${error.code}); install it from ${site} and run this again`);
  if (status !== 0) process.exit(status ?? 1);
}
