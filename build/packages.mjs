// Makes the packages from a clone, and new games that use them.
import { cpSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { findRepository } from './repository.mjs';
import { buildTab, buildWeb, RELEASE } from './steps.mjs';
import { dotnet, fail, inClone, isStale, npm, read, remove, say } from './system.mjs';
import { writeTemplateNaming } from './templates.mjs';

export const FEED = inClone('artifacts/packages');
const VERSION = '0.1.0';
/** These put the commit into each assembly, which rebuilds all of them. So only a pack with a version uses them. */
const SOURCE_LINK = ['-p:EnableSourceControlManagerQueries=true', '-p:ContinuousIntegrationBuild=true'];
const TEMPLATES = new Map([
  ['', 'egregore'],
  ['--template coinrush', 'egregore'],
  ['--template amoeba', 'egregore-amoeba'],
  ['--template skirmish', 'egregore-skirmish'],
  ['--template football', 'egregore-football'],
  ['--template scramble', 'egregore-scramble'],
  ['--template doodle', 'egregore-doodle'],
  ['--template eights', 'egregore-eights'],
]);

/** `--no-tool` leaves out Egregore.Cli, which takes longest because it has Wasmtime for six platforms. */
export function pack(...args) {
  const versions = args.filter((arg) => arg !== '--no-tool');
  const version = parseVersion(versions, 'pack [--no-tool] [VERSION]');
  buildPackages(version, { hasTool: !args.includes('--no-tool'), isRelease: args.includes(version) });
  for (const name of readdirSync(FEED)) if (/\.(nupkg|tgz)$/.test(name)) console.log(`artifacts/packages/${name}`);
}

/** The only argument, or else the clone's own version. */
export function parseVersion([version = VERSION, ...others], usage) {
  if (others.length > 0 || !/^\d+\.\d+\.\d+(-[\w.-]+)?$/.test(version))
    fail(`usage: ${usage}, with a version such as 1.2.0 or 1.2.0-beta.1`);
  return version;
}

/** Creates a game in the current folder. */
export function newGame(name = '', ...options) {
  if (!/^[A-Z][A-Za-z0-9]*$/.test(name)) fail('use a PascalCase name, as for a C# class: egregore new MyGame');
  if (/^(con|prn|aux|nul|(com|lpt)\d)$/i.test(name)) fail(`Windows reserves the name ${name}: choose another one`);
  const template =
    TEMPLATES.get(options.join(' ')) ??
    fail(
      'the only option is --template, with coinrush (default), amoeba, doodle, eights, football, scramble or skirmish',
    );
  const folder = resolve(name);
  if (existsSync(folder)) fail(`${name} exists already`);
  buildPackages(VERSION, { hasTool: false });
  // Use a separate template list, because the user's own may contain templates from another clone.
  const hive = inClone('artifacts/templates');
  const dotnetNew = (...args) => dotnet(['new', ...args, '--debug:custom-hive', hive], { stdio: [0, 'ignore', 2] });
  remove(hive);
  dotnetNew('install', join(FEED, `Egregore.Templates.${VERSION}.nupkg`));
  dotnetNew(template, '-n', name, '-o', folder);
  usePackages(folder);
  say(`${name} is a game for two or more players. Play it: cd ${name}, then dotnet run -- dev`);
}

/** Publishes Football from the packages, as a maker would. Returns its folder that needs no server. */
export function publishFootball(version = VERSION, { isCompiled }) {
  const [sample, folder] = [inClone('samples/Football'), inClone('artifacts/football')];
  if (isStale(join(FEED, `Egregore.Hosts.${version}.nupkg`), ['src', 'modules', 'packages', 'web']))
    buildPackages(version, { hasTool: true });
  say('publishing Football');
  remove(folder);
  for (const name of readdirSync(sample).filter((name) => !/^(bin|obj|data|tests)$/.test(name)))
    cpSync(join(sample, name), join(folder, name), { recursive: true });
  const project = join(folder, 'Football.csproj');
  writeFileSync(project, read(project).replaceAll(VERSION, version));
  usePackages(folder);
  const settings = ['-p:EgregoreServer=none', `-p:EgregoreAot=${isCompiled}`, ...RELEASE];
  // On other systems, the machine's own SDK needs the workload.
  const program = isCompiled && process.platform === 'linux' ? inClone('build/wasm-sdk') : 'dotnet';
  dotnet(['publish', '-o', 'published', ...settings], { cwd: folder, program });
  return join(folder, 'published/static');
}

function usePackages(folder) {
  writeFileSync(join(folder, 'nuget.config'), nugetConfig());
  // Stop the engine's own build settings from applying to the game.
  if (folder.startsWith(inClone())) {
    for (const file of ['Directory.Build.props', 'Directory.Build.targets', 'Directory.Packages.props'])
      writeFileSync(join(folder, file), '<Project />\n');
    writeFileSync(join(folder, '.editorconfig'), 'root = true\n');
  }
}

export function buildPackages(version, { hasTool, isRelease = false }) {
  buildWeb();
  buildTab();
  remove(FEED);
  removeFromCache(version);
  // The npm package gets the same version, on its own and inside the NuGet package.
  remove(inClone('artifacts/npm'));
  cpSync(inClone('web/npm'), inClone('artifacts/npm'), { recursive: true });
  cpSync(inClone('web/dist-node/node.js'), inClone('artifacts/npm/node.js'));
  npm('artifacts/npm', `pkg set version=${version}`);
  writeTemplateNaming();
  const { url, commit } = findRepository();
  const build = ['build', 'packages/pack.proj', ...RELEASE, ...(isRelease && url ? SOURCE_LINK : [])];
  const origin = [`-p:OriginUrl=${url}`, `-p:OriginCommit=${commit}`];
  dotnet([...build, '-t:BuildAll', '-p:ForNet8=true']);
  dotnet([...build, '-t:PackAll', `-p:PackageVersion=${version}`, `-p:NoTool=${!hasTool}`, ...origin]);
  cpSync(inClone('LICENSE'), inClone('artifacts/npm/LICENSE'));
  if (url) npm('artifacts/npm', `pkg set homepage=${url} repository.type=git repository.url=git+${url}.git`);
  npm('artifacts/npm', 'pack --silent --pack-destination ../packages');
}

/** NuGet never restores a version that it has cached. */
function removeFromCache(version) {
  const cache = process.env.NUGET_PACKAGES || join(homedir(), '.nuget/packages');
  for (const name of existsSync(cache) ? readdirSync(cache) : [])
    if (/^egregore(\.|$)/.test(name)) remove(join(cache, name, version.toLowerCase()));
}

function nugetConfig() {
  return `<configuration>
  <packageSources>
    <add key="egregore" value="${FEED.replace(/[&<"]/g, (sign) => `&#${sign.charCodeAt(0)};`)}" />
  </packageSources>
</configuration>
`;
}
