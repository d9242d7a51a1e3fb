// Runs modules in V8 on request, so that V8 and the sandbox can alternate on a shared machine. For each input line
// "FILE N", it calls that module's `run` with N and writes {"ms", "result"}. The result is the i64 as decimal text.
//
//   node wasm.mjs
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const kernels = new Map();

function kernel(file) {
  let run = kernels.get(file);
  if (!run) {
    run = new WebAssembly.Instance(new WebAssembly.Module(readFileSync(file))).exports.run;
    kernels.set(file, run);
  }
  return run;
}

for await (const line of createInterface({ input: process.stdin })) {
  const [file, n] = line.split(' ');
  const call = kernel(file);
  const started = process.hrtime.bigint();
  const result = call(Number(n));
  const ms = Number(process.hrtime.bigint() - started) / 1e6;
  console.log(JSON.stringify({ ms, result: String(result) }));
}
