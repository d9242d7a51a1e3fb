// Reads Chromium's CPU profiles and traces for phone.mjs.

const RUNTIME = 'dotnet.native.wasm';

/** Gives the runtime's functions their names, from Emscripten's lines of `index:name`. */
export function nameFunctions({ nodes }, symbols) {
  const names = new Map(symbols.split('\n').map((line) => line.split(':')));
  const indexOf = (frame) => /^wasm-function\[(\d+)/.exec(frame.functionName)?.[1];
  const frames = nodes.map((node) => node.callFrame).filter(indexOf);
  // No other module has as many functions.
  const { url } = frames.reduce((last, frame) => (Number(indexOf(frame)) > Number(indexOf(last)) ? frame : last));
  for (const frame of frames.filter((one) => one.url === url))
    Object.assign(frame, { url: RUNTIME, functionName: names.get(indexOf(frame)) });
}

/**
 * The interpreter's share of the samples in .NET. A sample in Mono's own code, such as its allocator, counts for the
 * nearest C# method on the stack. One in JavaScript or in a kernel is not in .NET.
 */
export function interpretedShare({ nodes }) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const samples = { interpreted: 0, compiled: 0, outside: 0 };
  function count(node, caller) {
    const kind = kindOf(node.callFrame, caller);
    samples[kind] += node.hitCount ?? 0;
    for (const id of node.children ?? []) count(byId.get(id), kind);
  }
  count(nodes[0], 'outside');
  return samples.interpreted / (samples.interpreted + samples.compiled);
}

function kindOf(frame, caller) {
  // The interpreter compiles its hot loops to modules of their own.
  if (frame.url !== RUNTIME) return caller === 'interpreted' && frame.url.startsWith('wasm:') ? caller : 'outside';
  if (/^(mono_)?interp_/.test(frame.functionName)) return 'interpreted';
  // A compiled method's name begins with that of its assembly.
  const isMethod = /^(corlib_|aot_instances_|[A-Z])/.test(frame.functionName);
  return isMethod || caller === 'outside' ? 'compiled' : caller;
}

/** The CPU time of the page's longest task that ends after the mark "first frame". */
export function longestTaskMs(events) {
  const mark = events.find(({ name }) => name === 'first frame');
  const tasks = events.filter(({ name, pid, tid }) => name === 'RunTask' && pid === mark.pid && tid === mark.tid);
  return Math.max(...tasks.filter(({ ts, dur }) => ts + dur >= mark.ts).map(({ tdur }) => (tdur ?? 0) / 1000));
}
