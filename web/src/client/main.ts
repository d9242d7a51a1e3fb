import type { Account, Helping } from '../../npm/api';
import { startError } from '../edge/away';
import { bootFrame, type Booted } from '../edge/boot';
import { carryFrom } from '../edge/carry';
import { cryptoStart } from '../edge/crypto';
import { EgregoreError, type ErrorCode } from '../edge/errors';
import { rtcHideAddress } from '../edge/rtc';
import {
  Refused,
  request,
  sessionAddress,
  sessionFind,
  sessionFindPlayer,
  sessionRoom,
  sessionSeat,
  sessionTicket,
  sessionUse,
  unreachable,
  type RoomInfo,
  type RoomRequest,
} from '../edge/session';
import { RefusalCode } from '../wire/egregore_generated';
import { accountSession, checkAccount, logIn } from './accounts';
import type { GameDescription } from './description';
import type { TabExports } from './frame';
import { matchSearch, type Party } from './matches';
import { Progress } from './progress';
import { pollRooms, roomSource, writeRoomOptions, type ListedRoom } from './rooms';
import { fetchSaveFile, fetchSaves, loadSave, type SavedRoom } from './saves';
import { connectScript, lacksScript } from './scripts';
import { DETOUR, tabValue } from '../edge/store';
import { enterWorld, type EnterOptions, type World } from './world';

export type { Player } from './players';
export type { Module } from './module';
export type { World } from './world';

export interface LoadOptions {
  /** The server's address, with its path prefix; by default, the folder that this script came from. */
  server?: string | URL;
}

/**
 * The player and the room. Without a room, it is the one that the page's address names (`?room=NAME`), or else the
 * server's own world.
 */
export interface JoinOptions extends RoomRequest, LoadOptions {
  name?: string;
  /** For the game's `OnCreate`, if this player creates the room. */
  options?: Record<string, unknown>;
  /** Whether to use matchmaking, with `options` as the criteria. */
  match?: boolean;
  /** With `match`: the friends who search together. */
  party?: Party;
  /** A save slot or a save file, from which to start a private room. */
  load?: number | Blob;
  /** Cancels the wait. */
  signal?: AbortSignal;
  /** Whether to watch, without a seat. */
  spectate?: boolean;
  /** A JSON Web Token of the host, which signs this device in. */
  token?: string;
  /**
   * Whether other players are not to learn this machine's network address: direct links then go through the world's
   * TURN server, and where it has none, the server relays.
   */
  hideAddress?: boolean;
  /**
   * Whether to resolve before the server has answered, for pages whose modules work without it: rows may be missing.
   */
  early?: boolean;
  /** As `world.onStatus`, from the beginning. With it, the page waits for a place where the server is full. */
  onStatus?: EnterOptions['onStatus'];
  /** How long `join` waits in all, in milliseconds; ten minutes by default. */
  timeoutMs?: number;
}

type Named = Pick<RoomInfo, 'room'>;

/** The tab's program for any game. */
const PROGRAM = 'Egregore.Tab';

const TIMEOUT_MS = 600_000;

/** A server that went while the page was loading is asked again after so many milliseconds. */
const BACK_EVERY_MS = 2_000;

/** While the page loads, it looks so often whether the server is still there. */
const LOADING_LOOK_MS = 5_000;

const SEARCHING = 'Looking for a match…';

const DESCRIPTION = '/_egregore/game.json';

/** In `sessionStorage`: the room in which a match put this tab. */
const MATCH = 'match';

/** In `sessionStorage`: the private room that this tab has created. */
const PRIVATE = 'private';

/** In `sessionStorage`: the public room that this tab has created. */
const CREATED = 'created';

/** In `sessionStorage`: the room that this tab has started from a save, and that save. */
const LOADED = 'loaded';
const LOADED_FROM = 'loaded-from';

/** Not written into `new URL`, where the bundler would take the result for a file to bundle. */
const SCRIPT = import.meta.url;

let server = new URL('.', SCRIPT).href;
let prepared: Promise<unknown> | null = null;
let loaded: Promise<[GameDescription, Booted<TabExports>]> | null = null;
/** .NET starts once in a page: from then on, the server cannot change, and only a reload repairs a failure. */
let hasBooted = false;
let joined: { world: Promise<World>; wanted: string; spectates: boolean } | null = null;
let world: World | null = null;
/** The player of the current join. It outlasts `signed-out`, since the server may notice a sign-in before the page. */
let player: string | null = null;
let helper: Promise<Helping> | null = null;
/** Counts the joins that have ended, so that their last requests cannot disturb the next one. */
let ended = 0;
/** The room that the page's address names, until the player has left it or it was refused. */
let invited = new URLSearchParams(location.search).get('room');
/** A page that is back from a sign-in continues as a reloaded one does. */
const isBack = Boolean(tabValue(DETOUR));

tabValue(DETOUR, '');
sessionUse(server);

/** Begins to load the game, for pages that ask the player something before they join. Rejects as `join` does. */
export async function load(options: LoadOptions = {}): Promise<void> {
  try {
    useServer(options);
    await start();
  } catch (error) {
    throw startError(error);
  }
}

/**
 * Joins a world: loads the game, connects, and resolves when the player and all tables are here. Rejects with an
 * {@link EgregoreError}. Until that world has ended, another call gives the same one.
 */
export function join(options: JoinOptions = {}): Promise<World> {
  const wanted =
    options.room ||
    (options.private || options.load !== undefined
      ? '?private'
      : options.create
        ? '?create'
        : options.match
          ? '?match'
          : '');
  if (joined) {
    const isSameRoom = !wanted || wanted === joined.wanted || wanted === world?.room;
    if (isSameRoom && (options.spectate ?? joined.spectates) === joined.spectates) return joined.world;
    return Promise.reject(
      new EgregoreError('already-joined', 'This page is in a world already: leave that one first.'),
    );
  }
  const progress = new Progress(options.timeoutMs ?? TIMEOUT_MS, options.onStatus, options.signal);
  const entered = Promise.race([enter(options, progress), progress.timeout]).then(
    (entered) => (progress.finish(), entered),
    (cause: unknown) => {
      const error = startError(cause);
      if (joined?.world === entered) forget(error.code);
      if (error.code === 'room-not-found' || error.code === 'bad-room-name') invited = null;
      progress.fail(error);
      throw error;
    },
  );
  joined = { world: entered, wanted, spectates: options.spectate ?? false };
  return entered;
}

/**
 * Where a player is now, by id: `room` is a public room's name, empty in the server's own world, and null in a private
 * room or a match. Null: the player is not here.
 */
export function find(player: string): ReturnType<typeof sessionFindPlayer> {
  return sessionFindPlayer(player).catch((error: unknown) => Promise.reject(startError(error)));
}

/** The public rooms in which somebody plays. It does not load the game. */
export async function listRooms(options: LoadOptions = {}): Promise<ListedRoom[]> {
  useServer(options);
  return roomSource(describe)();
}

/** Calls back with the room list now, and whenever it changes. Returns a function that stops. */
export function watchRooms(
  listener: (rooms: ListedRoom[]) => void,
  options: LoadOptions & { onError?: (error: EgregoreError) => void } = {},
): () => void {
  useServer(options);
  return pollRooms(roomSource(describe), listener, options.onError ?? console.warn);
}

/** The player's account, in a game with the accounts module. It does not load .NET. Rejects as `join` does. */
export async function account(options: LoadOptions = {}): Promise<Account> {
  try {
    useServer(options);
    const [game] = await Promise.all([describe(), prepare()]);
    const session = await accountSession(game, followPlayer);
    await session.load();
    return session.account;
  } catch (error) {
    throw startError(error);
  }
}

/** The player's help with the server's tasks, in a game that has helpers. It does not load .NET. */
export async function helping(options: LoadOptions = {}): Promise<Helping> {
  try {
    useServer(options);
    await prepare();
    return await (helper ??= connectScript<Helping>('helpers'));
  } catch (error) {
    helper = null;
    const isMissing = startError(error).code === 'unreachable' && (await lacksScript('helpers'));
    throw isMissing
      ? new EgregoreError('bad-arguments', 'This game has no helpers: add the package Egregore.Helpers to it.')
      : startError(error);
  }
}

/** A world belongs to one player, and so does whatever the page has built on it. */
function followPlayer(id: string): void {
  if (player && player !== id) location.reload();
}

/** In a game with accounts, resolves to the id of this device's player. Waits out an outage. */
async function signIn(game: GameDescription, options: JoinOptions, progress: Progress): Promise<string | null> {
  while (options.token !== undefined || game.modules.includes('accounts')) {
    try {
      return await logIn(accountSession(game, followPlayer), options.token, options.early ?? false);
    } catch (error) {
      if (startError(error).code !== 'unreachable') throw error;
    }
    progress.tell('Server unreachable. Trying again…');
    await pause(progress);
  }
  return null;
}

/** The player's used save slots. It does not load the game. */
export async function listSaves(options: LoadOptions = {}): Promise<SavedRoom[]> {
  useServer(options);
  await prepare();
  return fetchSaves();
}

/** A save slot as a sealed file. */
export async function downloadSave(slot: number, options: LoadOptions = {}): Promise<Blob> {
  useServer(options);
  await prepare();
  return fetchSaveFile(slot);
}

function prepare(): Promise<unknown> {
  return (prepared ??= Promise.all([cryptoStart(location.search), carryFrom(location.search)]));
}

function useServer(options: LoadOptions): void {
  if (!options.server) return;
  const address = String(options.server).replace(/\/*$/, '/');
  const url = URL.canParse(address, document.baseURI) ? new URL(address, document.baseURI) : null;
  if (url?.href === server) return;
  if (!url?.protocol.startsWith('http'))
    throw new EgregoreError('bad-arguments', `server is '${options.server}'; it must be an http or https address.`);
  if (loaded) throw new EgregoreError('bad-arguments', `This page has loaded its game from ${server} already.`);
  sessionUse((server = url.href));
}

function start(): NonNullable<typeof loaded> {
  loaded ??= (async () => {
    const [game] = await Promise.all([describe(), prepare()]);
    hasBooted = true;
    const booting = bootFrame<TabExports>({
      program: PROGRAM,
      files: game.files,
      later: game.onDemand,
      imports: { sessionTicket: (socket: string) => currentTicket(game.hash, socket) },
    });
    return [game, await Promise.race([booting, serverGone(booting)])];
  })();
  loaded.catch(() => hasBooted || (loaded = null));
  return loaded;
}

async function enter(options: JoinOptions, progress: Progress): Promise<World> {
  const { name = 'Guest', hideAddress = false, early = false, onStatus } = options;
  useServer(options);
  if (hideAddress) rtcHideAddress();
  const [game, { frame, load: loadLater }] = await startWhenBack(progress);
  progress.begin('Joining the world…');
  const roomOptions = writeRoomOptions(game, options.options);
  // A token may change the player, which is no reason to reload before this join.
  player = null;
  player = await signIn(game, options, progress);
  // Last, since a place in a match is kept for some seconds only.
  const asked = { room: options.room, private: options.private, create: options.create };
  // A page with a router removes the invitation from its address when the player goes elsewhere.
  if (invited !== new URLSearchParams(location.search).get('room')) invited = null;
  const wanted: RoomRequest =
    options.load !== undefined ? await savedRoom(options.load) : !asked.room && invited ? { room: invited } : asked;
  const search = options.match ? matchSearch(roomOptions, options.party, progress.signal) : null;
  if (search) progress.tell(SEARCHING);
  const room = await findRoom({ ...wanted, spectate: options.spectate }, search, progress, onStatus !== undefined);
  if (!room && roomOptions.length > 0)
    throw new EgregoreError('bad-arguments', 'The main world takes no options: add create, private or room.');
  progress.signal.throwIfAborted();
  const entered = await enterWorld(game, frame, {
    name,
    loadOnDemand: () => Promise.all(game.onDemand.map(loadLater)),
    room: room?.room ?? null,
    isSpectator: options.spectate ?? false,
    roomOptions,
    early,
    onStatus,
    progress,
    onEnd: (code) => {
      if (code === 'left' || code === 'room-closed' || code === 'room-locked' || code === 'removed') {
        invited = null;
        for (const kind of [MATCH, PRIVATE, CREATED, LOADED]) tabValue(kind, '');
      }
      forget(code);
    },
  });
  world = entered;
  player = entered.self;
  return entered;
}

/** Null: the server's own world. Waits out an outage, and a full room if the page asks for that. */
async function findRoom(
  wanted: RoomRequest,
  search: (() => Promise<string>) | null,
  progress: Progress,
  waitsForSeat: boolean,
): Promise<Named | null> {
  for (;;) {
    try {
      if (wanted.room) return await sessionRoom(wanted);
      if (wanted.private || wanted.create)
        return await rejoin(wanted.private ? PRIVATE : CREATED, (previous) => ownRoom(previous, wanted));
      if (!search) return null;
      progress.begin(SEARCHING);
      return await rejoin(MATCH, (previous) => ownMatch(previous, search));
    } catch (error) {
      const { code, message } = startError(error);
      if (code === 'unreachable') progress.tell('Server unreachable. Trying again…');
      else if (code === 'room-full' && waitsForSeat) progress.tell(`${message} Trying again…`);
      else throw error;
    }
    await pause(progress);
  }
}

/** Waits before the next attempt; rejects when the time for joining is up. */
async function pause(progress: Progress): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, BACK_EVERY_MS));
  progress.signal.throwIfAborted();
}

/** The next `join` begins anew. */
function forget(reason: ErrorCode): void {
  // A revoked device is not reloaded, so that its player can read why the world has ended.
  if (reason === 'signed-out') checkAccount(() => (player = null));
  else player = null;
  const old = world;
  joined = world = null;
  ended++;
  old?.leave();
}

/** Rejects when the server goes before all is loaded: .NET's loader sometimes waits for ever then. */
function serverGone(loading: Promise<unknown>): Promise<never> {
  return new Promise((_, reject) => {
    // Without a time limit: on a slow connection, the downloads delay the answer.
    const timer = setInterval(() => void describe('', { signal: null }).catch(stop), LOADING_LOOK_MS);
    const stop = (error?: unknown) => {
      clearInterval(timer);
      if (error) reject(error as Error);
    };
    loading.then(() => stop(), stop);
  });
}

/**
 * Loads the game, and waits while the server is unreachable. If the server went while .NET was loading, the page is
 * loaded anew as soon as it is back, with the game that it has then.
 */
async function startWhenBack(progress: Progress): NonNullable<typeof loaded> {
  const isOutage = (error: unknown) => startError(error).code === 'unreachable';
  const isAway = () => describe().then(() => false, isOutage);
  for (;;) {
    progress.begin('Loading the game…');
    try {
      return await start();
    } catch (error) {
      if (!isOutage(error) && !(hasBooted && (await isAway()))) throw error;
    }
    progress.tell('Server unreachable. The game begins when it is back.');
    do await pause(progress);
    while (await isAway());
    if (!hasBooted) continue;
    location.reload();
    return new Promise(() => {});
  }
}

/** Asks for a room and remembers it, so that a reloaded page can ask for the same one. */
async function rejoin(kind: string, ask: (previous: string | null) => Promise<Named>): Promise<Named> {
  const [page] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const found = await ask(page?.type === 'navigate' && !isBack ? null : tabValue(kind) || null);
  tabValue(kind, found.room);
  return found;
}

/** The room that this tab has created before if it still exists, or else a new one. */
function ownRoom(previous: string | null, wanted: RoomRequest): Promise<RoomInfo> {
  if (!previous) return sessionRoom(wanted.private ? { private: true } : { create: true });
  return sessionRoom({ room: previous }).catch((error: unknown) =>
    startError(error).code === 'room-not-found' ? ownRoom(null, wanted) : Promise.reject(error),
  );
}

/** Starts a room from a save. A reloaded page returns to that room, or it would lose what happened there since. */
function savedRoom(save: number | Blob): Promise<Named> {
  const source = typeof save === 'number' ? `${save}` : `${(save as File).name} ${save.size}`;
  return rejoin(LOADED, async (previous) => {
    const isSame = previous && tabValue(LOADED_FROM) === source;
    tabValue(LOADED_FROM, source);
    return (isSame && (await seatIn(previous))) || loadSave(save);
  });
}

/** The match that this tab has played before if the player still has a seat there, or else another. */
async function ownMatch(previous: string | null, search: () => Promise<string>): Promise<Named> {
  return (previous && (await seatIn(previous))) || { room: await search() };
}

/** Null if the room is gone, or has no seat for this player. */
function seatIn(room: string): Promise<Named | null> {
  return sessionSeat(room).catch((error: unknown) =>
    ['room-not-found', 'room-full'].includes(startError(error).code) ? null : Promise.reject(error),
  );
}

/** A world that has ended meanwhile gets no ticket: its socket would replace that of the next world. */
async function currentTicket(hash: string, socket: string): Promise<string> {
  const before = ended;
  const ticket = await ticketFor(hash, socket);
  if (ended !== before) throw unreachable();
  return ticket;
}

/**
 * A server that came back with another game gets the page anew, not its old rules. Where calls would be lost, a page
 * that can tell its player so does that first.
 */
async function ticketFor(hash: string, socket: string): Promise<string> {
  // In this order, since the server may come back in between. Without a game for pages, it says itself what has
  // changed.
  await sessionFind(socket);
  const ticket = await sessionTicket();
  const game = await describe(sessionAddress('/')).catch((error: unknown) => {
    if (error instanceof Refused) return null;
    throw error;
  });
  if (!game || game.hash === hash) return ticket;
  // While nodes are upgraded one by one, this page's own may not have those rules: it would load for ever.
  if ((await describe()).hash !== game.hash) throw unreachable();
  if (world?.tellsLoss) throw new Refused(RefusalCode.VersionMismatch, 'another version');
  location.reload();
  return new Promise(() => {});
}

/** Asks a node for its game; by default, the server that this page loads from. */
function describe(node = '', init: RequestInit = {}): Promise<GameDescription> {
  return request<GameDescription>(DESCRIPTION, { cache: 'no-cache', ...init }, node);
}
