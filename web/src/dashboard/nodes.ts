import { send } from '../edge/http';
import { fetchAsOperator, needsKey, sendKeyWith } from './key';
import { formatCount, formatDuration } from './model';
import { table } from './table';

/** `NodesReport` in src/Server/Egregore.Server/Nodes/NodesReport.cs. */
interface NodesReport {
  nodes: { url: string; state: string; sinceMs: number; seenMs: number }[];
  worlds: { name: string; node: string; epoch: number; sinceMs: number; players: number }[];
  moves: { world: string; from: string; to: string; atMs: number }[];
}

const POLL_MS = 2000;

/** The dashboard's cluster section. It is hidden for a single server. */
export async function showNodes(): Promise<void> {
  const card = document.getElementById('nodes-card')!;
  if (!(await hasNodes())) return;
  card.hidden = false;
  await poll();

  async function poll(): Promise<void> {
    const answer = await fetchAsOperator('/api/nodes').catch(() => null);
    if (answer?.ok) sendKeyWith(card.querySelector<HTMLAnchorElement>('a[href*=orleans]')!);
    if (answer?.ok) show((await answer.json()) as NodesReport);
    if (!needsKey(answer)) setTimeout(() => void poll(), POLL_MS);
  }
}

async function hasNodes(): Promise<boolean> {
  const answer = await send('where').catch(() => null);
  return answer?.ok === true && ((await answer.json()) as { nodes: string[] }).nodes.length > 0;
}

function show({ nodes, worlds, moves }: NodesReport): void {
  const now = Date.now();
  const since = (ms: number) => formatDuration(Math.max(0, (now - ms) / 1000));
  table(
    'nodes',
    nodes,
    ({ url, state, sinceMs, seenMs }) => {
      const own = worlds.filter(({ node }) => node === url);
      const players = own.reduce((sum, world) => sum + world.players, 0);
      return state === 'ended'
        ? [url, `ended, seen ${since(seenMs)} ago`, '–', '–', '–']
        : [url, state, since(sinceMs), formatCount(own.length), formatCount(players)];
    },
    ({ state }) => (state === 'up' ? '' : 'away'),
  );
  table('worlds', worlds, ({ name, node, epoch, sinceMs, players }) => [
    nameOf(name),
    node,
    formatCount(players),
    since(sinceMs),
    formatCount(epoch),
  ]);
  table('moves', moves, ({ world, from, to, atMs }) => [`${since(atMs)} ago`, nameOf(world), from, to]);
}

function nameOf(world: string): string {
  return world || 'main world';
}
