import { fetchAsOperator, needsKey } from '@web/src/ui/key';
import { formatCount } from '@web/src/ui/format';
import { showValues, table, text } from '@web/src/ui/table';
import markup from './panel.html?raw';

/** The `MindsReport` of Egregore.Npcs. */
interface Minds {
  count: number;
  npcs: MindInfo[];
}

interface MindInfo {
  name: string;
  kind: string;
  goal: string;
  plan: string[];
  host: string;
  problem: string;
  memoryCount: number;
  memories: string[];
}

/** The report of `NpcWorld`. */
interface NpcsReport {
  npcs: number;
  hosts: number;
  hosted: number;
  counters: Record<string, number>;
}

const COUNTERS = {
  serverThoughts: 'Decisions by the server',
  hostThoughts: 'Decisions by helpers',
  audits: 'Decisions checked',
  refusedCalls: 'Refused calls',
  serverPaths: 'Paths by the server',
  helperPaths: 'Paths by helpers',
};

let form: HTMLFormElement;
let query = '';
let isAsking = false;
let isRefused = false;

/** The console's panel of the NPC module: its counters, and each NPC's goal, plan, host and memory. */
export function render(element: HTMLElement, report: NpcsReport): void {
  if (!element.firstChild) {
    element.innerHTML = markup;
    form = element.querySelector('form')!;
    form.onsubmit = (event) => {
      event.preventDefault();
      query = `${new URLSearchParams({ find: field('find').value, room: field('room').value })}`;
      isRefused = false;
      void refresh();
    };
  }
  showValues(document.getElementById('npcs-counts')!, countsOf(report));
  void refresh();
}

function countsOf({ npcs, hosts, hosted, counters }: NpcsReport): [string, string][] {
  return [
    ['NPCs', formatCount(npcs)],
    ['On helpers', `${formatCount(hosted)} on ${formatCount(hosts)}`],
    ...Object.entries(COUNTERS).map(([name, label]): [string, string] => [label, formatCount(counters[name] ?? 0)]),
  ];
}

function field(name: string): HTMLInputElement {
  return form.elements.namedItem(name) as HTMLInputElement;
}

/** After a refusal, it waits for the operator to submit the form again. */
async function refresh(): Promise<void> {
  if (isAsking || isRefused) return;
  isAsking = true;
  const answer = await fetchAsOperator(`/api/npcs/minds?${query}`).catch(() => null);
  const minds = answer?.ok ? ((await answer.json().catch(() => null)) as Minds | null) : null;
  isAsking = false;
  isRefused = needsKey(answer) || answer?.status === 404;
  table('npcs', minds?.npcs ?? [], cellsOf, (npc) => (npc.problem ? 'stuck' : ''));
  if (minds) text('npcs-note', `${formatCount(minds.npcs.length)} of ${formatCount(minds.count)} shown`);
  else text('npcs-note', answer?.status === 404 ? 'There is no such room.' : 'The server does not answer.');
}

function cellsOf(npc: MindInfo): string[] {
  const more = npc.memoryCount - npc.memories.length;
  return [
    npc.name,
    npc.kind,
    `${npc.goal || '–'}\n${npc.problem}`.trim(),
    npc.plan.join(' → ') || '–',
    npc.host || '–',
    [...npc.memories, ...(more > 0 ? [`and ${more} more`] : [])].join('\n') || '–',
  ];
}
