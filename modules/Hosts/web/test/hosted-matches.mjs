// For tests/Egregore.Integration.Tests/Hosts/MigrationTests.cs: plays the matches that standard input asks for.
import { writeFileSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';

const { folder, seed, matches } = await json(process.stdin);
// Vite's module runner would also transform .NET's loader.
await build({
  configFile: false,
  logLevel: 'error',
  publicDir: false,
  ssr: { noExternal: true },
  build: { ssr: 'test/hosted-matches.ts', outDir: folder, emptyOutDir: false },
});
writeFileSync(`${folder}/package.json`, '{ "type": "module" }');
// Node 20 has no WebSocket, of which the client needs only this constant.
globalThis.WebSocket ??= { OPEN: 1 };
const { playMatches } = await import(pathToFileURL(`${folder}/hosted-matches.js`));
process.stdout.write(JSON.stringify(await playMatches(folder, seed, matches)), () => process.exit());
