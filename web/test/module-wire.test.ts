import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';

/** `EGREGORE_UPDATE_GOLDEN=1 npx vitest run test/module-wire.test.ts` writes the generated code. */
const UPDATE = process.env['EGREGORE_UPDATE_GOLDEN'] === '1';
const folder = mkdtempSync(join(tmpdir(), 'module-wire-'));
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ['Egregore.Content', 'content', 'content'],
  ['Egregore.Content', 'sharing', 'content'],
  ['Egregore.Photos.Server', 'photos', 'photos'],
])("has the generated code of today's %s/%s.fbs", (module, name, page) => {
  const schema = new URL(`../../modules/${module}/${name}.fbs`, import.meta.url).pathname;
  execFileSync('flatc', ['--ts', '--ts-flat-files', '-o', folder, schema]);
  const generated =
    '// @ts-nocheck: flatc writes enums, which erasableSyntaxOnly refuses.\n' +
    readFileSync(join(folder, `${name}_generated.ts`), 'utf8');
  const file = new URL(`../src/modules/${page}/${name}_generated.ts`, import.meta.url);
  if (UPDATE) writeFileSync(file, generated);
  expect(readFileSync(file, 'utf8') === generated, `EGREGORE_UPDATE_GOLDEN=1 npx vitest run writes ${name}`).toBe(true);
});
