import { formatCount, formatCredits, formatDuration, formatMs, formatPeer, formatShare } from '@web/src/ui/format';
import { set, table, text, type PanelWorld } from '@web/src/ui/table';
import type { Demo } from './demo';
import markup from './panel.html?raw';
import type { HelperInfo, KernelInfo, WorkRefusal, WorkReport } from './report';

const LEVELS = ['first peer', 'another peer', 'cloud', 'server'] as const;
const REFUSALS_SHOWN = 20;

let demo: Demo | null = null;

/** The console's panel of the helpers module: machines, tasks by kernel, rejected results and costs. */
export function render(element: HTMLElement, work: WorkReport, world: PanelWorld): void {
  if (!element.firstChild) {
    element.innerHTML = markup;
    document.getElementById('demo-start')!.onclick = () => void toggleDemo();
  }
  document.getElementById('demo')!.hidden = !work.enabled;
  demo?.update(work);
  const nowMs = world.timeMs;
  const { stats } = work;
  const answered = stats.byPeers + stats.byOtherPeers + stats.byCloud + stats.byServer;
  text('helpers-count', formatCount(stats.helpers));
  text(
    'helpers-note',
    work.enabled ? `${formatCount(stats.parked)} free · ${formatCount(stats.tasks)} tasks in progress` : 'off',
  );
  text(
    'tasks-count',
    stats.submittedPerSecond >= 10 ? formatCount(stats.submittedPerSecond) : stats.submittedPerSecond.toFixed(1),
  );
  text(
    'tasks-note',
    `${formatShare(answered === 0 ? 0 : 1 - stats.byServer / answered)} by helpers · ` +
      `${formatShare(stats.failed === 0 ? 1 : answered / (answered + stats.failed))} in time`,
  );
  text('trust-count', formatCount(stats.wrong + stats.forged));
  text(
    'trust-note',
    `${formatCount(stats.late)} late · ${formatCount(stats.bans)} banned · ` +
      `${formatCount(stats.rolledBack)} rolled back`,
  );
  text('cost-count', formatCredits(stats.paidPerHour));
  text(
    'cost-note',
    `on the server alone ${formatCredits(stats.serverPerHour)} · ` +
      `per player ${formatCredits(stats.paidPerHour / Math.max(1, world.players))}`,
  );
  text(
    'work-checks',
    [
      `${formatCount(stats.hedges)} backup runs`,
      `${formatCount(stats.audits)} audits, by helpers or the server`,
      `${formatShare(stats.redundant)} of helpers' runs were repeats`,
      `${formatCount(stats.failed)} failed`,
    ].join(' · '),
  );
  showKernels(work.kernels);
  table(
    'helpers',
    work.helpers,
    (helper) => helperCells(helper, nowMs),
    (helper) => (helper.bannedSeconds > 0 ? 'bad' : ''),
  );
  table(
    'refused',
    work.refused.slice(-REFUSALS_SHOWN).reverse(),
    (refusal) => refusalCells(refusal, nowMs),
    (refusal) => (refusal.verdict === 'Late' ? '' : 'bad'),
  );
}

async function toggleDemo(): Promise<void> {
  const button = document.getElementById('demo-start') as HTMLButtonElement;
  button.disabled = true;
  try {
    if (!isSecureContext) throw new Error('From another device, it needs HTTPS.');
    demo?.stop();
    demo = demo ? null : new (await import('./demo')).Demo();
    text('demo-note', '');
  } catch (error) {
    text('demo-note', `The demonstration did not start. ${(error as Error).message}`);
  }
  button.disabled = false;
  text('demo-start', demo ? 'Stop the helpers' : 'Start four helpers');
  for (const id of ['demo-blast', 'demo-live']) document.getElementById(id)!.hidden = !demo;
}

function helperCells(helper: HelperInfo, nowMs: number): string[] {
  return [
    formatPeer(helper.peer, helper.name),
    helper.tier,
    String(helper.slots),
    formatDuration(Math.max(0, (nowMs - helper.sinceMs) / 1000)),
    helper.accepted + helper.wrong === 0 ? 'new' : formatShare(helper.trust),
    helper.fuelPerUs === 0 ? '–' : `${formatCount(helper.fuelPerUs)} million steps/s`,
    helper.latencyMs === 0 ? '–' : `${formatMs(helper.latencyMs)} ± ${formatMs(helper.jitterMs)}`,
    formatCount(helper.accepted),
    formatCount(helper.late),
    formatCount(helper.wrong),
    formatCredits(helper.credits),
    helper.bannedSeconds > 0 ? `banned for ${formatDuration(helper.bannedSeconds)}: ${helper.reason}` : helper.reason,
  ];
}

function refusalCells(refusal: WorkRefusal, nowMs: number): string[] {
  return [
    `${formatDuration(Math.max(0, (nowMs - refusal.timeMs) / 1000))} ago`,
    formatPeer(refusal.peer, refusal.name),
    refusal.kernel || '–',
    refusal.verdict,
    refusal.reason || '–',
  ];
}

function showKernels(kernels: KernelInfo[]): void {
  const list = document.getElementById('kernels')!;
  const used = kernels.filter((kernel) => kernel.byLevel.some((count) => count > 0) || kernel.failed > 0);
  const most = Math.max(1, ...used.map((kernel) => kernel.byLevel.reduce((sum, count) => sum + count, 0)));
  while (list.children.length > used.length) list.lastElementChild!.remove();
  used.forEach((kernel, i) => {
    const row = list.children[i] ?? list.appendChild(kernelRow());
    const total = kernel.byLevel.reduce((sum, count) => sum + count, 0);
    const [name, bar, note] = row.children as unknown as [HTMLElement, HTMLElement, HTMLElement];
    set(name, kernel.name);
    LEVELS.forEach(
      (_, level) =>
        ((bar.children[level] as HTMLElement).style.width = `${(100 * (kernel.byLevel[level] ?? 0)) / most}%`),
    );
    const parts = LEVELS.map((level, at) => `${formatCount(kernel.byLevel[at] ?? 0)} by ${level}`);
    bar.setAttribute('aria-label', parts.join(', '));
    bar.title = parts.join(', ');
    set(
      note,
      `${formatCount(total)} tasks · ${formatMs(kernel.meanMs)} · ${kernel.class}` +
        (kernel.failed > 0 ? ` · ${formatCount(kernel.failed)} failed` : ''),
    );
  });
  document.getElementById('kernels-empty')!.hidden = used.length > 0;
}

function kernelRow(): HTMLElement {
  const row = document.createElement('li');
  const bar = document.createElement('span');
  bar.className = 'levels';
  bar.setAttribute('role', 'img');
  for (let level = 0; level < LEVELS.length; level++) bar.append(document.createElement('i'));
  row.append(document.createElement('b'), bar, document.createElement('span'));
  return row;
}
