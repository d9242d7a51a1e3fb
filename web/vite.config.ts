import { brotliCompressSync } from 'node:zlib';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';

/** Writes each text file's `.br` form beside it, a quarter smaller than what a server makes on the way. */
const compressed: Plugin = {
  name: 'compressed',
  apply: 'build',
  generateBundle: {
    // Behind vite's own plugins, which still change the files.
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

/** What the pages of games import, and the workshop's service worker, under names that stay. */
const PUBLIC = ['egregore', 'content', 'studio-worker'];

// The engine's own pages, and what the pages of games import.
export default defineConfig({
  appType: 'mpa',
  // Relative addresses, so that a proxy can serve everything under a path prefix.
  base: './',
  plugins: [compressed],
  build: {
    target: 'es2022',
    rolldownOptions: {
      input: {
        appeal: 'appeal.html',
        dashboard: 'dashboard.html',
        inspect: 'inspect.html',
        lend: 'lend.html',
        studio: 'studio.html',
        egregore: 'src/client/main.ts',
        content: 'src/studio/content.ts',
        'studio-worker': 'src/studio/worker.ts',
      },
      preserveEntrySignatures: 'exports-only',
      output: { entryFileNames: ({ name }) => (PUBLIC.includes(name) ? `${name}.js` : 'assets/[name]-[hash].js') },
    },
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 800,
  },
  worker: { format: 'es' },
  test: { include: ['test/**/*.test.ts'], environment: 'node' },
});
