import egregore from 'egregore/vite';
import { defineConfig } from 'vite';

// three.js alone is larger than the size at which Vite warns.
export default defineConfig({ plugins: [egregore()], build: { chunkSizeWarningLimit: 900 } });
