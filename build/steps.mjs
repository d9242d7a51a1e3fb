// The steps that build the engine and the arena in a clone. Each does nothing if its output is up to date.
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dotnet, inClone, isStale, npm, read, remove, say, touch } from './system.mjs';

export const RELEASE = ['-c', 'Release', '-nologo', '-v', 'quiet'];

const ARENA = 'samples/VoxelArena';
export const ARENA_DLL = inClone(ARENA, 'bin/Release/net11.0/VoxelArena.dll');
const TOOLS = 'tools/Egregore.Tools/bin/Release/net11.0/Egregore.Tools.dll';
export const TOOLS_DLL = inClone(TOOLS);
export const TOUR_DLL = inClone('samples/Tour/host/bin/Release/net11.0/Tour.Host.dll');
const CLIENT = 'web/dist/egregore.js';
const BROWSER_PROJECTS = ['Browser', 'Client.Core', 'Game', 'Generator', 'Protocol', 'World'];
const TAB_SOURCES = ['packages/Egregore/browser', ...BROWSER_PROJECTS.map((name) => `src/Egregore.${name}`)];

export function installNpm(...folders) {
  for (const folder of folders) {
    const [lock, stamp] = [inClone(folder, 'package-lock.json'), inClone(folder, 'node_modules/.installed')];
    if (read(stamp) === read(lock)) continue;
    say(`installing npm packages of ${folder}`);
    npm(folder, 'ci --no-audit --no-fund --loglevel=error');
    cpSync(lock, stamp);
  }
}

/** The pages of the engine and the modules. Build them before the modules' assemblies, which embed theirs. */
export function buildWeb() {
  installNpm('web');
  npm('web', 'run --silent generate');
  const ofModules = readdirSync(inClone('modules')).map((name) => `modules/${name}/web`);
  const folders = ['web', ...ofModules.filter((folder) => existsSync(inClone(folder)))];
  if (!isStale(inClone(CLIENT), folders)) return;
  say('building the pages');
  npm('web', 'run --silent build');
}

/** .NET for the browser, for any game, in artifacts/browser. */
export function buildTab() {
  const loader = inClone('artifacts/browser/wwwroot/_framework/dotnet.js');
  if (!isStale(loader, TAB_SOURCES)) return;
  say('building .NET for the browser');
  dotnet(['publish', 'src/Egregore.Browser', ...RELEASE]);
  touch(loader);
}

/** Builds everything that a command needs. A server needs pages, and hosts the arena unless another game is given. */
export function buildFor(...args) {
  const isServer = args[0] === 'serve' && !args.includes('--help');
  if (isServer) [buildWeb, buildTab].forEach((step) => step());
  if (isServer && !process.env.EGREGORE_GAME && !args.some((arg) => arg.endsWith('.dll'))) buildArena();
  else buildTools();
}

/** Builds the command-line tool and the arena's rules. */
export function buildTools() {
  const hasNewCode = isStale(TOOLS_DLL, ['src', 'modules', 'samples', 'tools'], /\.(cs|csproj|fbs)$/);
  if (!hasNewCode && existsSync(ARENA_DLL) && !isStale(TOOLS_DLL, [CLIENT, 'engines'])) return;
  dotnet(['build', 'tools/Egregore.Tools', ...RELEASE]);
  dotnet(['build', ARENA, ...RELEASE]);
  touch(TOOLS_DLL);
}

/** The tour's host. Build the tools first: they are rebuilt after any change to the engine or to a sample. */
export function buildTour() {
  if (!isStale(TOUR_DLL, [TOOLS])) return;
  say('building the tour');
  dotnet(['build', 'samples/Tour/host', ...RELEASE]);
  touch(TOUR_DLL);
}

/** Runs the command line in the current folder. Its default game is the arena. */
export function runTools(...args) {
  buildFor(...args);
  // Ctrl+C reaches the server too, which then needs time to store its worlds.
  process.on('SIGINT', () => {});
  dotnet([TOOLS_DLL, ...args], { cwd: '.', stdio: 'inherit', env: { EGREGORE_GAME: ARENA_DLL, ...process.env } });
}

/** The arena's page, with types from its rules. */
export function buildArena() {
  installNpm(`${ARENA}/page`);
  buildTools();
  const types = `${ARENA}/obj/egregore.d.ts`;
  const [current, next] = [inClone(types), inClone(`${types}.new`)];
  dotnet([TOOLS_DLL, 'types', ARENA_DLL, '--out', next]);
  if (read(current) !== read(next)) cpSync(next, current);
  if (!isStale(inClone(ARENA, 'wwwroot/index.html'), [`${ARENA}/page`, types])) return;
  say("building the arena's page");
  npm(`${ARENA}/page`, 'run --silent build');
}

/** .NET for the browser, trimmed to what the arena uses. Without it, the server sends the output of `buildTab`. */
export function buildArenaTab() {
  const [tab, obj] = [inClone(ARENA, 'wwwroot/_egregore'), inClone(ARENA, 'obj/tab/')];
  const [engine, stamp] = ['src/Egregore.Browser/bin/Release/net11.0/', `${tab}/game.sha256`];
  const hash = `${createHash('sha256').update(readFileSync(ARENA_DLL)).digest('hex')}  VoxelArena.dll\n`;
  if (read(stamp) === hash && !isStale(stamp, [`${engine}Egregore.Browser.dll`])) return;
  say('trimming .NET for the arena');
  remove(`${obj}publish`);
  const properties = [`-p:Game=${ARENA_DLL}`, `-p:Engine=${inClone(engine)}`, `-p:ObjFolder=${obj}`];
  dotnet(['publish', 'packages/Egregore/browser/Egregore.GameBrowser.csproj', ...RELEASE, ...properties]);
  remove(tab);
  cpSync(`${obj}publish/wwwroot/_framework`, tab, { recursive: true });
  writeFileSync(stamp, hash);
}
