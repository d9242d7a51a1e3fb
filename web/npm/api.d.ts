/** Why `join` or a call has failed, or a world has ended; docs/client.md explains each code. */
export type ErrorCode =
  | 'unreachable'
  | 'timeout'
  | 'bad-response'
  | 'no-websocket'
  | 'load-failed'
  | 'insecure-context'
  | 'origin-refused'
  | 'server-full'
  | 'room-full'
  | 'room-not-found'
  | 'bad-room-name'
  | 'room-unavailable'
  | 'too-many-rooms'
  | 'rate-limited'
  | 'already-joined'
  | 'rejected'
  | 'game-error'
  | 'storage-unavailable'
  | 'version-mismatch'
  | 'replaced'
  | 'removed'
  | 'left'
  | 'bad-arguments'
  | 'too-large'
  | 'too-many-calls'
  | 'outcome-unknown'
  | 'refused';

/** What `load`, `join` and reducer calls reject with. The message is a sentence for the player. */
export interface EgregoreError extends Error {
  readonly code: ErrorCode;
}

export interface LoadOptions {
  /**
   * The server's address with its path prefix, such as `https://play.example/game`. By default, the server that gave
   * the page its client. A server of another origin must allow this page's: `serve --origin`.
   */
  server?: string | URL;
}

/** As whom, and where to: without a room, into the server's own world. */
export interface JoinOptions extends LoadOptions {
  /** How long `join` waits in all before it rejects with `timeout`, in milliseconds; 600,000 by default. */
  timeoutMs?: number;
  /** What others see, at most 32 characters; `Guest` by default. */
  name?: string;
  /** A room of that name, made if it is missing, or a private one by its code. */
  room?: string;
  /** A new room; `world.room` is the code to give to friends. */
  private?: boolean;
  /** A room in which others wait for somebody to play with. */
  match?: boolean;
  /**
   * Whether other players are not to learn this machine's network address: direct links then go through the world's
   * TURN server, and where it has none, the server relays.
   */
  hideAddress?: boolean;
  /** As `world.onStatus`, from the beginning. With it, the page waits for a place where the server is full. */
  onStatus?: (change: StatusChange) => void;
}

/** Begins to load the game, for pages that ask the player something before they join. Rejects as `join` does. */
export function load(options?: LoadOptions): Promise<void>;

/**
 * Joins a world: loads the game, connects, and resolves when the player and all tables are here. Rejects with an
 * {@link EgregoreError}. Until that world has ended, another call gives the same one.
 */
export function join(options?: JoinOptions): Promise<World>;

/**
 * Where a player is, by id: `room` is a public room's name, empty in the server's own world, and null in a private room
 * or a match. Null: the player is not here.
 */
export function find(player: string): Promise<{ room: string | null } | null>;

/** The world as a page sees it. The game's tables, reducers and queries are members, too. */
export interface World
  extends
    Members,
    Omit<Tables, keyof Members | 'then'>,
    Omit<Reducers, keyof Members | 'then' | keyof Tables>,
    Omit<Queries, keyof Members | 'then' | keyof Tables | keyof Reducers> {}

/** What every world has. */
export interface Members {
  /** The player's id. */
  readonly self: string;
  /** The room's name, with which others can join it; null: the server's own world. */
  readonly room: string | null;
  /** All tables, also those whose name another member has. */
  readonly tables: Tables;
  /** All reducers, also those whose name another member has. */
  readonly reducers: Reducers;
  /** All queries, also those whose name another member has. */
  readonly queries: Queries;
  /** The own player, ahead of the server. */
  readonly me: Player;
  /** Players in sight, the own one first. */
  readonly players: readonly Player[];
  readonly status: Status;
  /** Round trip to the server; null until it is known. */
  readonly latencyMs: number | null;
  /** Calls that the server has not answered yet. */
  readonly waiting: number;
  /** How far rows that have a place are watched, in cells of 16 units around the player's own, 0 to 64; 6 at first. */
  view: number;
  /**
   * What the player wants from now on; what is left out is 0. A function is asked before each step, also in a hidden
   * tab.
   */
  move(wish: Input | (() => Input)): void;
  /** The player's name, also of one who has left; the beginning of the id where the server has forgotten it. */
  nameOf(id: string): string;
  /** Calls back before each frame that the browser draws. Returns a function that ends it, as all of these do. */
  onFrame(listener: () => void): () => void;
  /** Calls back now, and after each frame in which rows of any table have changed. */
  onChange(listener: () => void): () => void;
  /** Another player has come into sight. */
  onJoin(listener: (player: Player) => void): () => void;
  /** Another player has left, or is out of sight. */
  onLeave(listener: (player: Player) => void): () => void;
  /**
   * Reports a player who breaks the rules; the reason has 1 to 200 bytes. The server asks others who see the player.
   * False: there is no server, the player is not near, or the reason does not fit.
   */
  report(id: string, reason: string): boolean;
  /** Says something to all players; false: it is empty, longer than 1,024 bytes, or too soon after the last. */
  say(text: string): boolean;
  /** A player says something, this one included. */
  onSay(listener: (said: Said) => void): () => void;
  /** Sends a JSON value of at most 1 KiB to all other pages. False: too long, or more than ten a second. */
  broadcast(value: unknown): boolean;
  /** Another page has broadcast a value. Any player can send anything: check it. */
  onBroadcast(listener: (message: { id: string; name: string; value: unknown }) => void): () => void;
  /** A map that all players' pages share. */
  readonly shared: SharedMap;
  /** The code that another player passes to `meet`. */
  meetingCode(): Uint8Array;
  /** Takes another player's code, to link without a server. False: no code, the own one, or already linked. */
  meet(code: Uint8Array): boolean;
  onStatus(listener: (change: StatusChange) => void): () => void;
  /**
   * Something for the player to know: the server refuses what is no call, such as too many messages, or the browser
   * keeps nothing. Also calls back with what was to be said before.
   */
  onNotice(listener: (text: string) => void): () => void;
  /** The names of the game's modules. */
  readonly modules: readonly string[];
  /** One of the game's modules. Throws if the game has none of that name. */
  module(name: string): Module;
  /** How the game is connected, for a panel that shows it a few times a second. */
  figures(): Figures;
  /** What the browser says of each direct link. */
  links(): Promise<Link[]>;
  /** How long .NET took in the last step, with what it did since the step before, milliseconds. */
  readonly stepMs: number;
  /** When states left and came since the last call, at most 4,096 of each; the first call turns it on. */
  trace(): Trace;
  /** Ends it for this page; `join` can then enter another world. */
  leave(): void;
}

/** One of the game's modules. Each module defines what its bytes mean. */
export interface Module {
  /**
   * Sends at most 60,000 bytes to the module on the server. Messages share the rate limit of reducer calls, and are not
   * repeated after a lost connection. False: there is no connection, it is too long, or the rate limit is reached.
   */
  send(message: Uint8Array): boolean;
  /** Calls back with each later message from the module on the server. Returns a function that ends it. */
  onMessage(listener: (message: Uint8Array) => void): () => void;
  /**
   * Downloads the modules that load on demand, and starts their C# client parts. Queries that use their code work from
   * then on. For other modules it resolves at once. `send` and `onMessage` do not need it.
   */
  load(): Promise<Module>;
  /** Calls the module's C# client part, which answers at once. Throws if that part is not running. */
  request(request: Uint8Array): Uint8Array;
  /** Calls back with each event of the module's C# client part. Returns a function that ends it. */
  onEvent(listener: (event: Uint8Array) => void): () => void;
}

/** JSON values by key. The last write wins, and any player may write any key. */
export interface SharedMap extends Iterable<[string, unknown]> {
  readonly size: number;
  get(key: string): unknown;
  /** At most 4 KiB. False: too long, or too much at once. */
  set(key: string, value: unknown): boolean;
  delete(key: string): boolean;
  /** Calls back with each value that is there, then with each change; undefined: it was deleted. */
  onChange(listener: (key: string, value: unknown) => void): () => void;
}

export type Status = 'live' | 'connecting' | 'refused';

export interface StatusChange {
  readonly status: Status;
  /** A sentence for the player; empty while all is well. */
  readonly text: string;
  /** With `refused`: why. */
  readonly code?: ErrorCode;
  /** The same for a page of its own, once the world is closed to this page: its button reloads the page. */
  readonly end?: { readonly title: string; readonly text: string; readonly button: string };
}

export interface Figures {
  /** Movement ticks since the player came. */
  readonly tick: number;
  /** Who decides movement. */
  readonly authority: 'Server' | 'Hybrid' | 'Mesh';
  /** Players with a direct link, and those whom the server relays. */
  readonly direct: number;
  readonly relayed: number;
  /** Round trip to them over direct links, and by way of the server, median; null: unknown. */
  readonly directMs: number | null;
  readonly viaServerMs: number | null;
  /** Round trip to the server. */
  readonly serverMs: number | null;
  /** Counters since the page opened. */
  readonly socket: Readonly<Record<string, number>>;
  readonly rtc: Readonly<Record<string, number>>;
}

/** A direct link, from `getStats()`. */
export interface Link {
  /** The other player's id. */
  readonly peer: string;
  /** `Open` once it is there. */
  readonly state: string;
  /** Candidate types of the selected pair (`host`, `srflx`, `prflx`, `relay`); empty before there is one. */
  readonly localType: string;
  readonly remoteType: string;
  readonly protocol: string;
  readonly rttMs: number | null;
  readonly bytesSent: number;
  readonly bytesReceived: number;
  readonly reflexDropped: number;
}

/** When own states left and others' newest were read, in milliseconds since the Unix epoch. */
export interface Trace {
  readonly sent: readonly { readonly tick: number; readonly atMs: number }[];
  readonly heard: readonly {
    readonly peer: string;
    readonly tick: number;
    readonly atMs: number;
    readonly path: 'Direct' | 'Relay' | 'Truth';
  }[];
}

/** What a player has said. */
export interface Said {
  /** The speaker's id. */
  readonly id: string;
  /** The speaker's name. */
  readonly name: string;
  /** People write it: show it with `textContent`, never as HTML. */
  readonly text: string;
}

/** A player in sight: the same object from frame to frame. */
export interface Player {
  readonly id: string;
  readonly name: string;
  /** The place in the game's units. */
  readonly x: number;
  readonly y: number;
  /** How the newest word of the player came; null for the own one. */
  readonly way: 'direct' | 'relay' | 'server' | 'others' | null;
  /** Round trip by that way; null while it is unknown, and for the own player. */
  readonly latencyMs: number | null;
  /** Nothing was heard of the player for a second. */
  readonly isStale: boolean;
  /** The player broke the rules within the last two seconds, and is shown where they allow. */
  readonly isCorrected: boolean;
}

/** The tables of the game. */
export interface Tables {}

/** What players may ask for. Resolves when the server has done it and kept it; rejects with the game's reason. */
export interface Reducers {}

/** What the page asks its own .NET, which answers at once from the rows that are here. */
export interface Queries {}

/** What moves a player. */
export interface Input {}

/** A live table: the rows that the server has, with the player's own predicted changes on top. */
export interface Table<Row, Key> extends Iterable<Row> {
  readonly size: number;
  get(key: Key): Row | undefined;
  /** The first row that passes the test. */
  find(test: (row: Row) => unknown): Row | undefined;
  filter(test: (row: Row) => unknown): Row[];
  /**
   * Calls back with each row that is there, and then with each change: the row as it is now, and as it was before;
   * undefined for one that was not there, or is not any more.
   */
  onChange(listener: (now: Row | undefined, before: Row | undefined) => void): () => void;
}
