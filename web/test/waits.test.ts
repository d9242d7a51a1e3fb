import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MODULES } from '../modules.mjs';

const sourcesIn = (folder: string) =>
  readdirSync(`../${folder}`, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.ts') && !/^(dist|test)\//.test(file))
    .map((file) => `${folder}/${file}`);

it('sends every request and loads every script through interop/http.ts, which has the deadlines', () => {
  const bare = ['web/src', ...MODULES.map(({ name }) => `modules/${name}/web`)]
    .flatMap(sourcesIn)
    .filter((file) => /\bfetch\(|@vite-ignore/.test(readFileSync(`../${file}`, 'utf8')));
  // While .NET loads, client/runtime.ts watches the server. The service worker passes on the page's requests.
  // The hosting worker loads .NET too, and modules/Hosts/web/server.ts ends it at a deadline.
  expect(bare.sort()).toEqual([
    'modules/Content/web/worker.ts',
    'modules/Hosts/web/program.ts',
    'web/src/client/bundles.ts',
    'web/src/client/runtime.ts',
    'web/src/interop/http.ts',
  ]);
});
