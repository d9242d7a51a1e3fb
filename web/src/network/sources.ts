// Reads the same things from either client core.
import type { Ghost, NetworkLink } from '../../npm/api';
import type { Cores } from '../client/cores';
import { camelCase } from '../client/description';
import type { NetworkSource } from '../client/monitoring';
import type { Point } from '../client/players';
import { RowFormat, type Row } from '../client/rows';
import { comparable, keyOf } from '../client/table';
import { fixedValue } from '../client/values';
import { viewOf } from '../interop/bytes';
import { readRecords } from '../interop/queue';
import { RecordType } from '../runtime/frame_generated';
import { Reader } from '../thin/delta';
import { readLayout, type Layout } from './deltas';

/** The most rows that {@link readGhosts} looks at. */
const ROWS_MAX = 512;
const ID_BYTES = 16;

/** Counters run from the core's start. NetworkFeed.cs writes this for .NET. */
export interface CoreStatus {
  leadMs: number;
  /** Null if the core predicts nothing. */
  corrections: number | null;
  rollback: {
    rollbacks: number;
    repeatedTicks: number;
    predictedTicks: number;
    inputDelayMs: number;
    avatarBytes: number;
  } | null;
  links: Pick<NetworkLink, 'id' | 'state'>[];
}

export function readStatus({ runtime, thin }: Cores): CoreStatus {
  return runtime
    ? (JSON.parse(runtime.tab.networkStatus()) as CoreStatus)
    : { leadMs: thin!.clock.leadMs, corrections: null, rollback: null, links: [] };
}

/** The layouts that the connection has brought so far, by the server's numbers of the tables. */
export function* readLayouts({ cores: { runtime, thin }, game }: NetworkSource): Iterable<[number, Layout]> {
  for (const [number, { layout }] of thin?.cache.sections ?? []) yield [number, readLayout(new Reader(layout), game)];
  for (const reader = new Reader(runtime?.tab.layouts() ?? new Uint8Array()); reader.at < reader.bytes.length;)
    yield [reader.varint(), readLayout(reader, game)];
}

/** See `NetworkMonitor.ghosts`. */
export function readGhosts({ world, game, cores, drawn: drawnTables }: NetworkSource, isRollback: boolean): Ghost[] {
  const records = cores.runtime ? readRecords(cores.runtime.tab.ghosts(ROWS_MAX)) : [];
  const onServer = new Map<unknown, Point>();
  for (const { type, body } of records) {
    if (type !== RecordType.Person) continue;
    const view = viewOf(body);
    const axis = (i: number) => view.getInt32(ID_BYTES + 4 * i, true) / 256;
    onServer.set(fixedValue('peer').read(view, 0), { x: axis(0), y: axis(1), z: axis(2) });
  }
  const visible = cores.thin?.visible;
  if (visible?.own) onServer.set(world.self, visible.own);
  for (const other of visible?.others.values() ?? []) onServer.set(other.peer, other);

  const ghosts: Ghost[] = [];
  // The state of `Still` and of `Controls` is a single byte, without a position.
  for (const player of game.motion.stateBytes > 1 ? world.players : []) {
    const server = onServer.get(player.id);
    if (server) ghosts.push({ table: null, key: player.id, drawn: copy(player), server: copy(server) });
  }

  let left = ROWS_MAX;
  game.tables.forEach(({ name, key, fields, smooth }, index) => {
    if (smooth.length === 0) return;
    const [table, keyName, paths] = [camelCase(name), camelCase(key), smooth.map(camelCase)];
    const [rows, smoother] = [world.tables[table]!, drawnTables[index]!.smoother!];
    const add = (row: Row | undefined, newest: unknown[] | undefined) => {
      const drawn = row && pointOf(paths, smoother.valuesOf(row));
      if (drawn)
        ghosts.push({ table, key: keyOf(row, keyName), drawn, server: (newest && pointOf(paths, newest)) ?? drawn });
    };
    if (isRollback) {
      const format = new RowFormat(fields);
      for (const { type, source, body } of records) {
        const confirmed = type === RecordType.Row && source === index && format.read(body);
        if (confirmed) add(rows.get(keyOf(confirmed, keyName)), smoother.valuesOf(confirmed));
      }
      return;
    }
    for (const row of rows) {
      if (left-- <= 0) break;
      add(row, smoother.newest(comparable(keyOf(row, keyName))));
    }
  });
  return ghosts;
}

/** The position among a row's smoothed fields: a struct with `x` and `y`, or else two numbers of such names. */
function pointOf(paths: string[], values: unknown[]): Point | undefined {
  const isPoint = (value: unknown): value is Point =>
    typeof (value as Point | null)?.x === 'number' && typeof (value as Point).y === 'number';
  const axis = (name: RegExp) => values[paths.findIndex((path) => name.test(path))];
  const point = [...values, { x: axis(/\bx$|X$/), y: axis(/\by$|Y$/), z: axis(/\bz$|Z$/) }].find(isPoint);
  return point && copy(point);
}

const copy = ({ x, y, z = 0 }: Point): Point => ({ x, y, z });
