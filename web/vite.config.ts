import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { Features } from 'lightningcss';
import { build, type Plugin, type Rolldown } from 'vite';
import { defineConfig } from 'vitest/config';
import { moduleImports, MODULES, type Entries } from './modules.mjs';

/** Writes a `.br` file beside each text file. It is a quarter smaller than a server's on-the-fly compression. */
const compressed: Plugin = {
  name: 'compressed',
  apply: 'build',
  generateBundle: {
    // Run after Vite's own plugins, which still modify the files.
    order: 'post',
    handler(_, bundle) {
      for (const file of Object.values(bundle)) {
        const source = file.type === 'chunk' ? file.code : file.source;
        if (/\.(js|css|html)$/.test(file.fileName))
          this.emitFile({ type: 'asset', fileName: `${file.fileName}.br`, source: brotliCompressSync(source) });
      }
    },
  },
};

const path = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

interface BundleOptions {
  define?: Record<string, unknown>;
  /** Also writes the script to this folder. */
  outDir?: string;
  /** Makes a classic script that declares this variable, in the syntax that Unity's Emscripten can parse. */
  variable?: string;
}

/** Builds one script without imports. */
async function bundle(entry: string, { define = {}, outDir, variable }: BundleOptions = {}): Promise<string> {
  const [{ output }] = (await build({
    configFile: false,
    publicDir: false,
    logLevel: 'warn',
    define,
    // Rolldown inlines the members of enums only if it compiles the TypeScript itself.
    oxc: false,
    // No style uses `light-dark()`, for which this would add variables.
    css: { lightningcss: { exclude: Features.LightDark } },
    build: {
      target: variable ? 'es2020' : 'es2022',
      cssMinify: true,
      write: outDir !== undefined,
      outDir,
      lib: { entry: path(entry), formats: [variable ? 'iife' : 'es'], name: variable, fileName: '[name]' },
      rolldownOptions: {
        treeshake: { moduleSideEffects: false },
        optimization: { inlineConst: { mode: 'all' } },
        output: { minify: true, comments: false, topLevelVar: false },
      },
    },
  })) as [Rolldown.RolldownOutput];
  return output[0].code;
}

/**
 * /egregore.js shares no chunk with the engine's pages, since each import would cost a round trip. The client for Node
 * goes to dist-node, from where ./pack takes it.
 */
const client: Plugin = {
  name: 'client',
  apply: 'build',
  async generateBundle() {
    const emit = async (name: string, entry: string) =>
      `./${this.getFileName(this.emitFile({ type: 'asset', name, source: await bundle(entry) }))}`;
    const BUNDLES = {
      runtime: await emit('runtime.js', 'src/runtime/main.ts'),
      replay: await emit('replay.js', 'src/runtime/replay.ts'),
      network: await emit('network.js', 'src/network/main.ts'),
      leaderboard: await emit('leaderboard.js', 'src/client/leaderboard.ts'),
      matches: await emit('matches.js', 'src/client/matches.ts'),
      regions: await emit('regions.js', 'src/client/regions.ts'),
      saves: await emit('saves.js', 'src/client/saves.ts'),
      shared: await emit('shared.js', 'src/client/shared.ts'),
      drawn: await emit('drawn.js', 'src/client/drawn.ts'),
      maps: await emit('maps.js', 'src/maps/main.ts'),
    };
    this.emitFile({
      type: 'asset',
      fileName: 'egregore.js',
      source: await bundle('src/client/main.ts', { define: { BUNDLES } }),
    });
    this.emitFile({ type: 'asset', fileName: 'egregore-client.js', source: await bundle('src/runtime/client.ts') });
    const webgl = await bundle('src/runtime/webgl.ts', { variable: 'EgregoreWebGL' });
    this.emitFile({ type: 'asset', fileName: 'Egregore.jspre', source: webgl });
    this.emitFile({ type: 'asset', fileName: 'modules/ui.js', source: await bundle('src/widgets/main.ts') });
    this.emitFile({ type: 'asset', fileName: 'modules/seats.js', source: await bundle('src/widgets/seats.ts') });
    await bundle('src/client/node.ts', { outDir: path('dist-node') });
  },
};

/** Builds the modules before the engine, since build/steps.mjs takes the time of /egregore.js as that of all pages. */
const modules: Plugin = {
  name: 'modules',
  apply: 'build',
  async buildStart() {
    for (const { name } of MODULES) await build({ configFile: path('vite.config.ts'), mode: name, logLevel: 'warn' });
  },
};

const ENGINE: Entries = {
  appeal: 'appeal.html',
  console: 'console.html',
};

/**
 * `vite build` builds everything. `vite build --mode NAME` builds only modules/NAME/web, with the files in its folder
 * `public`, to its folder `dist`. The module's server assembly embeds the result (modules/ServerModule.props).
 */
export default defineConfig(({ mode }) => {
  const module = MODULES.find(({ name }) => name === mode);
  const { entries, folder } = module ?? { entries: ENGINE, folder: path('.') };
  return {
    appType: 'mpa',
    root: folder,
    // Relative addresses, so that a proxy can serve everything under a path prefix.
    base: './',
    plugins: [moduleImports(), !module && [modules, client], compressed],
    build: {
      target: 'es2022',
      rolldownOptions: {
        input: Object.fromEntries(Object.entries(entries).map(([name, file]) => [name, join(folder, file)])),
        // SWR marks its files for React's server components, which the console does not use.
        onLog: (level, log, write) => void (log.code === 'MODULE_LEVEL_DIRECTIVE' || write(level, log)),
        // The plugins above run whole builds, which would be reported as slow.
        checks: { bundlerTimings: false },
        preserveEntrySignatures: 'exports-only',
        output: {
          entryFileNames: ({ name }) => (entries[name]?.endsWith('.ts') ? `${name}.js` : 'assets/[name]-[hash].js'),
        },
      },
      assetsInlineLimit: 0,
      chunkSizeWarningLimit: 800,
    },
    worker: { format: 'es', plugins: () => [moduleImports()] },
    test: {
      include: ['test/**/*.test.ts', '../modules/*/web/test/**/*.test.ts'],
      environment: 'node',
      testTimeout: 60_000,
      hookTimeout: 60_000,
    },
  };
});
