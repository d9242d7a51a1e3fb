// Builds everything that a release consists of, and uploads its packages.
import { cpSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { buildPackages, FEED, parseVersion } from './packages.mjs';
import { findRepository } from './repository.mjs';
import { buildSite } from './site.mjs';
import { dotnet, fail, inClone, npm, read, remove, say } from './system.mjs';

const PACKAGES = 'artifacts/release/packages';
const NOTES = 'artifacts/release/notes.md';

export function release(...args) {
  const version = parseVersion(args, 'release [VERSION]');
  const { url, commit } = findRepository();
  const notes =
    notesOf(read(inClone('CHANGELOG.md')), version, url ? `${url}/blob/${commit}` : 'site') ??
    fail(`CHANGELOG.md has no notes for ${version}: add them under the heading "## ${version}"`);
  remove(inClone('artifacts/release'));
  const isRelease = args.length > 0;
  buildPackages(version, { hasTool: true, isRelease });
  cpSync(FEED, inClone(PACKAGES), { recursive: true });
  buildSite(isRelease ? version : undefined);
  cpSync(inClone('artifacts/docs'), inClone('artifacts/release/site'), { recursive: true });
  // The notes come last, and so mark a complete release.
  writeFileSync(inClone(NOTES), notes);
  say(`artifacts/release has ${version}. To publish its packages: node build/make.mjs upload`);
}

/**
 * A version's section of the changelog, or undefined. A prerelease without one takes that of its final version.
 * Relative links get `base` as a prefix, and wrapped lines are joined, because a release's page shows each line break.
 */
export function notesOf(changelog, version, base) {
  const sections = changelog.split(/^## /m);
  const find = (heading) => sections.find((section) => section.startsWith(`${heading}\n`));
  return (find(version) ?? find(version.split('-')[0]))
    ?.replace(/.*/, `# Egregore ${version}`)
    .replace(/\]\((?!\w+:|#)/g, `](${base}/`)
    .replace(/(?<=^[^#\n].*)\n *(?![-#|\s])(?=.)/gm, ' ');
}

/** Uploads the packages that `release` has built. npm reads its registry and its token from its own configuration. */
export function upload() {
  const { NUGET_SOURCE, NUGET_API_KEY } = process.env;
  if (!NUGET_SOURCE || !NUGET_API_KEY) fail('set NUGET_SOURCE and NUGET_API_KEY to the feed and its key');
  if (!existsSync(inClone(NOTES)))
    fail('artifacts/release has no complete release: run node build/make.mjs release first');
  const feed = ['--source', NUGET_SOURCE, '--api-key', NUGET_API_KEY];
  dotnet(['nuget', 'push', '*.nupkg', ...feed, '--skip-duplicate'], { cwd: inClone(PACKAGES) });
  const tarball = readdirSync(inClone(PACKAGES)).find((name) => name.endsWith('.tgz'));
  const isPrerelease = /\d+\.\d+\.\d+-/.test(tarball);
  npm(PACKAGES, `publish ./${tarball} --tag ${isPrerelease ? 'next' : 'latest'} --loglevel=error`);
}
