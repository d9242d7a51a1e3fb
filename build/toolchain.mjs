// Checks the two programs that the README asks for.
import { spawnSync } from 'child_process';
import { existsSync } from 'fs';
import { delimiter, join } from 'path';

const NODE_MIN = 26;
const INSTALL_NODE = `install Node ${NODE_MIN} or later from https://nodejs.org`;
const INSTALL_SDK = 'install the .NET 11 SDK from https://dotnet.microsoft.com';

/** What is missing or has the wrong version, and what to do about it; an empty string if nothing is. */
export function toolchainProblem() {
  return nodeProblem() || sdkProblem();
}

function nodeProblem() {
  const version = process.versions.node;
  if (parseInt(version) < NODE_MIN) return `this is Node ${version}, but the build needs ${NODE_MIN}; ${INSTALL_NODE}`;
  const hasNpm = (folder) => ['npm', 'npm.cmd'].some((name) => existsSync(join(folder, name)));
  return (process.env.PATH || '').split(delimiter).some(hasNpm) ? '' : `npm is not on PATH; ${INSTALL_NODE}`;
}

function sdkProblem() {
  const { error, stdout } = spawnSync('dotnet', ['--list-sdks'], { encoding: 'utf8' });
  if (error) return `dotnet is not on PATH; ${INSTALL_SDK}`;
  const versions = stdout.match(/^\d\S+/gm) || [];
  // global.json accepts each release of 11.0, but no preview.
  if (versions.some((version) => /^11\.0\.\d+$/.test(version))) return '';
  return `dotnet has ${versions.length > 0 ? `only the SDK ${versions.join(', ')}` : 'no SDK'}; ${INSTALL_SDK}`;
}
