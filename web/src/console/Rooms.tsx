import { useContext, useState } from 'react';
import { formatCount, formatMs } from '../ui/format';
import { act, LIVE_MS, Operator, useApi } from './api';
import { DialogButton, percent, perSecond, Problem, RoomLink, roomTitle, Silent, Table } from './parts';
import type { RoomList, RoomSummary } from './types';

export function RoomsPage() {
  const [sort, setSort] = useState('cpu');
  const [find, setFind] = useState('');
  const { data, error } = useApi<RoomList>(`console/rooms?${new URLSearchParams({ sort, find })}`, 2 * LIVE_MS);
  const name = find.trim().toLowerCase();
  return (
    <>
      <div className="bar">
        <h1>Rooms</h1>
        <input
          type="search"
          aria-label="Room name"
          placeholder="Room name"
          onChange={(event) => setFind(event.target.value)}
        />
      </div>
      <Problem error={error} />
      <Silent nodes={data?.silent} />
      <article>
        <RoomTable rooms={data?.rooms} sort={sort} onSort={setSort} />
        <p className="small">
          {data && `${formatCount(data.rooms.length)} of ${formatCount(data.count)} running. `}
          {data?.count === 0 && /^[a-z0-9-]+$/.test(name) ? (
            <>
              If it sleeps, open <RoomLink room={name} /> to wake it.
            </>
          ) : (
            'Rooms that sleep are not listed. CPU is in percent of a core.'
          )}
        </p>
      </article>
    </>
  );
}

/** Without `onSort`, it has only the main columns. */
export function RoomTable(props: { rooms: RoomSummary[] | undefined; sort?: string; onSort?: (sort: string) => void }) {
  const { isCluster } = useContext(Operator);
  const isFull = props.onSort !== undefined;
  const by = (sort: string) => (isFull ? sort : undefined);
  const alarm = (count: number) => <span className={count > 0 ? 'bad' : ''}>{formatCount(count)}</span>;
  return (
    <Table
      {...props}
      id="rooms"
      label="Rooms"
      empty="No such room is running."
      rows={props.rooms}
      keyOf={({ room, node }) => room + node}
      columns={[
        ['Room', ({ room }) => <RoomLink room={room} />],
        ['CPU', ({ load }) => percent(load.cpuPercent), by('cpu')],
        ['Players', ({ load }) => formatCount(load.players), by('players')],
        ['Traffic', ({ load }) => perSecond(load.bytesInPerSecond + load.bytesOutPerSecond), by('traffic')],
        ['Errors', ({ errors }) => alarm(errors), by('errors')],
        isFull && ['Suspects', ({ suspects }) => alarm(suspects), 'suspects'],
        isFull && ['Longest tick', ({ load }) => formatMs(load.tickMsMax)],
        isFull && isCluster && ['Node', ({ node }) => node],
      ]}
    />
  );
}

export function Announce({ room }: { room?: string }) {
  return (
    <DialogButton
      label="Announce"
      title={`Send an announcement to ${room ? roomTitle(room) : 'all players'}`}
      action={async ({ text }) => {
        const sent = await act<{ recipients: number; silent: string[] }>('POST', 'console/announcements', {
          text,
          room,
        });
        const missed = sent.silent.length > 0 ? ` No answer from ${sent.silent.join(', ')}.` : '';
        return `Sent to ${formatCount(sent.recipients)} ${sent.recipients === 1 ? 'player' : 'players'}.${missed}`;
      }}
    >
      <label>
        Message
        <input name="text" required maxLength={200} autoComplete="off" />
      </label>
    </DialogButton>
  );
}
