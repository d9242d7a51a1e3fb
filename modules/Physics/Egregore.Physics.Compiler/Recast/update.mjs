// node update.mjs FOLDER: copies Recast from the npm package @recast-navigation/wasm (now 0.44.0) in that folder. Its
// exports have minified names, so names.txt maps the ones that Recast.cs uses.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';

const here = (name) => new URL(name, import.meta.url);
const from = `${process.argv[2]}/dist/recast-navigation.wasm`;
const [glue, source] = [`${from}.js`, here('../Recast.cs')].map((path) => readFileSync(path, 'utf8'));
const names = [...glue.matchAll(/(?:_emscripten_bind_)?(\w+)=wasmExports\["([\w$]+)"\]/g)].map((match) =>
  match.slice(1),
);
names.push(['start', /wasmExports\["(\w+)"\]\(\)/.exec(glue)[1]]);
const used = names.filter(([name]) => source.includes(`"${name}"`));
writeFileSync(here('names.txt'), used.map((pair) => `${pair.join(' ')}\n`).join(''));
copyFileSync(`${from}.wasm`, here('recast.wasm'));
