// Runs a `FriendsRoom` in a page, with its links, its clock and its storage.
import { fromUtf8, toUtf8 } from '@web/src/interop/bytes';
import { clockNow, clockTicker } from '@web/src/interop/clock';
import { messageOf } from '@web/src/interop/errors';
import { openDisk, openFolder, type Disk } from './disk';
import { meet } from './meeting';
import { page } from './page';
import { FriendsRoom, type RoomSetup } from './room';
import { preloadServer } from './server';
import type { Commit, Files, VenueListener } from './types';

const TICK_MS = 100;
/** A host that waits for friends is warned after this long without a relay. */
const NO_RELAY_MS = 10_000;
/** The store with the last room that this device has hosted, and the file in it that has the room's secret. */
const DISK = 'friends';
const SECRET = 'secret';

interface FriendsSetup extends Pick<RoomSetup, 'isNew' | 'startServer'>, VenueListener {
  secret: string;
}

export interface Friends {
  room: FriendsRoom;
  /** Why the host is out of reach, as a sentence. */
  explain(): string;
  iceServers(): RTCIceServer[];
  /** Tells the others at once, and resolves when the storage is free. */
  leave(): Promise<void>;
}

export async function openFriends(setup: FriendsSetup): Promise<Friends> {
  const { secret, isNew } = setup;
  const files = isNew ? undefined : await keptFiles(secret);
  const left = new AbortController();
  let disk: Promise<Disk | void> | undefined;
  let preloaded: Promise<void> | undefined;
  let hasProgram = true;
  let unreachableMs = 0;

  const meeting = meet(secret, page, {
    linked: (peer) => room.linked(peer),
    unlinked: (peer) => room.unlinked(peer),
    message: (peer, bytes, isDatagram) => room.message(peer, bytes, isDatagram),
  });
  const room: FriendsRoom = new FriendsRoom({
    self: page.self,
    meeting,
    isNew,
    files,
    store,
    now: clockNow,
    random: () => crypto.getRandomValues(new Uint32Array(1))[0]!,
    startServer: setup.startServer,
    onChange(state) {
      if (state.successor === page.self) preloaded ??= preloadServer().catch(resign);
      setup.onChange(state);
    },
    onFailed: (error) => (room.state.successor ? console.error(error) : setup.onFailed(error)),
  });
  const stopTicker = clockTicker(tick, TICK_MS);
  document.addEventListener('visibilitychange', updateAvailability, { signal: left.signal });

  return {
    room,
    explain: () => meeting.explain(room.state.host ?? undefined),
    iceServers: () => meeting.iceServers(),
    async leave() {
      if (left.signal.aborted) return;
      left.abort();
      stopTicker();
      room.leave();
      meeting.close();
      await (await disk)?.close();
    },
  };

  function tick(): void {
    room.tick();
    const wasWarned = unreachableMs > NO_RELAY_MS;
    const isWaiting = room.state.host === page.self && !room.state.successor;
    unreachableMs = isWaiting && !meeting.hasRelay ? unreachableMs + TICK_MS : 0;
    const isWarned = unreachableMs > NO_RELAY_MS;
    if (isWarned !== wasWarned) setup.onRelayProblem(isWarned ? meeting.explain() : null);
  }

  function store(commit: Commit, done: () => void): void {
    if (commit.number === 0) commit = { ...commit, writes: [...commit.writes, [SECRET, toUtf8(secret)]] };
    disk ??= openDisk(DISK, setup.onStorageProblem).catch((error: unknown) =>
      console.warn(`This tab cannot store its room, so only a successor can continue it. ${messageOf(error)}`),
    );
    void disk.then((opened) => opened?.write(commit)).then(done);
  }

  function resign(error: unknown): void {
    console.warn(error);
    hasProgram = false;
    updateAvailability();
  }

  /** A phone suspends a hidden page within seconds. */
  function updateAvailability(): void {
    room.setAvailable(hasProgram && !(document.hidden && matchMedia('(pointer: coarse)').matches));
  }
}

/** The room's files, if it is the last one that this device has hosted. */
async function keptFiles(secret: string): Promise<Files | undefined> {
  const disk = await openFolder(DISK, '', console.warn);
  const stored = disk.files.get(SECRET);
  await disk.close();
  disk.files.delete(SECRET);
  return stored && fromUtf8(stored) === secret ? disk.files : undefined;
}
