import { messageOf } from '../interop/errors';
import { fromCdn } from './cdn';
import { dev } from './dev';
import type { TabExports } from './frame';
import { compileNative } from './native';
import type { Page } from './page';
import { afterFrame } from './rehearsal';

/** The tab's program for any game, and its namespace. */
const PROGRAM = 'Egregore.Browser';

/** In the progress, downloading and starting the runtime counts as this many assemblies. */
const RUNTIME_STEPS = 10;

/** With the loader's own 16, the game's requests would wait for a connection, and its messages in the router. */
const DOWNLOADS_MAX = 3;

/** `dotnet.js`, which the .NET SDK writes. It names the other files, and their names carry hashes. */
interface Loader {
  dotnet: DotnetBuilder;
}

interface Resources {
  assembly: { virtualPath: string }[];
  coreAssembly?: unknown[];
  lazyAssembly?: { virtualPath: string }[];
}

interface ModuleConfig {
  onAbort(reason: unknown): void;
  onConfigLoaded(config: { resources: Resources }): void;
  onDownloadResourceProgress(files: number): void;
  preRun: ((module: Emscripten) => void)[];
}

interface Emscripten {
  addRunDependency(name: string): void;
  removeRunDependency(name: string): void;
}

interface DotnetBuilder {
  withConfig(config: object): DotnetBuilder;
  withModuleConfig(config: Partial<ModuleConfig>): DotnetBuilder;
  withResourceLoader(load: (type: string, name: string, url: string) => Promise<Response> | undefined): DotnetBuilder;
  create(): Promise<DotnetRuntime>;
}

interface DotnetRuntime {
  setModuleImports(module: string, imports: object): void;
  getAssemblyExports(assembly: string): Promise<Record<string, unknown>>;
  INTERNAL: { loadLazyAssembly(name: string): Promise<boolean> };
}

export interface Booted {
  /** What the program's class `Frame` exports. */
  tab: TabExports;
  /** Loads an assembly that was left for later, once. */
  load(assembly: string): Promise<boolean>;
  /** The address of `/_egregore/`. */
  folder: string;
}

/** Starts .NET with the functions that C# imports. Rejects with a sentence for the player. */
export async function bootTab({ game, folder, loader, options }: Page, imports: object): Promise<Booted> {
  let exported: unknown;
  let runtime: DotnetRuntime;
  try {
    const { dotnet } = (await loader) as Loader;
    // The loader's own total grows with each download that it starts.
    let steps = Infinity;
    const builder = dotnet
      .withResourceLoader((type, _name, url) =>
        type === 'dotnetwasm' ? compileNative(url, fromCdn(game, url)) : fromCdn(game, url),
      )
      .withModuleConfig({
        onConfigLoaded: ({ resources }) => {
          forgetFailures(resources);
          addGame(resources, game.files, game.onDemand);
          steps = resources.assembly.length + (resources.coreAssembly?.length ?? 0) + RUNTIME_STEPS;
        },
      })
      .withConfig({ maxParallelDownloads: DOWNLOADS_MAX })
      .withModuleConfig({ preRun: [pauseForFrame] })
      .withModuleConfig({ onDownloadResourceProgress: (files) => runtime || options.onProgress?.(files / steps) });
    runtime = await create(builder, folder);
    await afterFrame();
    runtime.setModuleImports('egregore', imports);
    exported = await runtime.getAssemblyExports(`${PROGRAM}.dll`);
  } catch (error) {
    dev?.fail(messageOf(error));
    throw new Error(`The game's .NET part did not start (${messageOf(error)}).`);
  }
  const frame = [...PROGRAM.split('.'), 'Frame'].reduce<unknown>(
    (parent, name) => (parent as Record<string, unknown> | undefined)?.[name],
    exported,
  );
  if (!frame) throw new Error("The game's .NET part has no Frame: its version differs from this page's.");
  return {
    tab: lowerInitials(frame as Record<string, unknown>) as unknown as TabExports,
    folder,
    load: (assembly) => runtime.INTERNAL.loadLazyAssembly(assembly),
  };
}

/** Creating the module's instance and starting Mono each take a long task. */
function pauseForFrame(module: Emscripten): void {
  module.addRunDependency('frame');
  void afterFrame().then(() => module.removeRunDependency('frame'));
}

/** With the loader's `force-cache`, a proxy's error page would answer for a file even after a reload. */
function forgetFailures(resources: Resources): void {
  for (const file of Object.values(resources).flat() as { cache?: RequestCache }[])
    if (file.cache === 'force-cache') file.cache = 'default';
}

/** A runtime that was published with the game lists its assemblies already, and `files` is empty. */
function addGame(resources: Resources, files: readonly string[], lazyFiles: readonly string[]): void {
  // Names are relative to the loader. They have no hash, so the browser revalidates them on each load.
  const resource = (file: string) => ({ name: `game/${file}`, virtualPath: file, cache: 'no-cache' });
  const fileOf = (assembly: { virtualPath: string }) => assembly.virtualPath.replace(/\.wasm$/, '.dll');
  // The server's complete copy of a library of .NET replaces the trimmed one.
  const kept = resources.assembly.filter((assembly) => !files.includes(fileOf(assembly)));
  const all = [...kept, ...(files.length > 0 ? [...files, ...lazyFiles].map(resource) : [])];
  resources.lazyAssembly = all.filter((assembly) => lazyFiles.includes(fileOf(assembly)));
  resources.assembly = all.filter((assembly) => !resources.lazyAssembly!.includes(assembly));
}

/** If an assembly fails to download, the loader's promise stays pending: only an unhandled rejection tells. */
function create(builder: DotnetBuilder, folder: string): Promise<DotnetRuntime> {
  const done = new AbortController();
  return new Promise<DotnetRuntime>((resolve, reject) => {
    const watch = ({ reason }: PromiseRejectionEvent) => messageOf(reason).includes(folder) && reject(reason);
    addEventListener('unhandledrejection', watch, { signal: done.signal });
    builder.withModuleConfig({ onAbort: reject }).create().then(resolve, reject);
  }).finally(() => done.abort());
}

/** C# methods keep their capital initials through `getAssemblyExports`. */
function lowerInitials(methods: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(methods).map(([name, method]) => [
      name[0]!.toLowerCase() + name.slice(1),
      dev?.watch(method) ?? method,
    ]),
  );
}
