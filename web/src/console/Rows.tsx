import { useMemo, useState } from 'react';
import { formatCount } from '../ui/format';
import { LIVE_MS, roomPath, useApi } from './api';
import { matching, Rows, textOf, type Row } from './changes';
import { Card, PlayerLink, Problem, Table } from './parts';
import type { RoomDetails, TableInfo } from './types';

const ROWS_SHOWN = 200;
/** A large table is read less often: one second for this many rows. */
const ROWS_PER_SECOND = 2_000;
const BUILT_IN = /^(kept_|leaderboard_views$)/;

const isPlayer = (value: unknown): value is string => typeof value === 'string' && /^[0-9a-f]{32}$/.test(value);

/** A room's tables, as the server has them or as one player sees them. Changed values are highlighted. */
export function RoomRows({ details, firstFilter }: { details: RoomDetails; firstFilter: string }) {
  const [filter, setFilter] = useState(firstFilter);
  const [chosen, setChosen] = useState('');
  const [viewer, setViewer] = useState('');
  const tables = details.tables.toSorted((a, b) => +BUILT_IN.test(a.name) - +BUILT_IN.test(b.name));
  const table = tables.find(({ name }) => name === chosen) ?? tables[0]!;
  const names = new Map(details.players.map(({ peer, name }) => [peer, name]));
  const path = `${roomPath(details.summary.room)}/tables/${table.name}${viewer && `?as=${viewer}`}`;
  return (
    <Card title="Rows">
      <div className="fields">
        <label>
          Table
          <select value={table.name} onChange={(event) => setChosen(event.target.value)}>
            {tables.map(({ name, rows }) => (
              <option key={name} value={name}>
                {name} ({formatCount(rows)})
              </option>
            ))}
          </select>
        </label>
        <label>
          View as
          <select value={viewer} onChange={(event) => setViewer(event.target.value)}>
            <option value="">The server (all rows)</option>
            {[...names].map(([peer, name]) => (
              <option key={peer} value={peer}>
                {name || peer}
              </option>
            ))}
            {viewer && !names.has(viewer) && <option value={viewer}>A player who has left</option>}
          </select>
        </label>
      </div>
      <input
        type="search"
        value={filter}
        aria-label="Filter rows"
        placeholder="Filter"
        onChange={(event) => setFilter(event.target.value)}
      />
      <LiveRows key={path} filter={filter} path={path} table={table} names={names} />
    </Card>
  );
}

function LiveRows(props: { path: string; table: TableInfo; names: Map<string, string>; filter: string }) {
  const { path, table, names, filter } = props;
  const { data, error } = useApi<Row[]>(path, LIVE_MS * Math.min(5, Math.ceil((table.rows + 1) / ROWS_PER_SECOND)));
  const [changes] = useState(() => new Rows(table.key));
  useMemo(() => data && changes.update(data, performance.now()), [data]);
  const found = data && matching(data, filter, (value) => `${textOf(value)} ${names.get(value as string) ?? ''}`);
  const notes = [
    found && `${formatCount(Math.min(found.length, ROWS_SHOWN))} of ${formatCount(table.rows)} rows.`,
    table.isPrivate && 'Players see none of them.',
    table.hasHiddenRows && 'Each player sees only some of them.',
    table.isShared && "All rooms share this table, and this room holds only a part. A player's page has all its rows.",
  ];
  return (
    <>
      <Problem error={error} />
      <p className="small" id="rows-note">
        {notes.filter(Boolean).join(' ')}
      </p>
      <RowTable
        id="rows"
        rows={found?.slice(0, ROWS_SHOWN)}
        names={names}
        hasChanged={(row, column) => changes.hasChanged(row, column, performance.now())}
      />
    </>
  );
}

export function RowTable(props: {
  id: string;
  rows: readonly Row[] | undefined;
  names: Map<string, string>;
  hasChanged?: (row: Row, column: string) => boolean;
}) {
  const show = (value: unknown) =>
    isPlayer(value) ? <PlayerLink id={value} name={props.names.get(value) ?? ''} /> : textOf(value);
  return (
    <Table
      id={props.id}
      label="Rows"
      empty="No rows."
      rows={props.rows}
      columns={Object.keys(props.rows?.[0] ?? {}).map((column) => [
        column,
        (row: Row) => (
          <span className={`text ${props.hasChanged?.(row, column) ? 'changed' : ''}`}>{show(row[column])}</span>
        ),
      ])}
    />
  );
}
