// The calls from TypeScript to C# (`src/Egregore.Browser`). `step` returns records, packed as interop/queue.ts packs
// them. FrameFormat.cs defines their bodies, and frame_generated.ts reads them.

/** What C# exports; `boot.ts` takes the methods with C#'s capital initials. */
export interface TabExports {
  /** See rehearsal.ts. `rehearse` runs one slice, and returns false if nothing was left. */
  rehearseStart(type: string, seed: string, tables: string[], defersModules: boolean): void;
  rehearseTakeOver(session: Uint8Array, known: Uint8Array, nowMs: number): void;
  rehearse(): boolean;
  /** Creates the client core. Records name tables and modules by their indexes in these lists. */
  start(
    type: string,
    seed: string,
    name: string,
    room: string,
    tables: string[],
    modules: string[],
    defersModules: boolean,
    isSpectator: boolean,
    roomOptions: Uint8Array,
    nowMs: number,
  ): void;
  /** Reports frames to the CPU budget, and returns the level of prediction. `fixedLevel` is -1 for none. */
  charge(frames: number, passedMs: number, busyMs: number, fixedLevel: number): number;
  /** Loads a new build of the game's assembly, which later calls of `start` use. */
  loadRules(assembly: Uint8Array): void;
  /** See takeover.ts. */
  takeOver(session: Uint8Array, known: Uint8Array, nowMs: number): void;
  step(nowMs: number, queues: number, input: Uint8Array): Uint8Array;
  /** Records a change of input between two steps, and sends it if its tick is still open. */
  sample(nowMs: number, input: Uint8Array): void;
  /** Reads and answers incoming messages between two steps. */
  receive(nowMs: number, queues: number): void;
  /** Calls a reducer. Returns the request's number, or 0 if too many calls wait. */
  act(reducer: string, args: Uint8Array, seat: number): number;
  /** Asks for a further seat, and returns its id. */
  addSeat(name: string, number: number): string;
  moveSeat(number: number, nowMs: number, input: Uint8Array): void;
  leaveSeat(number: number): void;
  /** Runs a query. Its arguments and result are FlatBuffers. */
  ask(query: string, args: Uint8Array): Uint8Array;
  /** False: there is no session, or the game has no rollback. A record brings the answer. */
  requestReplay(seconds: number): boolean;
  /** Replaces the open replay, and returns the times of its start and its end. Throws if it cannot be played. */
  openReplay(file: Uint8Array): Float64Array;
  /** Appends a newer file of the same match to the open replay, and returns its new start and end. */
  extendReplay(file: Uint8Array): Float64Array;
  /** Returns records, as `step` does. */
  moveReplay(timeMs: number, isSeek: boolean, ticksMax: number): Uint8Array;
  /** Moves a spectator's camera, in units. */
  lookAt(x: number, y: number, z: number): void;
  /** An upper bound on the local player's speed, in units per second. */
  topSpeed(): number;
  /** JSON of `LinkMetrics`. */
  figures(): string;
  /** Sends a probe on each direct link, and as a datagram to the server. False: there is no datagram channel. */
  probe(id: number): boolean;
  /** JSON of `CoreStatus` in network/sources.ts, which also reads the next two. */
  networkStatus(): string;
  layouts(): Uint8Array;
  ghosts(rowsMax: number): Uint8Array;
  /** Ends the recording that the calls above have begun. */
  stopInspecting(): void;
  /** JSON of `Trace` in npm/api.d.ts. */
  trace(): string;
  /** Reports a player. Returns false if there is no connection, the player is not near, or the reason is invalid. */
  report(id: string, reason: string): boolean;
  linkWithStrangers(isAgreed: boolean): void;
  meetingCode(): Uint8Array;
  meet(code: Uint8Array): boolean;
  /** Sends a chat message. Returns false if it is empty, too long or rate limited. */
  say(text: string): boolean;
  /** Starts the client parts of the game's modules. Call it once, when their assemblies are loaded. */
  startModules(): void;
  /** False: there is no session, the message is too long, or the rate limit is reached. */
  sendToModule(module: string, message: Uint8Array): boolean;
  /** Throws if the module has no client part running. */
  requestModule(module: string, request: Uint8Array): Uint8Array;
  /** Tells the server and the other players that this player leaves. */
  leave(nowMs: number, mayReturn: boolean): void;
}
