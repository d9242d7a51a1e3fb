import type { CoreHost, Identity } from '../client/core';
import { camelCase } from '../client/description';
import { DrawnTable } from '../client/drawn';
import { GameEvent, type OnEvent } from '../client/events';
import { Players, type Player } from '../client/players';
import { logError, type Table } from '../client/table';
import { Timeline } from '../client/timeline';
import { EgregoreError, messageOf } from '../interop/errors';
import { nextTask } from '../interop/task';
import type { TabExports } from './frame';
import { FrameReader } from './records';

const SPEED_MAX = 16;
const TICKS_PER_TASK = 4;
/** Limits a frame's duration, so that a replay resumes where it was when the page was hidden. */
const FRAME_MS_MAX = 250;
/** A live replay starts this far before its end, and fetches more when only the shorter time is left. */
export const LIVE_SECONDS = 5;
const LIVE_LEFT_MS = 2000;

export interface ReplayOptions {
  seconds?: number | undefined;
  file?: Blob | undefined;
  live?: boolean | undefined;
}

/** A recorded match, with the tables, players and events of a world. api.d.ts documents its members. */
export class Replay {
  readonly file: Blob;
  startMs: number;
  endMs: number;
  readonly tables: Readonly<Record<string, Table>>;
  readonly events: Readonly<Record<string, OnEvent>>;
  isPlaying = false;
  isClosed = false;
  readonly #tab: TabExports;
  readonly #reader: FrameReader;
  readonly #timeline: Timeline;
  readonly #players: Players;
  /** The changes of rows since the last frame. Each applies itself, and may return its notification. */
  readonly #changes: (() => (() => void) | undefined)[] = [];
  #timeMs = 0;
  #speed = 1;
  #steppedMs: number | undefined;
  #fetchNewest: (() => Promise<Uint8Array>) | undefined;
  #nextFetchMs = 0;

  /** Throws an EgregoreError if .NET cannot play the file. */
  constructor(tab: TabExports, identity: Identity, host: CoreHost, bytes: Uint8Array<ArrayBuffer>) {
    const { tables, events, motion } = identity.game;
    [this.#tab, this.file, this.#players] = [tab, new Blob([bytes]), new Players(motion, '', '')];
    const timeline = (this.#timeline = new Timeline(identity.game, DrawnTable));
    const gameEvents = events.map(({ fields }) => new GameEvent(fields));
    this.tables = Object.fromEntries(tables.map(({ name }, i) => [camelCase(name), timeline.tables[i]!]));
    this.events = Object.fromEntries(events.map(({ name }, i) => [camelCase(`on_${name}`), gameEvents[i]!.on]));
    this.#reader = new FrameReader(identity, {
      ...host,
      row: (table, row, exists, timing) => this.#changes.push(() => timeline.change(table, row, exists, timing)),
      event: (event, body) => timeline.addEvent(() => gameEvents[event]?.raise(body)),
    });
    [this.startMs, this.endMs] = orRefuse(() => [...tab.openReplay(bytes)] as [number, number]);
    for (const [member, value] of Object.entries({ ...this.events, ...this.tables }))
      if (!(member in this) && member !== 'then') Object.defineProperty(this, member, { value, enumerable: true });
  }

  /** Plays its last seconds. The way from a keyframe is simulated in short tasks, so the live game keeps its frames. */
  async begin(seconds: number): Promise<void> {
    const timeMs = Math.max(this.startMs, this.endMs - 1000 * seconds);
    for (; this.#timeMs < timeMs && !this.isClosed; await nextTask()) this.#moveTo(timeMs, true, TICKS_PER_TASK);
    this.isPlaying = !this.isClosed;
  }

  get timeMs(): number {
    return this.#timeMs;
  }

  get players(): readonly Player[] {
    return this.#players.all;
  }

  get speed(): number {
    return this.#speed;
  }

  set speed(speed: number) {
    if (!(speed > 0 && speed <= SPEED_MAX))
      throw new RangeError(`A replay's speed must be above 0 and at most ${SPEED_MAX}.`);
    this.#speed = speed;
  }

  play(): void {
    if (this.#timeMs >= this.endMs && !this.#fetchNewest) this.seek(this.startMs);
    this.isPlaying = true;
  }

  pause(): void {
    this.isPlaying = false;
  }

  seek(timeMs: number): void {
    if (Number.isNaN(Number(timeMs))) throw new TypeError('seek takes a time between startMs and endMs.');
    if (this.isClosed) throw new EgregoreError('bad-replay', 'This replay is closed.');
    this.#moveTo(Number(timeMs), true);
  }

  close(): void {
    [this.isClosed, this.isPlaying] = [true, false];
  }

  nameOf(id: string): string {
    const row = this.tables['keptNames']?.get(id) ?? this.tables['keptBots']?.get(id) ?? this.tables['npcs']?.get(id);
    return (row?.['name'] as string | undefined) || id.slice(0, 6);
  }

  /** Makes the replay live, so that it follows the match. */
  follow(fetchNewest: () => Promise<Uint8Array>): void {
    this.#fetchNewest = fetchNewest;
  }

  /** Called in each step of the world. */
  step(nowMs: number): void {
    const passedMs = Math.min(FRAME_MS_MAX, nowMs - (this.#steppedMs ?? nowMs));
    this.#steppedMs = nowMs;
    if (!this.isPlaying || this.isClosed) return;
    try {
      this.#moveTo(this.#timeMs + passedMs * this.#speed, false);
      if (this.#fetchNewest) void this.#extend(this.#fetchNewest, nowMs);
      else if (this.#timeMs >= this.endMs) this.pause();
    } catch (error) {
      // Only the replay is closed; the live game continues.
      this.close();
      logError(error);
    }
  }

  async #extend(fetchNewest: () => Promise<Uint8Array>, nowMs: number): Promise<void> {
    if (nowMs < this.#nextFetchMs || this.endMs - this.#timeMs > LIVE_LEFT_MS) return;
    this.#nextFetchMs = Infinity;
    // Without a connection it waits at its end, and world.status says why.
    const file = await fetchNewest().catch(() => undefined);
    this.#nextFetchMs = nowMs + LIVE_LEFT_MS / 2;
    if (!file || this.isClosed) return;
    [this.startMs, this.endMs] = [...this.#tab.extendReplay(file)] as [number, number];
    // After a pause or an outage, it catches up.
    const liveMs = this.endMs - 1000 * LIVE_SECONDS;
    if (this.#timeMs < liveMs - LIVE_LEFT_MS) this.seek(liveMs);
  }

  #moveTo(timeMs: number, isSeek: boolean, ticksMax = 2 ** 31 - 1): void {
    const frame = this.#reader.read(orRefuse(() => this.#tab.moveReplay(timeMs, isSeek, ticksMax)));
    this.#timeMs = frame.timeMs;
    // A seek discards the interpolation history.
    const changed = this.#timeline.draw(isSeek ? { ...frame, smoothTimeMs: Infinity } : frame, this.#changes.splice(0));
    this.#players.show(frame.players.map((player) => ({ ...player, name: this.nameOf(player.id) })));
    for (const notify of [...changed, ...this.#timeline.takeEvents()]) notify();
  }
}

function orRefuse<Result>(run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    throw new EgregoreError('bad-replay', messageOf(error));
  }
}
