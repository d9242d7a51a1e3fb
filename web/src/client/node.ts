// `egregore/node`: the thin client for tests and tools. Each `connect` is another player.
import type { ConnectOptions } from '../../npm/node';
import { startError } from '../interop/away';
import { createKeys, exportKey, signWith } from '../interop/crypto';
import { EgregoreError } from '../interop/errors';
import { request, roomAt, sessionAddress, sessionTicketFor } from '../interop/session';
import type { Login } from './connection';
import { DrawnTable } from './drawn';
import { Leaderboard } from './leaderboard';
import { describe } from './login';
import type { Program } from './loop';
import { playerId } from './players';
import { Progress } from './progress';
import { writeRoomOptions } from './rooms';
import { SharedState } from './shared';
import { enterWorld, type World } from './world';

const TIMEOUT_MS = 30_000;
const FRAME_MS = 16;

export async function connect(server: string | URL, options: ConnectOptions = {}): Promise<World> {
  if (!/^https?:\/\//.test(String(server)))
    throw new EgregoreError('bad-arguments', `server is '${server}'; it must be an http or https address.`);
  const progress = new Progress(options.timeoutMs ?? TIMEOUT_MS, options.onStatus, options.signal);
  try {
    return await Promise.race([enter(String(server), options, progress), progress.timeout]);
  } catch (error) {
    throw startError(error);
  } finally {
    progress.finish();
  }
}

async function enter(server: string, options: ConnectOptions, progress: Progress): Promise<World> {
  const { name = 'Guest', room, instance, create, spectate = false, onStatus, keys = await createKeys() } = options;
  const [game, key] = await Promise.all([describe(server), exportKey(keys)]);
  const roomOptions = writeRoomOptions(game, { ...options.options });
  const wanted = { room, instance, create, private: options.private, spectate };
  const hasRoom = room || instance || create || wanted.private;
  const found = hasRoom ? await roomAt(wanted, server) : null;
  const region = found?.region ?? { name: game.region ?? '', url: server };
  let node = region.url;
  const login: Login = {
    address: (path) => sessionAddress(path, node),
    async ticket(path) {
      const found = await request<{ node?: string }>(path.replace('/ws', '/where'), {}, region.url);
      node = new URL(found.node ?? '.', sessionAddress('/', region.url)).href;
      return sessionTicketFor(key, (bytes) => signWith(keys, bytes), node);
    },
  };
  const self = await playerId(key);
  return enterWorld(
    { game, self, name, room: found?.room ?? null, region: region.name, isSpectator: spectate, roomOptions },
    {
      login,
      Leaderboard,
      SharedState,
      DrawnTable,
      run: (program) => run(program, options.frameMs ?? FRAME_MS),
      onStatus,
      progress,
      loadRuntime: () => Promise.reject(new EgregoreError('no-runtime', '.NET runs only in browsers.')),
    },
  );
}

function run(program: Program, frameMs: number): () => void {
  const timer = setInterval(() => (program.step(), program.draw()), frameMs);
  return () => clearInterval(timer);
}
