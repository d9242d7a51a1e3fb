import { readFileSync } from 'node:fs';
import { defineConfig } from 'vite';

// The photos module embeds this folder, and serves it at the server's root. The script shares no chunk with the engine.
export default defineConfig({
  publicDir: false,
  plugins: [
    {
      name: 'types',
      generateBundle() {
        this.emitFile({
          type: 'asset',
          fileName: 'modules/photos.d.ts',
          source: readFileSync('src/photos/photos.d.ts'),
        });
      },
    },
  ],
  build: {
    target: 'es2022',
    outDir: 'dist-modules/photos',
    rolldownOptions: {
      input: 'src/photos/main.ts',
      preserveEntrySignatures: 'exports-only',
      output: { entryFileNames: 'modules/photos.js' },
    },
  },
});
