import { brotliCompressSync } from 'node:zlib';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';

/** The game's server provides the engine's client and the files that it requests. */
const SERVER = process.env['EGREGORE'] ?? 'http://127.0.0.1:5170';
const CLIENT = ['/egregore.js', '/content.js', '/modules/dialogs.js', '/modules/photos.js'];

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

/** The client comes from the game's server when the page runs. */
const client: Plugin = {
  name: 'client',
  enforce: 'pre',
  resolveId: (id) => (CLIENT.includes(id) ? { id, external: true } : null),
};

// `npm run dev` reloads the page on each change, and proxies all other requests to a running server.
export default defineConfig({
  base: './',
  plugins: [client, compressed],
  build: {
    // Relative to the folder assets, so that the page works under a path prefix.
    rolldownOptions: { output: { paths: Object.fromEntries(CLIENT.map((path) => [path, `..${path}`])) } },
    target: 'es2022',
    outDir: '../wwwroot',
    emptyOutDir: true,
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 800,
  },
  server: {
    proxy: Object.fromEntries(
      [...CLIENT, '/_egregore', '/assets', '/modules', '/kernels', '/api', '/where', '/work', '/ws', '/icon.svg'].map(
        (path) => [path, { target: SERVER, ws: true }],
      ),
    ),
  },
  worker: { format: 'es' },
  test: { include: ['test/**/*.test.ts'], environment: 'node', testTimeout: 60_000, hookTimeout: 60_000 },
});
