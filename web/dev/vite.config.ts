import { defineConfig } from 'vite';

// Serves the pages with hot reloading, and passes their requests on to the server of `./run`: `npm run dev`.
export default defineConfig({
  appType: 'mpa',
  root: new URL('..', import.meta.url).pathname,
  // Tests answer these requests themselves.
  server: process.env['VITEST']
    ? {}
    : { proxy: { '^/(api|where|kernels|work|ws)(/|$)': { target: 'http://127.0.0.1:5170', ws: true } } },
  plugins: [
    {
      name: 'panels',
      configureServer: ({ middlewares }) => {
        middlewares.use((request, _, next) => {
          request.url = request.url!.replace(/^\/modules\/(\w+)\/panel\.js/, '/src/modules/$1/panel.ts');
          next();
        });
      },
    },
  ],
  worker: { format: 'es' },
});
