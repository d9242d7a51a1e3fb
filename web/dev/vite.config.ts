import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { moduleImports, MODULES } from '../modules.mjs';

const path = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

/** The sources of the modules' scripts, such as the console's panels, by the addresses at which a server has them. */
const SOURCES = new Map<string, string>(
  MODULES.flatMap(({ folder, entries }) =>
    Object.entries(entries).map(([name, file]) => [`/${name}.js`, posix.join('/@fs', folder, file)]),
  ),
);

// Serves the pages with hot reloading, and passes their requests on to the server of `./run`: `npm run dev`.
export default defineConfig({
  appType: 'mpa',
  root: path('..'),
  // Also for a test whose root is a module's folder.
  cacheDir: path('../node_modules/.vite'),
  // Tests answer these requests themselves.
  server: process.env['VITEST']
    ? {}
    : { proxy: { '^/(api|where|kernels|work|ws)(/|$)': { target: 'http://127.0.0.1:5170', ws: true } } },
  plugins: [
    moduleImports(),
    {
      name: 'module-sources',
      configureServer: ({ middlewares }) => {
        middlewares.use((request, response, next) => {
          const source = SOURCES.get(request.url!.split('?')[0]!);
          if (source) response.writeHead(302, { location: encodeURI(source) }).end();
          else next();
        });
      },
    },
  ],
  worker: { format: 'es' },
});
