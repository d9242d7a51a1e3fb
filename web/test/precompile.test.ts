import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { exportLargeFunctions, precompile } from '../src/interop/precompile';

const physics = new Uint8Array(
  readFileSync(new URL('../../modules/Helpers/kernels/physics/physics.wasm', import.meta.url)),
);
const exportsOf = (bytes: BufferSource) => WebAssembly.Module.exports(new WebAssembly.Module(bytes));

it("keeps a kernel's exports, and adds its large functions", () => {
  const [before, after] = [exportsOf(physics), exportsOf(exportLargeFunctions(physics))];
  expect(after.slice(0, before.length)).toEqual(before);
  expect(after.length).toBeGreaterThan(before.length + 50);
});

it('compiles without a worker, and rejects what is no kernel', async () => {
  const compile = (body: BodyInit) => precompile(Promise.resolve(new Response(body)));
  expect(await compile(physics)).toBeInstanceOf(WebAssembly.Module);
  await expect(compile('<!doctype html>\n<p>Not found')).rejects.toThrow();
  await expect(compile(physics.slice(0, 100_000))).rejects.toThrow();
});
