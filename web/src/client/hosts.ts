// The client's side of rooms that players host. Everything else is in /modules/hosts.js (modules/Hosts/web).
import type { Host, HostKind, SavedRoom } from '../../npm/api';
import { EgregoreError, type ErrorCode } from '../interop/errors';
import type { Login } from './connection';
import type { Alias } from './core';
import type { GameDescription } from './description';
import type { Program } from './loop';
import type { JoinOptions } from './options';
import type { Progress } from './progress';
import { connectScript } from './scripts';

export interface HostsScript {
  /** Starts or finds a room. It closes again if `progress` aborts. */
  open(game: GameDescription, options: JoinOptions, progress: Progress): Promise<HostedRoom>;
  listSaves(game: GameDescription): Promise<SavedRoom[]>;
  downloadSave(slot: number, game: GameDescription): Promise<Blob>;
}

/** What a host's panel reads of the world. */
export interface Roster {
  readonly self: string;
  nameOf(id: string): string;
  onChange(listener: () => void): () => void;
}

/** What takes the place of the server for one world. */
export interface HostedRoom {
  /** Null for the main world. */
  room: string | null;
  login: Login;
  alias: Alias;
  /** The client's clock, which stands still during a pause. */
  now(): number;
  /** Call it once, before the world connects. */
  attach(world: Roster, end: (code: ErrorCode, title: string, text: string) => void): Host;
  /** As `runInPage`. Stopping it closes the room. */
  run(program: Program): () => void;
  /** Why there is no session, as a sentence; empty if the host itself has given the reason. */
  explain(): string;
  warn(text: string): void;
  /** The world has ended, or the join has failed. */
  onEnd(code: ErrorCode): void;
}

/** Whether a join names a host other than the server, or follows an invitation. */
export function avoidsServer({ host, invitation }: JoinOptions): boolean {
  return host ? host !== 'server' : invitation !== undefined || location.hash.startsWith('#join=');
}

/** The default comes first. */
export function hostsOf({ hosts }: Pick<GameDescription, 'hosts'>): HostKind[] {
  if (!hosts) return ['server'];
  return hosts.server ? ['server', 'device', 'friends'] : hosts.relays.length > 0 ? ['device', 'friends'] : ['device'];
}

export function requireServer(game: GameDescription): void {
  if (game.hosts?.server === false)
    throw new EgregoreError('no-server', 'This needs a server, and the game is running without one.');
}

/** Loads the module's script, unless the options lead to the server. */
export function hostsScript(game: GameDescription, options: JoinOptions): Promise<HostsScript> | undefined {
  if (options.host === 'server') requireServer(game);
  else if (game.hosts) return !game.hosts.server || avoidsServer(options) ? connectScript('hosts') : undefined;
  else if (options.host || options.invitation)
    throw new EgregoreError('bad-arguments', 'This game has no other hosts: add the package Egregore.Hosts to it.');
  return undefined;
}
