import type { Plugin } from "vite";

/** Entry points by name. A page is served at `/NAME`, and a script at `/NAME.js`. */
export type Entries = Record<string, string>;

/** The page code of a module: its folder `web`, as the `pages.json` there describes it. */
export interface ModulePages {
  /** The name of the module's folder, such as `Voice`. */
  name: string;
  /** The absolute path of `modules/NAME/web`. The other paths are relative to it. */
  folder: string;
  entries: Entries;
  /** For each of these files `NAME.fbs`, generate.mjs writes `NAME_generated.ts` into the folder. */
  schemas: string[];
}

export const MODULES: ModulePages[];

/**
 * Resolves the imports of modules, which lie outside of this folder: `@web/` names it, and npm packages come from its
 * `node_modules`. modules/tsconfig.json tells the compiler the same.
 */
export function moduleImports(): Plugin;
