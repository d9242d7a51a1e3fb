// The seams between the parts of a room that a player hosts. See docs/internals/hosts.md.

/** Everything that a server has stored, by key. Only the server reads the values. */
export type Files = Map<string, Uint8Array>;

/** Changes of {@link Files}, which are stored together or not at all. */
export interface Commit {
  /** It counts from 1 in each run of a server. */
  number: number;
  /** The room's clock, in milliseconds since the Unix epoch. */
  timeMs: number;
  /** Null deletes the key. */
  writes: [key: string, bytes: Uint8Array | null][];
}

/** Receives what the other end of a {@link Pipe} sends. It is never called from within a call of that pipe. */
export interface PipeListener {
  message(bytes: Uint8Array, isDatagram: boolean): void;
  /** The last call. It does not follow this end's own `close`. */
  closed(): void;
}

/** One end of an open connection. Messages are reliable and ordered, and datagrams are neither. */
export interface Pipe {
  send(bytes: Uint8Array, isDatagram: boolean): void;
  close(): void;
}

export interface ServerSetup {
  /** The room's name. A game without rooms runs its main world instead. */
  room: string;
  /** The player on this device. */
  owner: string;
  /** The server copies them when it is created. */
  files: Files;
  /** Where the room's clock starts; by default, at the device's time. It never starts before the journal's end. */
  timeMs?: number;
  /** Whether to discard the stored room of this name. Shared tables and saves stay. */
  isNew?: boolean;
  /** A save file, from which a new room starts. */
  save?: Uint8Array;
  /** The calls in a commit are answered only after {@link Server.stored}. */
  onCommit(commit: Commit): void;
  /** The players whom the game has admitted have changed. It comes before the commit that stores the change. */
  onPlayers?(players: string[]): void;
  /** The server did not start, or has stopped for good. */
  onFailed(error: Error): void;
}

export type ServerEvents = Pick<ServerSetup, 'onCommit' | 'onPlayers' | 'onFailed'>;

/** The server's core with one room. It can be used at once: calls wait until it has started. */
export interface Server {
  /** Opens a connection for a player whose id the caller has verified. The server ignores the hello's ticket. */
  connect(player: string, listener: PipeListener): Pipe;
  /** All commits up to this number are safe. */
  stored(number: number): void;
  /** Stops as in a crash. No listener is called again. */
  stop(): void;
}

/** Receives the events of a {@link Meeting}. A peer is a player's id, which it has proved with its key. */
export interface MeetingListener {
  /** A link has opened. If it replaces one, `unlinked` comes first. */
  linked(peer: string): void;
  unlinked(peer: string): void;
  message(peer: string, bytes: Uint8Array, isDatagram: boolean): void;
}

/** Links between all devices that know a room's secret. A link that breaks is opened again. */
export interface Meeting {
  /** At most 128 KiB. Without a link it does nothing. A link closes rather than drop a reliable message. */
  send(peer: string, bytes: Uint8Array, isDatagram: boolean): void;
  /** Why this device has no link to that peer, or to anybody, as a sentence for the player. */
  explain(peer?: string): string;
  close(): void;
}

/** What a player knows about the host of a room among friends. */
export interface HostState {
  /**
   * - `searching`: this device has not found the host yet. It waits for as long as its player does.
   * - `live`: the room has a host.
   * - `migrating`: the host is gone, and its successor has not taken over yet.
   * - `alone`: this device has the room, but has lost the others. It waits for them, or for `continueAlone`.
   * - `lost`: the host is gone, and nobody has taken over in time. This is final.
   */
  phase: 'searching' | 'live' | 'migrating' | 'alone' | 'lost';
  host: string | null;
  successor: string | null;
  /** The players who want another host, and how many make a majority. */
  votes: string[];
  votesNeeded: number;
}

export interface VenueListener {
  onChange(state: HostState): void;
  onStorageProblem(text: string | null): void;
  /** Why friends cannot find this host; null once they can. */
  onRelayProblem(text: string | null): void;
  /** The room cannot go on. */
  onFailed(error: Error): void;
}
