import type { CoreHost, Frame, Identity } from '../client/core';
import type { Player, PlayerSample } from '../client/players';
import { RowFormat } from '../client/rows';
import { AT_ONCE, type EventTiming } from '../client/timing';
import { fromUtf8, viewOf } from '../interop/bytes';
import { RECORD_HEAD_BYTES } from '../interop/queue';
import * as format from './frame_generated';
import { NeighbourPath, RecordType } from './frame_generated';
import { dev } from './dev';
import { ForwardedRows } from './forwarded';

/** The further seats on this device have the highest handles; see `PlayerFeed`. */
const SEAT_HANDLE_MIN = 2 ** 31;

const ROUTES = {
  [NeighbourPath.Direct]: 'direct',
  [NeighbourPath.Server]: 'server',
} as const satisfies Record<(typeof NeighbourPath)[keyof typeof NeighbourPath], Player['way']>;

/** By `HostWarning` in C#. */
const WARNINGS = [
  'The host has played an input that you did not make.',
  'The host plays your inputs late or not at all. A bad connection can cause this too.',
  'The host’s game differs from what the rules give.',
  'The host sends nothing that your device can check.',
];

/** Reads the records that a step of .NET returns. */
export class FrameReader {
  onReplay: ((file: Uint8Array<ArrayBuffer>) => void) | undefined;
  onSeatEnd: ((id: string, code: number, text: string) => void) | undefined;
  onPredictionProblem: ((text: string) => void) | undefined;
  readonly #host: CoreHost;
  readonly #formats: readonly RowFormat[];
  readonly #forwarded: ForwardedRows;
  readonly #stateBytes: number;
  /** By handle; 0 is the local player. */
  #people: Map<number, { id: string; name: string }>;
  #rowTiming = AT_ONCE;
  #eventTiming: EventTiming | undefined;
  /** The resolvers of unsettled predicted events, by number, and the outcome of the next event. */
  readonly #settles = new Map<number, (isConfirmed: boolean) => void>();
  #outcome: Promise<boolean> | undefined;

  constructor({ game, self, name }: Identity, host: CoreHost) {
    this.#host = host;
    this.#formats = game.tables.map(({ fields }) => new RowFormat(fields));
    this.#forwarded = new ForwardedRows(game, host);
    this.#stateBytes = game.motion.stateBytes + game.motion.inputBytes;
    this.#people = new Map([[0, { id: self, name }]]);
  }

  read(bytes: Uint8Array): Frame {
    const times = { timeMs: 0, smoothTimeMs: 0, playersTimeMs: 0, delayMs: 0 };
    const frame: Frame = { ...times, rttMs: null, isReady: false, isSilent: false, players: [] };
    const view = viewOf(bytes);
    for (let at = 0; at < bytes.length;) {
      const source = view.getUint16(at, true);
      const type = view.getUint8(at + 2);
      const start = at + RECORD_HEAD_BYTES;
      at = start + view.getUint32(at + 4, true);
      // Rows are the bulk of a frame, and are read in place.
      if (type === RecordType.Row || type === RecordType.RowGone)
        this.#host.row(source, this.#formats[source]!.readView(view, start), type === RecordType.Row, this.#rowTiming);
      else this.#readRecord(frame, source, type, bytes.subarray(start, at));
    }
    return frame;
  }

  #readRecord(frame: Frame, source: number, type: number, body: Uint8Array): unknown {
    const [host, view] = [this.#host, viewOf(body)];
    const text = (start: number) => fromUtf8(body.subarray(start));
    switch (type) {
      case RecordType.Forwarded:
        return this.#forwarded.onDelta(body, source === 1);
      case RecordType.ForwardingEnd:
        return this.#forwarded.ended.add(source);
      case RecordType.RowTime:
        return (this.#rowTiming = format.readRowTimeHead(view));
      case RecordType.EventTime:
        return (this.#eventTiming = format.readEventTimeHead(view));
      case RecordType.Clock:
        return Object.assign(frame, format.readClockHead(view));
      case RecordType.Event:
        host.event(source, body, this.#eventTiming, this.#outcome);
        return (this.#eventTiming = this.#outcome = undefined);
      case RecordType.Predicted: {
        const { number } = format.readPredictionHead(view);
        return (this.#outcome = new Promise((resolve) => this.#settles.set(number, resolve)));
      }
      case RecordType.Settled: {
        const { number, isConfirmed } = format.readPredictionHead(view);
        this.#settles.get(number)?.(isConfirmed);
        return this.#settles.delete(number);
      }
      case RecordType.Replay:
        return this.onReplay?.(body.slice());
      case RecordType.Result: {
        const { request, code } = format.readResultHead(view);
        const rest = body.slice(format.RESULT_HEAD_BYTES);
        return host.settle(request, code, code ? fromUtf8(rest) : '', rest);
      }
      case RecordType.Status: {
        const { code, rttMs, isReady, isSilent } = format.readStatusHead(view);
        Object.assign(frame, { rttMs: rttMs < 0 ? null : rttMs, isReady, isSilent });
        return code && host.giveUp(code, text(format.STATUS_HEAD_BYTES));
      }
      case RecordType.Person: {
        const { handle, id } = format.readPersonHead(view);
        return this.#people.set(handle, { id, name: text(format.PERSON_HEAD_BYTES) });
      }
      case RecordType.SeatEnd: {
        const { id, code } = format.readSeatEndHead(view);
        return this.onSeatEnd?.(id, code, text(format.SEAT_END_HEAD_BYTES));
      }
      case RecordType.Players:
        return (frame.players = this.#readPlayers(view));
      case RecordType.Said:
        return host.said(format.readSenderHead(view).id, text(format.SENDER_HEAD_BYTES));
      case RecordType.Refused:
        return host.notice(text(0));
      case RecordType.ModuleMessage:
        return host.module(source, 'messages', body.slice());
      case RecordType.ModuleEvent:
        return host.module(source, 'events', body.slice());
      case RecordType.Warning:
        return host.warn?.(WARNINGS[source]!);
      case RecordType.PredictionProblem:
        return this.onPredictionProblem?.(text(0));
      case RecordType.GameError:
        dev?.fail(text(0));
        return console.error(text(0));
      default:
        throw new RangeError(`.NET has returned a record of the unknown type ${type}`);
    }
  }

  #readPlayers(view: DataView): PlayerSample[] {
    const [players, people] = [[] as PlayerSample[], this.#people];
    this.#people = new Map();
    for (let at = 0; at < view.byteLength; at += format.PLAYER_HEAD_BYTES + this.#stateBytes) {
      const { x, y, z, handle, rttMs, path, isStale, isCorrected } = format.readPlayerHead(view, at);
      const person = people.get(handle)!;
      this.#people.set(handle, person);
      const isOther = handle > 0 && handle < SEAT_HANDLE_MIN;
      players.push({
        id: person.id,
        name: person.name,
        x,
        y,
        z,
        way: isOther ? ROUTES[path as keyof typeof ROUTES] : null,
        latencyMs: isOther && rttMs >= 0 ? rttMs : null,
        isStale,
        isCorrected,
        state: new DataView(view.buffer, view.byteOffset + at + format.PLAYER_HEAD_BYTES),
      });
    }
    return players;
  }
}
