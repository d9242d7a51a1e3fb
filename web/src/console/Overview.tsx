import { useContext, useState } from 'react';
import { formatCount, formatMs } from '../ui/format';
import { Chart } from './Chart';
import { LastCopy } from './LastCopy';
import { Mesh } from './Mesh';
import { Draining, Nodes, Versions } from './Nodes';
import { Announce, RoomTable } from './Rooms';
import { LIVE_MS, Operator, roomPath, SLOW_MS, useApi } from './api';
import { Card, percent, perSecond, Problem, RoomLink, Silent, Tile } from './parts';
import type { DailyPlayers, HistoryPoint, HistoryReport, Overview, RoomDetails, RoomList, WorldLoad } from './types';

const DAY_MS = 86_400_000;
const DAYS_SHOWN = 30;
const POINTS_MIN = 30;
const ROOMS_SHOWN = 7;

const amount = (value: number) =>
  value.toLocaleString('en', value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });
const dollars = (value: number) =>
  `$${value.toLocaleString('en', value < 1 ? { maximumSignificantDigits: 2 } : { minimumFractionDigits: 2, maximumFractionDigits: 2 })}`;

export function OverviewPage() {
  const [range, setRange] = useState('hour');
  const { data: now, error } = useApi<Overview>('console/overview', 2 * LIVE_MS);
  const history = useApi<HistoryReport>(`console/history?range=${range}`, SLOW_MS).data;
  const days = fillDays(useApi<DailyPlayers[]>('console/days', SLOW_MS).data ?? []);
  const busiest = useApi<RoomList>('console/rooms?sort=cpu', 2 * LIVE_MS).data;
  const { isCluster } = useContext(Operator);
  const [total, bill, last] = [now?.total, history?.bill, `in the last ${range}`];
  const relayed = Math.max(0, ...(now?.nodes.map((node) => node.relayedPercent) ?? []));
  const chart = { points: sinceFirstUse(history?.points), time: (point: HistoryPoint) => point.timeMs };
  return (
    <>
      <div className="bar">
        <h1>Overview</h1>
        <Announce />
      </div>
      <Problem error={error} />
      <Silent nodes={now?.silent} />
      {now?.closed.map(({ room, problem }) => (
        <p key={room} role="alert" className="problem">
          <RoomLink room={room} />: {problem}
        </p>
      ))}
      <Draining loads={now?.nodes} />
      <LastCopy atMs={now?.lastCopyMs} />
      {relayed > 50 && (
        <p role="alert" className="problem">
          The server relays {relayed} % of the traffic between players, because they have no direct links. Make sure
          that they can reach its UDP port. Strict NATs and hidden addresses need a TURN server.
        </p>
      )}
      <section className="tiles" aria-label="Now">
        <Tile
          title="Players"
          value={total && formatCount(total.players)}
          note={`${formatCount(days.at(-1)!.players)} today`}
        />
        <Tile
          title="Rooms"
          value={now && formatCount(now.rooms)}
          note={total && `${percent(total.cpuPercent)} of a core`}
        />
        <Tile
          title="Errors"
          value={history && formatCount(history.points.reduce((sum, point) => sum + point.errors, 0))}
          note={last}
        />
        <Tile
          title="Sent"
          value={total && perSecond(total.bytesOutPerSecond)}
          note={total && `${perSecond(total.bytesInPerSecond)} received`}
        />
        <DirectLinks load={total} />
        <Tile
          title="Cost of a player-hour"
          value={bill?.dollarsPerPlayerHour === undefined ? null : dollars(bill.dollarsPerPlayerHour)}
          note={last}
        />
      </section>
      <div className="columns">
        <Spotlight />
        <Card title="Busiest rooms" aside={<a href="#/rooms">All rooms</a>}>
          <RoomTable rooms={busiest?.rooms.slice(0, ROOMS_SHOWN)} />
        </Card>
      </div>
      <div className="bar">
        <h2>History</h2>
        <select aria-label="Period" value={range} onChange={(event) => setRange(event.target.value)}>
          {['hour', 'day', 'month'].map((name) => (
            <option key={name} value={name}>
              Last {name}
            </option>
          ))}
        </select>
      </div>
      <div className="charts">
        <Chart
          {...chart}
          title="Players and rooms"
          format={amount}
          series={{ players: (p) => p.players, rooms: (p) => p.rooms }}
        />
        <Chart
          {...chart}
          title="Tick time"
          format={formatMs}
          series={{ longest: (p) => p.tickMsMax, mean: (p) => p.tickMsMean }}
        />
        <Chart
          {...chart}
          title="Traffic"
          format={perSecond}
          series={{ sent: (p) => p.bytesOutPerSecond, received: (p) => p.bytesInPerSecond }}
        />
        <Chart
          {...chart}
          title="CPU, in percent of a core"
          format={percent}
          series={{ servers: (p) => p.cpuPercent }}
        />
        <Chart {...chart} title="Errors" format={amount} series={{ errors: (p) => p.errors }} />
        <Chart {...chart} title="Share of direct links" format={percent} series={{ direct: (p) => p.directPercent }} />
        <Chart
          title="Daily players"
          isDaily
          points={days}
          time={(day) => day.dayMs}
          format={amount}
          series={{ players: (day) => day.players, new: (day) => day.newcomers }}
        />
        <Card title={`Bill ${last}`}>
          <p className="value">{bill ? dollars(bill.dollars) : '–'}</p>
          {bill && (
            <p>
              {amount(bill.gigabytesSent)} GB sent at $0.09, and {amount(bill.coreHours)} core-hours at $0.04, for{' '}
              {amount(bill.playerHours)} player-hours.
            </p>
          )}
          <p className="small">This leaves out page downloads, packet headers, storage and idle capacity.</p>
        </Card>
      </div>
      {isCluster ? <Nodes loads={now?.nodes ?? []} /> : <Versions loads={now?.nodes} />}
    </>
  );
}

/** Both ends report a link, at different times. It counts from the first report. */
function DirectLinks({ load }: { load: WorldLoad | undefined }) {
  const all = Math.ceil((load?.links ?? 0) / 2);
  const direct = Math.ceil((load?.directLinks ?? 0) / 2);
  return (
    <Tile
      title="Direct links"
      value={load && formatCount(direct)}
      note={load && (all ? `of ${formatCount(all)} between players` : 'no players are linked')}
    />
  );
}

/** The mesh of the room with the most suspects, or else with the most players. */
function Spotlight() {
  const room = useApi<RoomList>('console/rooms?sort=suspects', 2 * LIVE_MS).data?.rooms[0]?.room;
  const { data } = useApi<RoomDetails>(room ? roomPath(room) : null, LIVE_MS);
  return (
    <Card title="Mesh" aside={data && <RoomLink room={data.summary.room} />}>
      {data && <Mesh key={data.summary.room} room={data} />}
    </Card>
  );
}

/** Leaves out the empty start of a period, so that a new server's charts are more than a spike. */
function sinceFirstUse(points: HistoryPoint[] = []): HistoryPoint[] {
  const first = points.findIndex(({ cpuPercent, players, errors }) => cpuPercent + players + errors > 0);
  return points.slice(Math.max(0, Math.min(first - 1, points.length - POINTS_MIN)));
}

/** The last days in UTC, including those without players. */
function fillDays(days: DailyPlayers[]): DailyPlayers[] {
  const todayMs = Math.floor(Date.now() / DAY_MS) * DAY_MS;
  return Array.from({ length: DAYS_SHOWN }, (_, i) => todayMs - (DAYS_SHOWN - 1 - i) * DAY_MS).map(
    (dayMs) => days.find((day) => day.dayMs === dayMs) ?? { dayMs, players: 0, newcomers: 0 },
  );
}
