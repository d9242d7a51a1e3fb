import { formatBytes, formatCount, formatDuration, formatMs } from '@web/src/ui/format';
import { set, text } from '@web/src/ui/table';
import { toHex } from '@web/src/interop/bytes';
import { formatCredits, formatFuel, formatPercent } from './format';
import type { Ledger, TaskRecord } from './ledger';
import type { RunnerState } from './pool';
import type { Verdict } from './wire';

/** Rows of the task table. The saved receipts also include older tasks. */
const ROWS_MAX = 40;

export const element = <T extends Element = HTMLElement>(id: string) => document.getElementById(id) as unknown as T;

export function showCores(states: readonly RunnerState[]): void {
  const list = element('cores');
  while (list.children.length > states.length) list.lastElementChild!.remove();
  while (list.children.length < states.length) list.append(document.createElement('li'));
  states.forEach((state, i) => {
    const item = list.children[i]!;
    if (item.className === state) return;
    item.className = state;
    item.setAttribute('aria-label', `worker ${i + 1}: ${state}`);
    (item as HTMLElement).title = state;
  });
}

export function showTiles(ledger: Ledger, rttMs: number | null): void {
  const trust = ledger.trust();
  const standing = ledger.standing;
  text('tasks-count', formatCount(ledger.done));
  text(
    'tasks-note',
    [
      `${formatCount(ledger.accepted)} accepted`,
      ledger.rejected > 0 ? `${formatCount(ledger.rejected)} rejected` : '',
      ledger.failed > 0 ? `${formatCount(ledger.failed)} failed` : '',
    ]
      .filter(Boolean)
      .join(' · '),
  );
  text('credits', standing ? formatCredits(standing.balance) : formatCredits(ledger.earned));
  text('credits-note', `${formatCredits(ledger.earned)} on this visit`);
  text('trust', trust === null ? '–' : formatPercent(trust));
  text(
    'trust-note',
    trust === null
      ? 'new helper: every task is checked'
      : `${formatCount(standing!.kernels.length)} ${standing!.kernels.length === 1 ? 'kernel' : 'kernels'}`,
  );
  text(
    'busy',
    ledger.busyMs < 60_000 ? `${(ledger.busyMs / 1000).toFixed(1)} s` : formatDuration(ledger.busyMs / 1000),
  );
  text('busy-note', `${formatFuel(ledger.fuel)} fuel`);
  text('rtt', formatMs(rttMs));
}

export function showKernels({ standing }: Ledger): void {
  const kernels = standing?.kernels ?? [];
  element('kernels').hidden = kernels.length === 0;
  element('kernels-empty').hidden = kernels.length > 0;
  rows(
    element<HTMLTableElement>('kernels'),
    kernels.map((kernel) => [
      { text: kernel.name || toHex(kernel.kernel).slice(0, 8) },
      { text: formatPercent(kernel.trust / 1000), meter: kernel.trust / 1000 },
      { text: formatPercent(kernel.sampled / 1000) },
      { text: formatCount(kernel.accepted) },
      { text: formatCount(kernel.late), tone: kernel.late > 0 ? 'warn' : '' },
      { text: formatCount(kernel.wrong), tone: kernel.wrong > 0 ? 'bad' : '' },
    ]),
  );
}

const VERDICT_TONES: Record<Verdict, string> = {
  none: 'soft',
  accepted: 'good',
  provisional: 'warn',
  late: 'warn',
  wrong: 'bad',
  refused: 'bad',
  cancelled: 'soft',
  failed: 'bad',
};
const STATE_TEXT = {
  loading: 'loading its kernel',
  waiting: 'waiting for a worker',
  running: 'computing',
  sent: 'sent, not verified yet',
  failed: 'failed',
  cancelled: 'cancelled',
};

export function showTasks(ledger: Ledger, nowMs: number): void {
  element('tasks').hidden = ledger.tasks.length === 0;
  element('tasks-empty').hidden = ledger.tasks.length > 0;
  element<HTMLButtonElement>('save').disabled = ledger.receipts === 0;
  rows(
    element<HTMLTableElement>('tasks'),
    ledger.tasks.slice(0, ROWS_MAX).map((task) => [
      { text: nowMs - task.atMs < 1000 ? 'now' : formatDuration((nowMs - task.atMs) / 1000) },
      { text: ledger.kernelName(task.kernel), title: task.kernel },
      { text: formatMs(task.runMs) },
      { text: formatFuel(task.fuel) },
      { text: `${formatBytes(task.bytesIn)}, ${formatBytes(task.bytesOut)}` },
      {
        text: task.verdict === 'none' ? STATE_TEXT[task.state] : task.verdict,
        tone: task.verdict === 'none' && task.state === 'failed' ? 'bad' : VERDICT_TONES[task.verdict],
        title: task.text,
      },
      { text: task.receipt ? formatCredits(task.credits) : '–', tone: task.credits < 0n ? 'bad' : '' },
      receiptCell(task),
    ]),
  );
}

function receiptCell({ receipt, signed, text: why }: TaskRecord): Cell {
  if (!receipt) return { text: why || '–', tone: 'soft', title: why };
  if (signed === null)
    return {
      text: why || (receipt.credits === 0n ? 'no payment' : 'not signed'),
      tone: 'soft',
      title: why || "The server's ledger records the payment anyway.",
    };
  return signed
    ? { text: 'signed ✓', tone: 'good', title: 'The signature is that of the server.' }
    : { text: 'forged ✗', tone: 'bad', title: 'The signature is not that of the server.' };
}

interface Cell {
  text: string;
  tone?: string;
  title?: string;
  /** Draws a bar of this length, 0 to 1, before the text. */
  meter?: number;
}

function rows(table: HTMLTableElement, cells: Cell[][]): void {
  const body = table.tBodies[0]!;
  while (body.rows.length > cells.length) body.deleteRow(-1);
  cells.forEach((row, r) => {
    const shown = body.rows[r] ?? body.insertRow();
    row.forEach((cell, c) => {
      const target = shown.cells[c] ?? shown.insertCell();
      if (cell.meter !== undefined) {
        const meter = target.querySelector('meter') ?? target.appendChild(document.createElement('meter'));
        meter.value = cell.meter;
        set(target.querySelector('span') ?? target.appendChild(document.createElement('span')), cell.text);
      } else set(target, cell.text);
      target.className = cell.tone ?? '';
      target.title = cell.title ?? '';
    });
  });
}
