import react from '@vitejs/plugin-react';
import egregore from 'egregore/vite';
import { defineConfig } from 'vite';

export default defineConfig({ plugins: [react(), egregore()] });
