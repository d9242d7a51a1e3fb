// Finds the modules' page code, and lets it import from this folder. modules.d.mts documents the exports.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url)).replaceAll('\\', '/');

const FOLDER = path('../modules/');

export const MODULES = readdirSync(FOLDER)
  .map((name) => ({ name, folder: `${FOLDER}${name}/web` }))
  .filter(({ folder }) => existsSync(`${folder}/pages.json`))
  .map((module) => ({ schemas: [], ...module, ...JSON.parse(readFileSync(`${module.folder}/pages.json`, 'utf8')) }));

export const moduleImports = () => ({
  name: 'module-imports',
  enforce: 'pre',
  config: () => ({ resolve: { alias: { '@web/': path('./') } }, server: { fs: { allow: [path('./'), FOLDER] } } }),
  resolveId(id, importer, options) {
    const isPackage = /^@?\w[^:]*$/.test(id) && !isBuiltin(id);
    return isPackage && importer?.startsWith(FOLDER) ? this.resolve(id, path('package.json'), options) : null;
  },
});
