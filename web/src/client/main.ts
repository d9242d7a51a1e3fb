import { startText } from '../edge/away';
import { bootFrame, type Booted } from '../edge/boot';
import { carryFrom } from '../edge/carry';
import { cryptoStart } from '../edge/crypto';
import { rtcHideAddress } from '../edge/rtc';
import {
  Refused,
  sessionAddress,
  sessionFind,
  sessionFindPlayer,
  sessionMatch,
  sessionRoom,
  sessionTicket,
  type RoomInfo,
  type RoomRequest,
} from '../edge/session';
import { RefusalCode } from '../lend/egregore_generated';
import { showBanner } from './banner';
import type { GameDescription } from './description';
import type { TabExports } from './frame';
import { enterWorld, type EnterOptions, type World } from './world';

export type { Player } from './players';
export type { Part, World } from './world';

/**
 * As whom, and where to: without a room, into the one that the page's address names (`?room=NAME`), or else into the
 * server's own world.
 */
export interface JoinOptions extends RoomRequest {
  name?: string;
  /** Whether the page takes part in what the game brings along (`world.parts`); it is loaded only then. */
  parts?: boolean;
  /**
   * Whether other players are not to learn this machine's network address: direct links then go through the world's
   * TURN server, and where it has none, the server relays.
   */
  hideAddress?: boolean;
  /**
   * Whether to resolve before the server has answered, for pages whose parts work without it: rows may be missing.
   */
  early?: boolean;
  /** As `world.onStatus`, from the beginning. With it, the page waits for a place where the server is full. */
  onStatus?: EnterOptions['onStatus'];
}

/** The tab's program for any game. */
const PROGRAM = 'Egregore.Tab';

/** A server that went while the page was loading is waited for: ten minutes. */
const [BACK_EVERY_MS, BACK_TRIES] = [2_000, 300];

/** While the page loads, it looks so often whether the server is still there. */
const LOADING_LOOK_MS = 5_000;

const DESCRIPTION = '/_egregore/game.json';

/** In `sessionStorage`: the room in which a match put this tab. */
const MATCH = 'match';

let loaded: Promise<[GameDescription, Booted<TabExports>]> | null = null;
let joined: Promise<World> | null = null;
let world: World | null = null;

/**
 * Begins to load the game, for pages that ask the player something before they join. Rejects with a sentence for the
 * player.
 */
export async function load(): Promise<void> {
  await start().catch((error: unknown) => {
    throw new Error(startText(error));
  });
}

/**
 * Joins the world of the server that this page came from: loads the game, connects, and resolves when the player and
 * all tables are here. Rejects with a sentence for the player. A page joins once; another call gives the same world.
 */
export function join(options: JoinOptions = {}): Promise<World> {
  joined ??= enter(options).catch((error: unknown) => {
    throw new Error(startText(error));
  });
  return joined;
}

/**
 * Where a player is now, by id: `room` is a public room's name, empty in the server's own world, and null in a private
 * room or a match. Null: the player is not here.
 */
export const find = sessionFindPlayer;

function start(): NonNullable<typeof loaded> {
  loaded ??= (async () => {
    const [game] = await Promise.all([describe(), cryptoStart(location.search), carryFrom(location.search)]);
    if (!game) throw new Error('This server has no game for this page.');
    const booting = bootFrame<TabExports>({
      program: PROGRAM,
      files: game.files,
      later: game.parts,
      imports: { sessionTicket: (socket: string) => ticketFor(game.hash, socket) },
    });
    return [game, await Promise.race([booting, serverGone(booting)])];
  })();
  return loaded;
}

async function enter({
  name = 'Guest',
  parts = false,
  hideAddress = false,
  early = false,
  onStatus,
  ...asked
}: JoinOptions): Promise<World> {
  if (hideAddress) rtcHideAddress();
  const [game, { frame, load: loadLater }] = await start().catch((error) => whenBack(error, onStatus));
  const loadParts = () => Promise.all(game.parts.map(loadLater));
  if (parts) await loadParts();
  // Last, since a place in a match is kept for some seconds only.
  const invited = new URLSearchParams(location.search).get('room');
  const wanted = !asked.room && invited ? { room: invited } : asked;
  const room = wanted.room || wanted.private ? await sessionRoom(wanted) : wanted.match ? await matchRoom() : null;
  world = await enterWorld(game, frame, { name, loadParts, room: room?.room ?? null, early, onStatus });
  if (parts) await world.takePart();
  return world;
}

/** Rejects when the server goes before all is loaded: .NET's loader sometimes waits for ever then. */
function serverGone(loading: Promise<unknown>): Promise<never> {
  return new Promise((_, reject) => {
    const timer = setInterval(() => void describe().catch(stop), LOADING_LOOK_MS);
    const stop = (error?: unknown) => {
      clearInterval(timer);
      if (error) reject(error as Error);
    };
    loading.then(() => stop(), stop);
  });
}

/**
 * The page could not load all. If the server has gone meanwhile, the page is loaded anew as soon as it is back, with
 * the game that it has then.
 */
async function whenBack(error: unknown, onStatus: JoinOptions['onStatus']): Promise<never> {
  const isThere = () => describe().catch(() => null);
  if (await isThere()) throw error;
  const text = 'Server unreachable. The game begins when it is back.';
  if (onStatus) onStatus({ status: 'connecting', text });
  else showBanner(text);
  for (let tries = 0; tries < BACK_TRIES; tries++) {
    await new Promise((resolve) => setTimeout(resolve, BACK_EVERY_MS));
    if (!(await isThere())) continue;
    location.reload();
    return new Promise(() => {});
  }
  throw error;
}

/** A page that is loaded again goes on in its match, unless somebody has taken its place. */
async function matchRoom(): Promise<RoomInfo> {
  const [page] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const room = page?.type === 'navigate' ? null : sessionStorage.getItem(MATCH);
  const found = await sessionMatch(room);
  sessionStorage.setItem(MATCH, found.room);
  return found;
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
  const game = await describe();
  if (!game || game.hash === hash) return ticket;
  // While nodes are upgraded one by one, this page's own may not have those rules: it would load for ever.
  if ((await describe(DESCRIPTION))?.hash !== game.hash) throw new Error('unreachable: another version');
  if (world?.tellsLoss) throw new Refused(RefusalCode.VersionMismatch, 'another version');
  location.reload();
  return new Promise(() => {});
}

/** Null: the server has no game for pages. */
async function describe(address = sessionAddress(DESCRIPTION)): Promise<GameDescription | null> {
  const response = await fetch(address, { cache: 'no-cache' }).catch(() => null);
  if (!response) throw new Error('unreachable: no answer');
  return response.ok ? ((await response.json()) as GameDescription) : null;
}
