// The documentation site, with a game on its first page.
import { cpSync } from 'node:fs';
import { publishFootball } from './packages.mjs';
import { buildTools, buildWeb, installNpm } from './steps.mjs';
import { dotnet, inClone, npm, remove, say } from './system.mjs';

/**
 * The documentation site, in artifacts/docs. It is always built anew, and a dead link fails it. With a version, its
 * game is compiled ahead of time. Without one, it is a rehearsal or a preview.
 */
export function buildSite(version) {
  installNpm('build/site');
  // The API reference is read from the assemblies.
  buildWeb();
  buildTools();
  for (const folder of ['artifacts/api', 'artifacts/docs']) remove(inClone(folder));
  dotnet(['tool', 'restore']);
  dotnet(['docfx', '--warningsAsErrors', '--logLevel', 'warning']);
  npm('build/site', 'run --silent finish');
  const game = publishFootball(version, { isCompiled: version !== undefined });
  cpSync(game, inClone('artifacts/docs/football'), { recursive: true });
  say('To read the site: dotnet docfx serve artifacts/docs');
}
