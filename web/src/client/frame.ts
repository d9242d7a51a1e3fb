/**
 * What crosses between C# (`src/hosts/Egregore.Tab`) and TypeScript.
 *
 * `exports.Frame.step(nowMs, queues, input)` takes the input as the game's motion has it, and returns records, packed
 * as edge/queue.ts packs them: `[u16 source][u8 type][u8 0][u32 length][body]`, little-endian.
 *
 * | type | source | body |
 * |---|---|---|
 * | 0 row | its table's place in what `start` was given | the row as a FlatBuffer |
 * | 1 row gone | the same | the row as it was |
 * | 2 result | 0 | u32 request, u8 `RefusalCode`, the reason as UTF-8 |
 * | 3 status | 0 | u8 {@link TruthState}, u8 `RefusalCode`, u8 whether the player and all rows are here, u8 0,
 * f32 ms to the server and back (-1: unknown), i32 ms until the next attempt to reach it (0: none), its reason as
 * UTF-8 |
 * | 4 person | 0 | u32 handle, 16 bytes of the player's id, the name as UTF-8; before the first frame with that player,
 * and when the name changes |
 * | 5 players | 0 | for each player in sight: u32 handle (0: the own one), f64 x, y, z in units, f32 ms to the player
 * and back (-1: unknown), u8 {@link Ways}, u8 whether nothing was heard of the player for a second, u16 0, the state,
 * the input that led to it |
 * | 6 said | 0 | 16 bytes of the player's id, the text as UTF-8 |
 * | 7 refused | 0 | why the server refuses something that is no call, as UTF-8 |
 * | 8 photo tile, 9 photo state | 0 | the server's message (schema/egregore.fbs) |
 * | 10 part | its place in what `takePart` gives | what one of the game's parts tells its page |
 * | 11 broadcast | 0 | 16 bytes of the player's id, the text as UTF-8 |
 * | 12 shared | 0 | i32 length of the key in UTF-16, below 0: it is gone; the key and its value as UTF-8 |
 * | 13 prediction failed | 0 | the exception of a predicted reducer, as UTF-8 |
 */
export const RecordType = {
  Row: 0,
  RowGone: 1,
  Result: 2,
  Status: 3,
  Person: 4,
  Players: 5,
  Said: 6,
  Refused: 7,
  PhotoTile: 8,
  PhotoState: 9,
  Part: 10,
  Broadcast: 11,
  Shared: 12,
  PredictionFailed: 13,
} as const;
export const TruthState = { Down: 0, Greeting: 1, Live: 2, Refused: 3 } as const;
/** By which way another player's newest state came. */
export const Ways = ['direct', 'relay', 'server', 'others'] as const;
/** Bytes of a player in a players record, before the state. */
export const PLAYER_HEAD_BYTES = 36;

/** What C# exports; `boot.ts` takes the methods with C#'s capital initials. */
export interface TabExports {
  /** Connects; gives the player's id. Throws where the assembly has no game. */
  start(assembly: string, seed: string, name: string, socket: string, tables: string[], nowMs: number): string;
  step(nowMs: number, queues: number, input: Uint8Array): Uint8Array;
  /** Between two steps: what has come is read, and answered where an answer is due. */
  receive(nowMs: number, queues: number): void;
  /** Calls a reducer; gives the request's number, 0 when too many wait. */
  act(reducer: string, args: Uint8Array): number;
  /** Answers a query; both are FlatBuffers. */
  ask(query: string, args: Uint8Array): Uint8Array;
  /** How far rows are watched, in cells around the player's own. */
  view(cells: number): void;
  /** Sends a `PhotoRequest`; false: there is no session. */
  photo(request: Uint8Array): boolean;
  /** JSON of {@link LinkFigures}. */
  figures(): string;
  /** JSON of {@link StateTrace}. */
  trace(): string;
  /** Reports a player; false: no server, not near, or no fitting reason. */
  report(id: string, reason: string): boolean;
  meetingCode(): Uint8Array;
  meet(code: Uint8Array): boolean;
  /** Says something to all players; false: empty, too long, or too much. */
  say(text: string): boolean;
  /** Tells all other pages something; false: too long or too much. */
  broadcast(text: string): boolean;
  /** Sets a value of the shared map, or removes it with null; false: too long or too much. */
  share(key: string, value: string | null): boolean;
  /** Takes part in what the game brings along (`Game.Parts`), once that is loaded; gives the parts' names. */
  takePart(): string[];
  /** Asks one of them, by its place among the names. */
  askPart(part: number, question: Uint8Array): Uint8Array;
  /** The page goes. The next step, if there is one, connects again. */
  leave(nowMs: number, mayReturn: boolean): void;
}

/** How other players are reached. */
export interface LinkFigures {
  /** Movement ticks since the player came. */
  tick: number;
  /** Who decides movement. */
  authority: 'Server' | 'Hybrid' | 'Mesh';
  /** Players with a direct link, and those whom the server relays. */
  direct: number;
  relayed: number;
  /** Round trip to them over direct links, and by way of the server, median; null: unknown. */
  directMs: number | null;
  viaServerMs: number | null;
}

/** When own states left and others' newest were read, in milliseconds since the Unix epoch. */
export interface StateTrace {
  sent: { tick: number; atMs: number }[];
  heard: { peer: string; tick: number; atMs: number; path: 'Direct' | 'Relay' | 'Truth' }[];
}
