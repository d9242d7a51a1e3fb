import type { ByteView } from './bytes';
import { clockNow } from './clock';
import { cryptoRandom, cryptoSign, cryptoVerify, ownKey, playerKey } from './crypto';
import { messageOf } from './errors';
import { kernelLoad, kernelRun } from './kernel';
import { rtcClose, rtcConfigure, rtcDrain, rtcOffer, rtcSend, rtcSignal, rtcStats } from './rtc';
import { sessionAddress, sessionTicket } from './session';
import { socketClose, socketDrain, socketOpen, socketPrepare, socketSend } from './socket';
import { storeLoad, storeSave, storeTake } from './store';

/** What C# imports, under the module name `egregore`. */
export const edgeImports = {
  clockNow,
  cryptoPublicKey: playerKey,
  cryptoRandom,
  cryptoSign,
  cryptoVerify,
  kernelLoad,
  kernelRun,
  rtcClose,
  rtcConfigure,
  rtcDrain,
  rtcOffer,
  rtcSend,
  rtcSignal,
  rtcStats,
  // C# also says which WebSocket it is for.
  sessionTicket: sessionTicket as (socket: string) => Promise<string>,
  socketClose,
  socketDrain,
  socketOpen,
  socketPrepare,
  socketSend,
  storeLoad: (key: string) => storeLoad(ownKey(key)),
  storeSave: (key: string, bytes: ByteView) => storeSave(ownKey(key), bytes),
  storeTake: (key: string) => storeTake(ownKey(key)),
};

/** The loader that the .NET SDK writes; it names the other files, and their names carry hashes. */
const LOADER = '/_egregore/dotnet.js';

interface Loader {
  dotnet: DotnetBuilder;
}

interface Resources {
  assembly: { virtualPath: string }[];
  lazyAssembly?: { virtualPath: string }[];
}

interface DotnetBuilder {
  withOnConfigLoaded(change: (config: { resources: Resources }) => void): DotnetBuilder;
  withModuleConfig(config: { onAbort(reason: unknown): void }): DotnetBuilder;
  create(): Promise<DotnetRuntime>;
}

interface DotnetRuntime {
  setModuleImports(module: string, imports: object): void;
  getAssemblyExports(assembly: string): Promise<Record<string, unknown>>;
  INTERNAL: { loadLazyAssembly(name: string): Promise<boolean> };
}

export interface BootOptions {
  /** The tab's program, such as `Egregore.Tab`: its namespace, too. */
  program: string;
  /** Assemblies under `/_egregore/game/` that it loads when it runs. */
  files?: readonly string[];
  /** The same, loaded when the page asks for them. */
  later?: readonly string[];
  imports?: Partial<typeof edgeImports>;
}

export interface Booted<Exports> {
  /** What the program's class `Frame` exports. */
  frame: Exports;
  /** Loads an assembly that was left for later, once. */
  load(assembly: string): Promise<boolean>;
}

/** Starts .NET in the tab. Rejects with a sentence for the player. */
export async function bootFrame<Exports>({
  program,
  files = [],
  later = [],
  imports,
}: BootOptions): Promise<Booted<Exports>> {
  let exported: unknown;
  let runtime: DotnetRuntime;
  try {
    const { dotnet } = (await import(/* @vite-ignore */ sessionAddress(LOADER, ''))) as Loader;
    runtime = await create(dotnet.withOnConfigLoaded(({ resources }) => addGame(resources, files, later)));
    runtime.setModuleImports('egregore', { ...edgeImports, ...imports });
    exported = await runtime.getAssemblyExports(`${program}.dll`);
  } catch (error) {
    throw new Error(`The game's .NET part did not start (${messageOf(error)}).`);
  }
  const frame = [...program.split('.'), 'Frame'].reduce<unknown>(
    (inside, name) => (inside as Record<string, unknown> | undefined)?.[name],
    exported,
  );
  if (!frame) throw new Error("The game's .NET part has no Frame: it is of another version than this page.");
  return {
    frame: lowerInitials(frame as Record<string, unknown>) as Exports,
    load: (assembly) => runtime.INTERNAL.loadLazyAssembly(assembly),
  };
}

/** A runtime that was published with the game lists its assemblies already, and `files` is empty. */
function addGame(resources: Resources, files: readonly string[], later: readonly string[]): void {
  // Names are relative to the loader's. They carry no hash: the browser asks each time whether they have changed.
  const resource = (file: string) => ({ name: `game/${file}`, virtualPath: file, cache: 'no-cache' });
  const all = [...resources.assembly, ...(files.length > 0 ? [...files, ...later].map(resource) : [])];
  resources.lazyAssembly = all.filter(({ virtualPath }) => later.includes(virtualPath.replace(/\.wasm$/, '.dll')));
  resources.assembly = all.filter((assembly) => !resources.lazyAssembly!.includes(assembly));
}

/** If an assembly fails to download, the loader's promise stays pending: only an unhandled rejection tells. */
function create(builder: DotnetBuilder): Promise<DotnetRuntime> {
  const done = new AbortController();
  return new Promise<DotnetRuntime>((resolve, reject) => {
    const watch = ({ reason }: PromiseRejectionEvent) =>
      messageOf(reason).includes(sessionAddress('/_egregore/', '')) && reject(reason);
    addEventListener('unhandledrejection', watch, { signal: done.signal });
    builder.withModuleConfig({ onAbort: reject }).create().then(resolve, reject);
  }).finally(() => done.abort());
}

/** C# methods keep their capital initials through `getAssemblyExports`. */
function lowerInitials(methods: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(methods).map(([name, method]) => [name[0]!.toLowerCase() + name.slice(1), method]),
  );
}
