import { defineConfig } from 'vite';
import { developmentStream } from './stream.ts';

// Serves the pages with a fake stream, for development without a server: `npm run dev`.
export default defineConfig({
  appType: 'mpa',
  root: new URL('..', import.meta.url).pathname,
  plugins: [
    {
      name: 'development-stream',
      configureServer: ({ middlewares }) => {
        middlewares.use('/api/stream', developmentStream);
        middlewares.use('/api/panels', (_, response) => response.end('["helpers","physics"]'));
        middlewares.use((request, _, next) => {
          request.url = request.url!.replace(/^\/modules\/(\w+)\/panel\.js/, '/src/modules/$1/panel.ts');
          next();
        });
      },
    },
  ],
  worker: { format: 'es' },
});
