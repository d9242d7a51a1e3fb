import { formatBytes, formatCount } from '../ui/format';
import { sendKeyWith } from '../ui/key';
import { act, LIVE_MS, MAIN, useApi, useRole } from './api';
import { Card, DialogButton, percent, Problem, RoomLink, since, Table } from './parts';
import type { NodeInfo, NodeLoad, NodesReport } from './types';

/** A single server's version, and during a deploy those that it has replaced. */
export function Versions({ loads }: { loads: NodeLoad[] | undefined }) {
  return (
    <Card title="Running versions">
      <Table
        id="versions"
        label="Versions"
        rows={loads}
        keyOf={(node) => node.url}
        columns={[
          ['Version', (node) => <code>{node.version}</code>],
          ['State', ({ state }) => (state === 'up' ? 'current' : state)],
          ['Rooms', ({ rooms }) => formatCount(rooms)],
          ['Players', ({ load }) => formatCount(load.players)],
          ['Memory', ({ memoryBytes }) => formatBytes(memoryBytes)],
        ]}
      />
    </Card>
  );
}

/** A notice of the servers that wait for their rooms to end, as they do during a deploy. */
export function Draining({ loads = [] }: { loads: NodeLoad[] | undefined }) {
  const draining = loads.filter(({ state }) => state === 'draining');
  if (draining.length === 0) return null;
  const count = (number: number, noun: string) => `${formatCount(number)} ${noun}${number === 1 ? '' : 's'}`;
  const rooms = draining.reduce((sum, node) => sum + node.rooms, 0);
  const players = draining.reduce((sum, node) => sum + node.load.players, 0);
  return (
    <p id="draining" role="status" className="card">
      <strong>Draining {count(draining.length, 'server')}</strong>, with {count(rooms, 'room')} and{' '}
      {count(players, 'player')} left. A draining server starts no rooms, and exits after its last one.
    </p>
  );
}

function Drain({ url }: { url: string }) {
  return (
    <DialogButton label="Drain" title={`Drain ${url}`} action={() => act('POST', 'nodes/drain', { nodes: [url] })}>
      <p>The node starts no more rooms, and exits when its running rooms have ended. This cannot be undone.</p>
    </DialogButton>
  );
}

/** A cluster's nodes, and the worlds that have moved between them. */
export function Nodes({ loads }: { loads: NodeLoad[] }) {
  const { data, error } = useApi<NodesReport>('nodes', 2 * LIVE_MS);
  const isHost = useRole('host');
  const ifUp = (show: (load: NodeLoad) => string) => (node: NodeInfo) => {
    const load = loads.find(({ url }) => url === node.url);
    return load ? show(load) : '–';
  };
  const orleans = (
    <a href="./orleans/" ref={(link) => void (link && sendKeyWith(link))}>
      Orleans' dashboard
    </a>
  );
  return (
    <>
      <Card title="Nodes" aside={orleans}>
        <Problem error={error} />
        <Table
          id="nodes"
          label="Nodes"
          rows={data?.nodes}
          keyOf={(node) => node.url}
          columns={[
            ['Node', (node) => node.url],
            ['State', ({ state, seenMs }) => (state === 'ended' ? `ended, seen ${since(seenMs)} ago` : state)],
            ['Version', (node) => <code>{node.version}</code>],
            ['Uptime', ({ state, sinceMs }) => (state === 'ended' ? '–' : since(sinceMs))],
            ['Rooms', ifUp(({ rooms }) => formatCount(rooms))],
            ['Players', ifUp(({ load }) => formatCount(load.players))],
            ["Rooms' CPU", ifUp(({ load }) => percent(load.cpuPercent))],
            ['Memory', ifUp(({ memoryBytes }) => formatBytes(memoryBytes))],
            ['Errors', ifUp(({ errors }) => formatCount(errors))],
            isHost && ['Action', ({ url, state }) => state === 'up' && <Drain url={url} />],
          ]}
        />
      </Card>
      <Card title="Worlds that have moved to another node">
        <Table
          id="moves"
          label="Moves"
          rows={data?.moves}
          columns={[
            ['When', (move) => `${since(move.atMs)} ago`],
            ['World', (move) => <RoomLink room={move.world || MAIN} />],
            ['From', (move) => move.from],
            ['To', (move) => move.to],
          ]}
        />
      </Card>
    </>
  );
}
