import {
  forceCollide,
  forceLink,
  forceManyBody,
  forceRadial,
  forceSimulation,
  type SimulationNodeDatum,
} from 'd3-force';
import { useEffect, useReducer, useState } from 'react';
import { formatCount, formatMs, formatPeer } from '../ui/format';
import { perSecond, PlayerLink, useWidth } from './parts';
import type { MeshLinkInfo, RoomDetails, SuspectInfo } from './types';

const HEIGHT_PX = 300;
const MARGIN_PX = { x: 50, y: 30 };
const PLAYERS_MAX = 100;
/** Above these counts, honest players have no names, and links no latencies. */
const NAMES_MAX = 30;
const LATENCIES_MAX = 10;
const SUSPECTS_LISTED = 3;
const RADIUS = 100;

const STAGES = ['Detected', 'Outvoted', 'Isolated', 'Removed'] as const;

interface Body extends SimulationNodeDatum {
  id: string;
  /** Whether its neighbours no longer trust its inputs. */
  isOut: boolean;
}

const stageOf = (suspect: SuspectInfo | undefined) => STAGES.findLast((stage) => suspect?.stages.includes(stage));

/**
 * A room's players around the server, with their links. Accusers point at a suspect. Once it is outvoted, its links
 * break and it drifts out of the mesh.
 */
export function Mesh({ room }: { room: RoomDetails }) {
  const [host, width] = useWidth();
  const suspects = new Map(room.suspects.map((suspect) => [suspect.peer, suspect]));
  const sessions = new Map(room.players.map((player) => [player.peer, player]));
  const accusers = room.suspects.flatMap((suspect) => suspect.accusers).filter((id) => sessions.has(id));
  const ids = [...new Set([...suspects.keys(), ...accusers, ...sessions.keys()])].slice(0, PLAYERS_MAX).sort();
  const isOut = (id: string) => (stageOf(suspects.get(id)) ?? 'Detected') !== 'Detected';
  const shown = new Set(ids);
  const links = room.mesh.links.filter(({ a, b }) => shown.has(a) && shown.has(b));
  const intact = links.filter(({ a, b }) => !isOut(a) && !isOut(b));
  const bodies = useLayout(ids, ids.filter(isOut), intact);
  const extent = (axis: 'x' | 'y') =>
    Math.max(RADIUS, ...[...bodies.values()].map((body) => Math.abs(body[axis] ?? 0)));
  const scaleY = (HEIGHT_PX / 2 - MARGIN_PX.y) / extent('y');
  const scaleX = Math.min(2.5 * scaleY, (width / 2 - MARGIN_PX.x) / extent('x'));
  const at = (id: string) => ({ x: (bodies.get(id)?.x ?? 0) * scaleX, y: (bodies.get(id)?.y ?? 0) * scaleY });
  const line = (a: string, b: string) => ({ x1: at(a).x, y1: at(a).y, x2: at(b).x, y2: at(b).y });
  const direct = room.mesh.links.filter(({ kind }) => kind === 'direct').length;
  return (
    <div ref={host}>
      <div role="status" id="suspects">
        {room.suspects.slice(0, SUSPECTS_LISTED).map((suspect) => (
          <Stages key={suspect.peer} suspect={suspect} />
        ))}
      </div>
      <svg
        id="mesh"
        height={HEIGHT_PX}
        viewBox={`${-width / 2} ${-HEIGHT_PX / 2} ${width} ${HEIGHT_PX}`}
        role="img"
        aria-label="The players, and the links between them"
      >
        <marker id="vote" viewBox="0 0 10 10" refX="26" refY="5" markerWidth="5" markerHeight="5" orient="auto">
          <path d="M0 0L10 5L0 10z" />
        </marker>
        {ids
          .filter((id) => sessions.get(id)?.connected)
          .map((id) => (
            <line key={id} className="link session" {...line('', id)} />
          ))}
        {links.map(({ a, b, kind, rttMs, bytesPerSecond }) => (
          <line key={a + b} className={`link ${isOut(a) || isOut(b) ? 'cut' : kind}`} {...line(a, b)}>
            <title>{`${kind}, ${formatMs(rttMs)}, ${perSecond(bytesPerSecond)}`}</title>
          </line>
        ))}
        {room.suspects.flatMap(({ peer, accusers }) =>
          accusers
            .filter((id) => shown.has(id) && shown.has(peer))
            .map((id) => <line key={peer + id} className="link vote" markerEnd="url(#vote)" {...line(id, peer)} />),
        )}
        {intact.length <= LATENCIES_MAX &&
          intact.map(
            ({ a, b, rttMs }) =>
              rttMs > 0 && (
                <text
                  key={a + b}
                  className="latency"
                  x={0.6 * at(a).x + 0.4 * at(b).x}
                  y={0.6 * at(a).y + 0.4 * at(b).y}
                >
                  {formatMs(rttMs)}
                </text>
              ),
          )}
        <g className="node server">
          <rect x={-11} y={-11} width={22} height={22} rx={5} />
          <text y={25}>Server</text>
        </g>
        {ids.map((id) => {
          const stage = stageOf(suspects.get(id));
          const name = formatPeer(id, (sessions.get(id) ?? suspects.get(id))!.name);
          const state = stage?.toLowerCase() ?? (sessions.get(id)!.connected ? '' : 'away');
          return (
            <g key={id} className={`node ${state}`} transform={`translate(${at(id).x} ${at(id).y})`}>
              <title>{name}</title>
              <circle r={stage ? 12 : 8} />
              {stage && (
                <text className="sign" y={5}>
                  {isOut(id) ? '✕' : '?'}
                </text>
              )}
              {(stage || ids.length <= NAMES_MAX) && <text y={stage ? 26 : 21}>{name}</text>}
            </g>
          );
        })}
      </svg>
      <p className="legend">
        <span className="key direct" id="links-count">
          {formatCount(direct)} direct
        </span>
        <span className="key relay">{formatCount(room.mesh.links.length - direct)} relayed</span>
        <span className="key">to the server</span>
        {suspects.size > 0 && (
          <>
            <span className="key vote">vote against</span>
            <span className="key cut">distrusted</span>
          </>
        )}
        {sessions.size > PLAYERS_MAX && `${PLAYERS_MAX} of ${formatCount(room.summary.load.players)} players`}
        {ids.length === 0 && 'Nobody is here.'}
      </p>
    </div>
  );
}

function Stages({ suspect }: { suspect: SuspectInfo }) {
  const votes = suspect.accusers.length > 0 ? ` by ${suspect.accusers.length}` : '';
  return (
    <p className="stages">
      <PlayerLink id={suspect.peer} name={suspect.name} />
      {STAGES.map((stage) => {
        const isReached = suspect.stages.includes(stage);
        return (
          <span key={stage} className={isReached ? 'reached' : ''} aria-hidden={!isReached}>
            {stage}
            {stage === 'Detected' && votes}
          </span>
        );
      })}
    </p>
  );
}

/** Runs a force layout around the origin, and renders each of its steps. Players keep their positions. */
function useLayout(ids: string[], outcasts: string[], links: MeshLinkInfo[]): Map<string, Body> {
  const [bodies] = useState(() => new Map<string, Body>());
  const [, render] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    const nodes = ids.map((id) => ({ ...bodies.get(id), id, isOut: outcasts.includes(id) }));
    const isNew = bodies.size === 0;
    bodies.clear();
    for (const node of nodes) bodies.set(node.id, node);
    const edges = links.map(({ a, b }) => ({ source: bodies.get(a)!, target: bodies.get(b)! }));
    const simulation = forceSimulation<Body>(nodes)
      .alpha(isNew ? 1 : 0.4)
      .alphaDecay(0.06)
      .force('links', forceLink(edges).distance(RADIUS).strength(0.02))
      .force('charge', forceManyBody().strength(-2_000 / Math.max(8, nodes.length)))
      .force('collide', forceCollide(16))
      .force('ring', forceRadial<Body>(({ isOut }) => (isOut ? 2.2 : 1) * RADIUS).strength(0.4))
      .on('tick', render);
    if (isNew || matchMedia('(prefers-reduced-motion: reduce)').matches) simulation.stop().tick(120);
    render();
    return () => void simulation.stop();
  }, [ids.join(), outcasts.join(), links.map(({ a, b }) => a + b).join()]);
  return bodies;
}
