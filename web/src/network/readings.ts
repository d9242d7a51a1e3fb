// Turns a report into the overlay's text and tables.
import type { NetworkLink, NetworkReport, Traffic } from '../../npm/api';
import { h } from '../ui/dom';
import { formatBytes, formatCount, formatShare } from '../ui/format';
import { KIND_COLOURS } from './canvas';
import { FRAME_MS_MAX } from './graph';
import { sortTraffic } from './ledger';

/** Cheaper causes share one row. */
const ROWS_MAX = 10;
const FIELDS_MAX = 3;

const TRANSPORTS = { datagrams: 'UDP + WebSocket', websocket: 'WebSocket', none: 'not connected' };
const NETCODES = { replicated: 'replicated', rollback: 'rollback', thin: 'thin client' };
const PREDICTIONS = { full: 'all players', own: 'only your players', none: 'drawing only' };
const LINK_STATES: Record<NetworkLink['state'], string> = {
  direct: 'direct',
  slower: 'direct, but the server was faster',
  distrusted: 'ignored for now: the server ran other inputs',
  idle: 'open, without inputs',
  relayed: 'relayed by the server',
};

const ms = (value: number | null) => (value === null ? '–' : `${Math.round(value)} ms`);
const share = (value: number | null) => (value === null ? '–' : formatShare(value));
const perSecond = (bytes: number) => `${formatBytes(bytes)}/s`;
const count = (value: number) => (value > 0 && value < 9.95 ? value.toFixed(1) : formatCount(value));
const level = (value: number | null, warn: number, bad: number) =>
  value === null ? '' : value >= bad ? 'bad' : value >= warn ? 'warn' : 'good';

/** The line beside the title. When the overlay is collapsed, it is all that remains. */
export function briefOf(report: NetworkReport, isCollapsed: boolean): string {
  const { transport, netcode, rttMs, loss, bytesInPerSecond } = report;
  if (!isCollapsed || transport === 'none') return `${TRANSPORTS[transport]} · ${NETCODES[netcode]}`;
  return [ms(rttMs), loss !== null && `${share(loss)} loss`, perSecond(bytesInPerSecond)].filter(Boolean).join(' · ');
}

export function tilesOf(report: NetworkReport): HTMLElement[] {
  const { rttMs, jitterMs, loss, leadMs, marginMs, rollback, correctionsPerSecond, frameMsMax } = report;
  const tile = (name: string, value: string, note: string, className = '') =>
    h('div', {}, h('dt', {}, name), h('dd', {}, h('b', { className }, value), h('small', {}, note)));
  const isLate = marginMs !== null && marginMs < 0;
  const margin =
    marginMs === null ? 'no recent input' : isLate ? `input ${ms(-marginMs)} late` : `margin ${ms(marginMs)}`;
  const isThin = report.netcode === 'thin';
  return [
    tile('Round trip', ms(rttMs), `jitter ${ms(jitterMs)}`, level(rttMs, 100, 200)),
    tile('Loss', share(loss), report.transport === 'websocket' ? 'hidden by TCP' : 'each way', level(loss, 0.01, 0.05)),
    tile('Lead', ms(leadMs), isThin ? 'fixed margin' : margin, isLate ? 'warn' : ''),
    tile('In', perSecond(report.bytesInPerSecond), `${count(report.messagesInPerSecond)} messages/s`),
    tile('Out', perSecond(report.bytesOutPerSecond), `${count(report.messagesOutPerSecond)} messages/s`),
    tile(
      'Frames',
      `${Math.round(report.framesPerSecond)}/s`,
      `longest ${ms(frameMsMax)}`,
      frameMsMax > FRAME_MS_MAX ? 'warn' : '',
    ),
    tile(
      'Prediction',
      report.prediction,
      PREDICTIONS[report.prediction],
      report.prediction === 'full' || isThin ? '' : 'warn',
    ),
    ...(rollback
      ? [
          tile('Rollbacks', `${count(rollback.perSecond)}/s`, `${count(rollback.depthTicks)} ticks deep`),
          tile('Predicted', `${rollback.predictedTicks} ticks`, 'not yet confirmed'),
          tile('Input delay', ms(rollback.inputDelayMs), 'limits the depth'),
        ]
      : isThin
        ? []
        : [
            tile(
              'Corrections',
              `${count(correctionsPerSecond)}/s`,
              'of your movement',
              level(correctionsPerSecond, 0.1, 2),
            ),
          ]),
  ];
}

export function trafficOf({ traffic }: NetworkReport, by: 'perSecond' | 'total'): HTMLElement[] {
  const cost = (one: Traffic) => one[by].bytesIn + one[by].bytesOut;
  const active = sortTraffic(traffic, by).filter((one) => cost(one) > 0);
  const causes = active.filter(({ kind }) => kind !== 'monitor');
  if (causes.length > ROWS_MAX) {
    const rest = causes.splice(ROWS_MAX - 1);
    const sum = (name: keyof Traffic['total']) => rest.reduce((total, one) => total + one[by][name], 0);
    const amounts = { bytesIn: sum('bytesIn'), bytesOut: sum('bytesOut'), count: sum('count') };
    causes.push({ kind: 'engine', name: `${rest.length} more`, perSecond: amounts, total: amounts, fields: [] });
  }
  const costMax = Math.max(1, ...causes.map(cost));
  const bytes = (value: number) => h('td', {}, value > 0 ? formatBytes(Math.max(1, value)) : '');
  const rows = [...causes, ...active.filter(({ kind }) => kind === 'monitor')].map((one) => {
    const { kind, name, [by]: amounts } = one;
    const fields = fieldsOf(one, by === 'total' ? 'bytes' : 'bytesPerSecond');
    const label = kind === 'engine' ? false : h('i', {}, kind === 'monitor' ? 'of this overlay' : kind);
    const row = h(
      'tr',
      { className: kind },
      h('td', { title: `${name} ${fields}` }, name, label, fields !== '' && h('small', {}, fields)),
      h('td', {}, count(amounts.count)),
      bytes(amounts.bytesIn),
      bytes(amounts.bytesOut),
    );
    if (kind === 'monitor') return row;
    row.style.setProperty('--colour', KIND_COLOURS[kind]);
    row.style.setProperty('--fill', `${KIND_COLOURS[kind]}38`);
    row.style.setProperty('--share', `${(100 * cost(one)) / costMax}%`);
    return row;
  });
  const unit = by === 'total' ? '' : '/s';
  return [headOf('Cause', `Count${unit}`, `In${unit}`, `Out${unit}`), h('tbody', {}, ...rows)];
}

/** A table's costliest fields, with their shares of the bytes of all its fields. */
function fieldsOf({ fields }: Traffic, by: 'bytes' | 'bytesPerSecond'): string {
  const all = fields.reduce((sum, field) => sum + field[by], 0);
  return fields
    .filter((field) => field[by] > all / 200)
    .sort((a, b) => b[by] - a[by])
    .slice(0, FIELDS_MAX)
    .map((field) => `${field.name} ${Math.round((100 * field[by]) / all)} %`)
    .join(' · ');
}

export function linksOf({ links }: NetworkReport): HTMLElement[] {
  const rows = links.map(({ name, state, rttMs, loss, bytesInPerSecond, bytesOutPerSecond }) =>
    h(
      'tr',
      {},
      h('td', {}, name, h('small', { className: state === 'direct' ? 'good' : '' }, LINK_STATES[state])),
      h('td', {}, ms(rttMs), h('small', {}, share(loss))),
      h('td', {}, formatBytes(bytesInPerSecond)),
      h('td', {}, formatBytes(bytesOutPerSecond)),
    ),
  );
  return [headOf('Player', 'RTT, loss', 'In/s', 'Out/s'), h('tbody', {}, ...rows)];
}

const headOf = (...names: string[]) =>
  h('thead', {}, h('tr', {}, ...names.map((name) => h('th', { scope: 'col' }, name))));
