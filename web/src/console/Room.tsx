import useSWR from 'swr';
import type { GameDescription } from '../client/description';
import { formatBytes, formatCount, formatMs } from '../ui/format';
import { CallForm } from './Call';
import { Incidents } from './Incidents';
import { Mesh } from './Mesh';
import { Modules } from './Modules';
import { Announce } from './Rooms';
import { RoomRows } from './Rows';
import { act, download, LIVE_MS, MAIN, roomPath, useApi } from './api';
import {
  Button,
  Card,
  DialogButton,
  percent,
  perSecond,
  PlayerLink,
  Problem,
  ReasonField,
  RoomLink,
  roomTitle,
  since,
  Table,
  Tabs,
  timeOf,
} from './parts';
import type { LogLine, RoomDetails, ZoneInfo } from './types';

/** The label for each `LoadStep` in src/Egregore.Server.Core/Zones/LoadShedder.cs. */
const LOAD_STEPS: Record<string, string> = {
  Normal: 'no',
  FewerUpdates: '1 of 3: fewer distant updates',
  NoExtras: '2 of 3: no pictures',
  TimeDilation: '3 of 3: slower time',
};

const CONNECTIONS = {
  'Another country': 'delay=60&jitter=10',
  'Another continent': 'delay=150&jitter=40&loss=2',
  'A train': 'delay=400&jitter=300&loss=10',
};

export function RoomPage({ room, tab, filter }: { room: string; tab: string; filter: string }) {
  const { data, error } = useApi<RoomDetails>(roomPath(room), LIVE_MS);
  const isAsleep = error?.status === 404;
  const details = isAsleep ? undefined : data;
  const at = (name: string) => `#/rooms/${room}/${name}`;
  const load = details?.summary.load;
  return (
    <>
      <div className="bar">
        <h1>{roomTitle(room)}</h1>
        {isAsleep && <Button label="Wake it" action={() => act('POST', `${roomPath(room)}/wake`)} />}
        {details?.hasReplay && (
          <Button
            label="Download the replay"
            role="auditor"
            action={() => download(`${roomPath(room)}/replay`, `${room}.replay`)}
          />
        )}
        {details && <Announce room={room} />}
        {room !== MAIN && <Close room={room} />}
      </div>
      {load && (
        <p className="small" id="room-load">
          Players: {formatCount(load.players)} · CPU: {percent(load.cpuPercent)} · Longest tick in this second:{' '}
          {formatMs(load.tickMsMax)} · Sent: {perSecond(load.bytesOutPerSecond)} · Errors:{' '}
          {formatCount(details.summary.errors)}
          {details.summary.node && ` · Node: ${details.summary.node}`}
        </p>
      )}
      {load?.lastLateTick && (
        <p className="small" id="room-late">
          Last late tick: {since(load.lastLateTick.atMs)} ago, after {formatMs(load.lastLateTick.latencyMs)} · Cause:{' '}
          {load.lastLateTick.cause}, {formatMs(load.lastLateTick.causeMs)}
        </p>
      )}
      <Tabs
        label="Parts of the room"
        current={at(tab)}
        links={[
          [at(''), 'Mesh and players'],
          [at('rows'), 'Rows'],
          [at('log'), 'Log'],
          [at('modules'), 'Modules'],
        ]}
      />
      <Problem error={error} />
      {tab === 'log' && <Log room={room} />}
      {details && tab === '' && <Players details={details} />}
      {details && tab === 'modules' && <Modules room={room} />}
      {details && tab === 'rows' && (
        <div className="columns wide-left">
          <RoomRows details={details} firstFilter={filter} />
          <Card title="Call a reducer">
            <CallForm room={room} players={details.players} />
          </Card>
        </div>
      )}
    </>
  );
}

function Close({ room }: { room: string }) {
  return (
    <DialogButton
      label="Close the room"
      title={`Close ${room}`}
      action={async (form) => {
        await act('POST', `${roomPath(room)}/close`, form);
        location.hash = '#/rooms';
      }}
    >
      <p>
        Its players are disconnected, the game's OnRoomEnd runs, and <strong>its rows are deleted for good</strong>.
        Account rows stay.
      </p>
      <ReasonField label="Reason, which the players read" />
    </DialogButton>
  );
}

const fetchGame = async (address: string) => (await fetch(address)).json() as Promise<GameDescription>;

function Players({ details }: { details: RoomDetails }) {
  const { room } = details.summary;
  const play = room === MAIN ? './?' : `./?room=${room}&`;
  const { data: game } = useSWR('./_egregore/game.json', fetchGame);
  const links = (peer: string, kind: string) =>
    details.mesh.links.filter((link) => link.kind === kind && (link.a === peer || link.b === peer)).length;
  return (
    <>
      <div className="columns">
        <Card title="Mesh">
          <Mesh room={details} />
        </Card>
        <Card title="Anti-cheat">
          <Incidents incidents={details.incidents} />
        </Card>
      </div>
      <Card title="Players">
        <Table
          id="players"
          label="Players"
          empty="Nobody is here."
          rows={details.players}
          keyOf={({ peer }) => peer}
          columns={[
            ['Name', ({ peer, name }) => <PlayerLink id={peer} name={name} />],
            ['Here for', ({ connected, sinceMs }) => since(sinceMs) + (connected ? '' : ', disconnected')],
            ['Round trip', ({ rttMs }) => formatMs(rttMs ?? null)],
            ['Position', ({ x, y, z }) => (x === undefined ? '–' : [x, y!, z!].map((n) => n.toFixed(1)).join(', '))],
            ['Direct links', ({ peer }) => links(peer, 'direct')],
            ['Relayed links', ({ peer }) => links(peer, 'relay')],
            ['Received', ({ bytesOut }) => formatBytes(bytesOut)],
            ['Sent', ({ bytesIn }) => formatBytes(bytesIn)],
            ['Corrections', ({ corrections }) => formatCount(corrections)],
            ['Throttled', ({ throttledFor }) => throttledFor ?? '–'],
          ]}
        />
        <p className="small">
          <a href={play} target="_blank">
            Play here
          </a>
          {game?.isDevelopment && ', or with a slower connection:'}
          {Object.entries(game?.isDevelopment ? CONNECTIONS : {}).map(([name, query]) => (
            <span key={name}>
              {' '}
              <a href={play + query} target="_blank">
                {name}
              </a>
              .
            </span>
          ))}
        </p>
      </Card>
      {details.zones.length > 0 && <Zones zones={details.zones} />}
    </>
  );
}

function Zones({ zones }: { zones: ZoneInfo[] }) {
  return (
    <Card title="Zones">
      <Table
        id="zones"
        label="Zones"
        rows={zones}
        columns={[
          ['Zone', ({ name }) => <RoomLink room={name === 'z-0-0' ? MAIN : name} />],
          ['Players', ({ players }) => formatCount(players)],
          ['Load', ({ loadPercent }) => percent(loadPercent)],
          ['Time behind', ({ lagMs }) => formatMs(lagMs)],
          ['Load shedding', ({ step }) => LOAD_STEPS[step] ?? step],
        ]}
      />
    </Card>
  );
}

function Log({ room }: { room: string }) {
  const lines = useApi<LogLine[]>(`${roomPath(room)}/log`, 2 * LIVE_MS).data;
  return (
    <Card title={room === MAIN ? 'The latest lines of the main world and the server' : 'The latest lines'}>
      <Table
        id="log"
        label="Log"
        empty="Nothing has been logged."
        rows={lines?.toReversed()}
        columns={[
          ['Time', ({ timeMs }) => timeOf(timeMs)],
          ['Level', ({ level }) => <span className={level === 'Information' ? '' : 'bad'}>{level}</span>],
          ['Times', ({ count }) => formatCount(count)],
          ['Message', ({ text }) => <span className="text">{text}</span>],
        ]}
      />
    </Card>
  );
}
