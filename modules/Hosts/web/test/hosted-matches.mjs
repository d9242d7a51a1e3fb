// For tests/Egregore.Integration.Tests/Hosts/MigrationTests.cs: plays the matches that standard input asks for.
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { json } from 'node:stream/consumers';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleImports } from '../../../../web/modules.mjs';

const vite = createRequire(new URL('../../../../web/', import.meta.url)).resolve('vite');
const { build } = await import(pathToFileURL(vite));
const { folder, seed, matches } = await json(process.stdin);
// Vite's module runner would also transform .NET's loader.
await build({
  configFile: false,
  logLevel: 'error',
  publicDir: false,
  plugins: [moduleImports()],
  ssr: { noExternal: true },
  build: { ssr: fileURLToPath(new URL('hosted-matches.ts', import.meta.url)), outDir: folder, emptyOutDir: false },
});
writeFileSync(`${folder}/package.json`, '{ "type": "module" }');
const { playMatches } = await import(pathToFileURL(`${folder}/hosted-matches.js`));
process.stdout.write(JSON.stringify(await playMatches(folder, seed, matches)), () => process.exit());
