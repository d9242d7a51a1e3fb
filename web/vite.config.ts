import { fileURLToPath } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { Features } from 'lightningcss';
import { build, type Plugin, type Rolldown } from 'vite';
import { defineConfig } from 'vitest/config';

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

/** Builds one script without imports. */
async function bundle(entry: string, define = {}, outDir?: string): Promise<string> {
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
      target: 'es2022',
      cssMinify: true,
      write: outDir !== undefined,
      outDir,
      lib: { entry: path(entry), formats: ['es'], fileName: '[name]' },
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
      saves: await emit('saves.js', 'src/client/saves.ts'),
      shared: await emit('shared.js', 'src/client/shared.ts'),
      maps: await emit('maps.js', 'src/maps/main.ts'),
    };
    this.emitFile({ type: 'asset', fileName: 'egregore.js', source: await bundle('src/client/main.ts', { BUNDLES }) });
    this.emitFile({ type: 'asset', fileName: 'egregore-client.js', source: await bundle('src/runtime/client.ts') });
    this.emitFile({ type: 'asset', fileName: 'modules/ui.js', source: await bundle('src/widgets/main.ts') });
    this.emitFile({ type: 'asset', fileName: 'modules/seats.js', source: await bundle('src/widgets/seats.ts') });
    await bundle('src/client/node.ts', {}, path('dist-node'));
  },
};

/** Entry points by name. A page is served at `/NAME`, and a script at `/NAME.js`. */
type Entries = Record<string, string>;

const ENGINE: Entries = {
  appeal: 'appeal.html',
  console: 'console.html',
};

/**
 * `vite build --mode NAME` builds src/modules/NAME, with the files in its folder `public`, to dist-modules/NAME. The
 * module's server assembly embeds the result (modules/ServerModule.props).
 */
const MODULES: Record<string, Entries> = {
  accounts: { account: 'account.html', 'modules/accounts': 'session.ts' },
  content: {
    studio: 'studio.html',
    content: 'content.ts',
    'studio-worker': 'worker.ts',
    'modules/content/panel': 'panel.ts',
  },
  helpers: { lend: 'lend.html', 'modules/helpers': 'play.ts', 'modules/helpers/panel': 'panel.ts' },
  hosts: {
    'modules/hosts': 'main.ts',
    'modules/hosts/anonymous': 'anonymous.ts',
    'modules/hosts/start': 'start.ts',
    'modules/hosts/installed': 'installed.ts',
  },
  npcs: { 'modules/dialogs': 'dialogs.ts', 'modules/npcs/panel': 'panel.ts' },
  payments: { market: 'market.html', 'modules/wallet': 'wallet.ts', 'modules/payments/panel': 'panel.ts' },
  photos: { 'modules/photos': 'main.ts' },
  physics: { 'modules/physics/panel': 'panel.ts' },
  voice: { 'modules/voice': 'main.ts' },
};

export default defineConfig(({ mode }) => {
  const [entries, root, outDir] =
    mode in MODULES ? [MODULES[mode]!, `src/modules/${mode}`, `dist-modules/${mode}`] : [ENGINE, '.', 'dist'];
  return {
    appType: 'mpa',
    root: path(root),
    // Relative addresses, so that a proxy can serve everything under a path prefix.
    base: './',
    plugins: [!(mode in MODULES) && client, compressed],
    build: {
      target: 'es2022',
      outDir: path(outDir),
      emptyOutDir: true,
      rolldownOptions: {
        input: Object.fromEntries(Object.entries(entries).map(([name, file]) => [name, path(`${root}/${file}`)])),
        // SWR marks its files for React's server components, which the console does not use.
        onLog: (level, log, write) => void (log.code === 'MODULE_LEVEL_DIRECTIVE' || write(level, log)),
        preserveEntrySignatures: 'exports-only',
        output: {
          entryFileNames: ({ name }) => (entries[name]?.endsWith('.ts') ? `${name}.js` : 'assets/[name]-[hash].js'),
        },
      },
      assetsInlineLimit: 0,
      chunkSizeWarningLimit: 800,
    },
    worker: { format: 'es' },
    test: { include: ['test/**/*.test.ts'], environment: 'node', testTimeout: 60_000, hookTimeout: 60_000 },
  };
});
