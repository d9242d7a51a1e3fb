import { kernelCall, kernelOpen, kernelsFetch } from '@web/src/interop/kernel';
import { runKernel } from '../../Helpers/web/abi';

/** Compiles the kernels of the game's simulation, and returns the imports of C#'s `Kernels` and `BrowserSandbox`. */
export async function loadKernels(paths: string[], read: (path: string) => Promise<BufferSource>) {
  await kernelsFetch(
    paths,
    (path) => path,
    async (path) => new Response(await read(path)),
  );
  return { kernelOpen, kernelCall, taskCompile, taskRun };
}

function taskCompile(metered: Uint8Array<ArrayBuffer>): WebAssembly.Module {
  return new WebAssembly.Module(metered);
}

function taskRun(module: WebAssembly.Module, input: Uint8Array, fuelMax: number, outputMax: number) {
  const run = runKernel(module, new Uint8Array(), input, BigInt(fuelMax), outputMax);
  return { ...run, fuel: Number(run.fuel) };
}
