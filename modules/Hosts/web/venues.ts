// The two places in which a page can have a room without a server.
import type { GameDescription } from '@web/src/client/description';
import type { JoinOptions } from '@web/src/client/main';
import { sleep } from '@web/src/interop/clock';
import { tabValue } from '@web/src/interop/store';
import { openDisk, openFolder, type Disk } from './disk';
import { openFriends } from './friends';
import { holdStoredRelease, isOnlyRelease, keepOffline } from './offline';
import { page } from './page';
import { DEVICE, readSave, savesFolder } from './saves';
import { loadServer, startServer, type WorkerServer } from './server';
import type { Commit, Pipe, PipeListener, Server, ServerSetup, VenueListener } from './types';

/** In `sessionStorage`: from what this tab has started its new room. */
const STARTED_FROM = 'egregore.started-from';
/** After its player has left, the device's server runs this long, to store that. */
const LINGER_MS = 500;
const OTHER_RELEASE = 'The game has been updated, and this page is not the version that is stored on this device.';

/** Where a room runs. */
export interface Venue {
  /** Null for the main world. */
  readonly room: string | null;
  /** The latest server on this device. */
  readonly server: WorkerServer | undefined;
  connect(listener: PipeListener): Pipe | null;
  /** Why the host is out of reach, as a sentence. */
  explain?(): string;
  iceServers?(): RTCIceServer[];
  vote?(isWanted: boolean): void;
  continueAlone?(): void;
  close(): Promise<void>;
}

/** Resumes one of the device's rooms, or starts a new one in place of the last new one. */
export async function onDevice(options: JoinOptions, listener: VenueListener): Promise<Venue> {
  const source = sourceOf(options);
  const room = roomNamed(source ? 'new' : options.room?.toLowerCase() || 'device');
  const [visit] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const isNew = !!source && (visit?.type === 'navigate' || tabValue(STARTED_FROM) !== source);
  const save = isNew && options.load !== undefined ? await readSave(options.load) : undefined;
  await loadServer();
  if (!(await mayWrite(page.game))) {
    await holdStoredRelease(page.address('/'));
    throw page.error('load-failed', `${OTHER_RELEASE} Your progress is unchanged. Reload the page to play.`);
  }
  const disk = await openDisk(DEVICE, listener.onStorageProblem);
  const server: WorkerServer = startServer({
    room: room ?? '',
    owner: page.self,
    files: disk.files,
    isNew,
    save,
    onCommit: (commit) => void disk.write(commit).then(() => server.stored(commit.number)),
    onFailed: listener.onFailed,
  });
  await server.started;
  tabValue(STARTED_FROM, source);
  if (!page.game.isDevelopment) void keepOffline(page.address('/'));
  listener.onChange({ phase: 'live', host: page.self, successor: null, votes: [], votesNeeded: 1 });
  return {
    room,
    server,
    connect: (pipe) => server.connect(page.self, pipe),
    async close() {
      tabValue(STARTED_FROM, '');
      await sleep(LINGER_MS);
      server.stop();
      await disk.close();
    },
  };
}

/** Creates the room with that secret, or looks for it. */
export async function amongFriends(
  secret: string,
  isNew: boolean,
  { load }: JoinOptions,
  listener: VenueListener,
): Promise<Venue> {
  const room = roomNamed('friends');
  let save = isNew && load !== undefined ? await readSave(load) : undefined;
  let server: WorkerServer | undefined;
  let slots: Promise<Disk | void> | undefined;
  const { game } = page;
  const ownFolder = savesFolder(page.self);
  if (isNew) await loadServer();

  async function openSlots(): Promise<Disk | void> {
    if (await mayWrite(game)) return openFolder(DEVICE, savesFolder(), listener.onStorageProblem);
    listener.onStorageProblem(`${OTHER_RELEASE} Saves are lost until you reload the page.`);
  }

  /** The player's saves go to the device as well, and their calls are answered only when they are there. */
  function startSaving(setup: Omit<ServerSetup, 'room' | 'owner'>): Server {
    let saved: Promise<unknown> = Promise.resolve();
    const onCommit = (commit: Commit) => {
      const writes: Commit['writes'] = commit.writes
        .filter(([key]) => key.startsWith(ownFolder))
        .map(([key, bytes]) => [key.replace(ownFolder, savesFolder()), bytes]);
      if (writes.length > 0) {
        slots ??= openSlots();
        saved = slots.then((disk) => disk?.write({ ...commit, writes }));
      }
      setup.onCommit(commit);
    };
    const own = (server = startServer({ ...setup, room: room ?? '', owner: page.self, save, onCommit }));
    save = undefined;
    return {
      connect: (player, pipe) => own.connect(player, pipe),
      stored: (number) => void saved.then(() => own.stored(number)),
      stop: () => own.stop(),
    };
  }

  const friends = await openFriends({ secret, isNew, startServer: startSaving, ...listener });
  listener.onChange(friends.room.state);
  return {
    room,
    get server() {
      return server;
    },
    connect: (pipe) => friends.room.connect(pipe),
    explain: () => friends.explain(),
    iceServers: () => friends.iceServers(),
    vote: (isWanted) => friends.room.vote(isWanted),
    continueAlone: () => friends.room.continueAlone(),
    async close() {
      await friends.leave();
      await (await slots)?.close();
    },
  };
}

/** Only the release that would start without a network may change the device's rooms and saves. */
async function mayWrite({ hash, isDevelopment }: GameDescription): Promise<boolean> {
  return isDevelopment || isOnlyRelease(page.address('/'), hash);
}

/** Identifies what a new room starts from. Empty if the options ask for no new room. */
function sourceOf({ load, room, create, private: isPrivate }: JoinOptions): string {
  if (load === undefined) return !room && (create || isPrivate) ? 'nothing' : '';
  return typeof load === 'number' ? `${load}` : `${(load as File).name} ${load.size}`;
}

function roomNamed(name: string): string | null {
  if (!/^[a-z0-9-]{1,32}$/.test(name))
    throw page.error('bad-room-name', "A room's name has 1 to 32 letters (a to z), digits and hyphens.");
  return page.game.hosts?.hasRooms === false ? null : name;
}
