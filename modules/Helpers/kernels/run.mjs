// Runs standard kernels in Node's V8, as a browser does: compiled once, one instance per task. Reads lines
// {"name", "input" (a file: shared block and input), "output" (a file, or absent), "fuel" (optional)} and
// writes for each {"code" (0, or the error code), "trap", "fuel" (used), "bytes"}.
//
//   node run.mjs
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const PLENTY = 1n << 60n;
const DEPTH = 256;
const modules = new Map();

function module(name) {
  let found = modules.get(name);
  if (!found)
    modules.set(
      name,
      (found = new WebAssembly.Module(readFileSync(new URL(`./${name}/${name}.wasm`, import.meta.url)))),
    );
  return found;
}

function run({ name, input, output, fuel }) {
  const bytes = readFileSync(input);
  const { exports } = new WebAssembly.Instance(module(name));
  const given = fuel === undefined ? PLENTY : BigInt(fuel);
  exports['egregore:fuel'].value = given;
  exports['egregore:depth'].value = DEPTH;
  let result;
  try {
    const at = exports.alloc(bytes.length);
    new Uint8Array(exports.memory.buffer, at, bytes.length).set(bytes);
    result = exports.run(at, bytes.length);
  } catch (trap) {
    return { code: 0, trap: String(trap), fuel: String(given), bytes: 0 };
  }
  const used = String(given - exports['egregore:fuel'].value);
  if (result < 0n) return { code: Number(-result), trap: null, fuel: used, bytes: 0 };
  const answer = new Uint8Array(exports.memory.buffer, Number(result >> 32n), Number(result & 0xffffffffn));
  if (output) writeFileSync(output, answer);
  return { code: 0, trap: null, fuel: used, bytes: answer.length };
}

for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(run(JSON.parse(line))));
