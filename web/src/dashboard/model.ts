import type { MeshLinkInfo, WorldReport } from './types';

/** The time span of the charts, in seconds. */
export const HISTORY_S = 300;

export const SERIES = [
  'messagesIn',
  'messagesOut',
  'bytesIn',
  'bytesOut',
  'tickMean',
  'tickMax',
  'commit',
  'groups',
  'transactions',
] as const;
export type Series = (typeof SERIES)[number];

/**
 * The last {@link HISTORY_S} reports as columns, oldest first; a gap in time is a row of nulls, so that a lost stream
 * shows as a gap.
 */
export class History {
  /** Seconds since the Unix epoch. */
  readonly times: number[] = [];
  readonly values: Record<Series, (number | null)[]> = Object.fromEntries(
    SERIES.map((s) => [s, []]),
  ) as unknown as Record<Series, (number | null)[]>;

  /** @param before The previous report, for computing rates. */
  add(report: WorldReport, before: WorldReport | null): void {
    const { stats } = report;
    const time = stats.timeMs / 1000;
    const last = this.times.at(-1);
    // A restarted server may repeat a timestamp. Ignore reports that are not newer.
    if (last !== undefined && time <= last) return;
    if (last !== undefined && time - last > 4) this.push(last + 1, null);
    const groups = rate(report, before, (r) => r.stats.journalGroups);
    this.push(time, {
      messagesIn: stats.messagesInPerSecond,
      messagesOut: stats.messagesOutPerSecond,
      bytesIn: stats.bytesInPerSecond,
      bytesOut: stats.bytesOutPerSecond,
      tickMean: stats.tickMsMean,
      tickMax: stats.tickMsMax,
      // There is no commit time if nothing was written.
      commit: groups === null || groups > 0 ? stats.journalCommitMs : null,
      groups,
      transactions: rate(report, before, (r) => r.stats.journalTransactions),
    });
  }

  private push(time: number, row: Record<Series, number | null> | null): void {
    this.times.push(time);
    for (const series of SERIES) this.values[series].push(row ? row[series] : null);
    if (this.times.length <= HISTORY_S) return;
    this.times.shift();
    for (const series of SERIES) this.values[series].shift();
  }
}

/**
 * A counter's growth per second between two reports. Null if there is no previous report, or the server has restarted.
 */
export function rate(
  report: WorldReport,
  before: WorldReport | null,
  counter: (report: WorldReport) => number | undefined,
): number | null {
  const now = counter(report);
  const previous = before ? counter(before) : undefined;
  const seconds = before ? (report.stats.timeMs - before.stats.timeMs) / 1000 : 0;
  return now === undefined || previous === undefined || seconds <= 0 || now < previous
    ? null
    : (now - previous) / seconds;
}

/**
 * A template of a report, with the default for each field that is missing or has the wrong type. A list has one entry,
 * which is the template for its items. An empty object matches any object.
 */
const SHAPE: WorldReport = {
  world: { name: '', game: '', directLinks: false, seed: '', tickRateHz: 0, tables: [''], reducers: [''] },
  stats: {
    timeMs: 0,
    uptimeSeconds: 0,
    tick: 0,
    ticksPerSecond: 0,
    ticksSkipped: 0,
    tickMsMean: 0,
    tickMsMax: 0,
    tickLateMsMax: 0,
    sessions: 0,
    connections: 0,
    bodies: 0,
    messagesInPerSecond: 0,
    messagesOutPerSecond: 0,
    bytesInPerSecond: 0,
    bytesOutPerSecond: 0,
    callsPerSecond: 0,
    motionSteps: 0,
    motionCorrections: 0,
    commandsWaiting: 0,
    transaction: 0,
    durableTransaction: 0,
    journalGroups: 0,
    journalTransactions: 0,
    journalBytes: 0,
    journalFailures: 0,
    journalCommitMs: 0,
    memoryMb: 0,
    refusals: [{ code: '', count: 0 }],
    relayedPercent: 0,
  },
  sessions: [
    {
      peer: '',
      name: '',
      connected: false,
      sinceMs: 0,
      x: null,
      y: null,
      z: null,
      rttMs: null,
      messagesIn: 0,
      messagesOut: 0,
      bytesIn: 0,
      bytesOut: 0,
      corrections: 0,
    },
  ],
  mesh: {
    nodes: [{ peer: '', name: '', x: null, z: null }],
    links: [{ a: '', b: '', kind: '', rttMs: 0, bytesPerSecond: 0 }],
  },
  modules: {},
  incidents: [{ id: 0, peer: '', name: '', steps: [{ timeMs: 0, type: 'Seen', text: '' }], hasEvidence: false }],
  zones: [{ name: '', parent: '', sideCells: 0, splitOff: 0, players: 0, loadPercent: 0, step: '', lagMs: 0 }],
};

/**
 * Parses one event. Missing or mistyped fields get their defaults, and unknown fields are dropped. Returns null if the
 * event is not a report.
 */
export function parseReport(text: string): WorldReport | null {
  let raw: unknown;
  try {
    raw = JSON.parse(text);
  } catch {
    return null;
  }
  const report = fill(SHAPE, raw);
  return report.stats.timeMs > 0 ? report : null;
}

function fill<T>(shape: T, value: unknown): T {
  if (Array.isArray(shape)) return (Array.isArray(value) ? value.map((entry) => fill(shape[0], entry)) : []) as T;
  if (shape === null || typeof shape === 'number') return (Number.isFinite(value) ? value : shape) as T;
  if (typeof shape !== 'object') return typeof value === typeof shape ? (value as T) : shape;
  const from = (typeof value === 'object' && value !== null ? value : {}) as Record<string, unknown>;
  if (Object.keys(shape).length === 0) return from as T;
  return Object.fromEntries(Object.entries(shape).map(([key, inner]) => [key, fill(inner as unknown, from[key])])) as T;
}

/**
 * A link's round-trip time, or null if unknown. A direct link can take less than a millisecond, but a relayed one
 * cannot, so for it 0 means "not measured".
 */
export function roundTrip({ kind, rttMs }: MeshLinkInfo): number | null {
  return rttMs === 0 && kind !== 'direct' ? null : rttMs;
}

/** A row of the table of sessions. */
export interface SessionRow {
  peer: string;
  name: string;
  state: 'connected' | 'away';
  x: number | null;
  z: number | null;
  hereS: number;
  direct: number;
  relay: number;
  /** The median round-trip time of its links to other peers. */
  rttMs: number | null;
  /** Bytes per second received from the client. */
  inPerS: number | null;
  outPerS: number | null;
  corrections: number;
}

export function sessionRows(report: WorldReport, before: WorldReport | null): SessionRow[] {
  const links = new Map<string, { direct: number; relay: number; rtts: number[] }>();
  for (const link of report.mesh.links) {
    const rttMs = roundTrip(link);
    for (const peer of [link.a, link.b]) {
      const of = links.get(peer) ?? { direct: 0, relay: 0, rtts: [] };
      links.set(peer, of);
      if (link.kind === 'direct') of.direct++;
      else of.relay++;
      if (rttMs !== null) of.rtts.push(rttMs);
    }
  }
  const now = new Map(report.sessions.map((s) => [s.peer, s]));
  const previous = new Map(before?.sessions.map((s) => [s.peer, s]));
  const of = (r: WorldReport, peer: string) => (r === report ? now : previous).get(peer);
  return report.sessions.map(({ peer, name, connected, sinceMs, x, z, corrections }) => ({
    peer,
    name,
    state: connected ? 'connected' : 'away',
    x,
    z,
    hereS: Math.max(0, (report.stats.timeMs - sinceMs) / 1000),
    direct: links.get(peer)?.direct ?? 0,
    relay: links.get(peer)?.relay ?? 0,
    rttMs: median(links.get(peer)?.rtts ?? []),
    inPerS: rate(report, before, (r) => of(r, peer)?.bytesIn),
    outPerS: rate(report, before, (r) => of(r, peer)?.bytesOut),
    corrections,
  }));
}

export type SortKey = keyof SessionRow;

/**
 * Returns a sorted copy. Nulls and unnamed rows come last in both directions, and ties are ordered by peer, so that
 * rows do not jump.
 */
export function sortRows(rows: readonly SessionRow[], key: SortKey, descending: boolean): SessionRow[] {
  const sign = descending ? -1 : 1;
  const known = (value: SessionRow[SortKey]) => value !== null && value !== '';
  return [...rows].sort((a, b) => {
    const left = a[key];
    const right = b[key];
    const order =
      known(left) !== known(right)
        ? known(left)
          ? -sign
          : sign
        : typeof left === 'number' && typeof right === 'number'
          ? left - right
          : String(left ?? '').localeCompare(String(right ?? ''));
    return order !== 0 ? order * sign : a.peer.localeCompare(b.peer);
  });
}

/** The median of the values that are not null. */
export function median(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.sort((a, b) => a - b)[known.length >> 1] ?? null;
}

/** The maximum number of values shown for one report. */
export const VALUES_MAX = 200;

/** Flattens any JSON into labelled values: `{ shop: { itemsSold: 3 } }` gives `['Shop › items sold', '3']`. */
export function labelledValues(report: unknown): [label: string, value: string][] {
  const values: [string, string][] = [];
  const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
  const add = (path: string[], value: unknown): void => {
    if (values.length === VALUES_MAX) return;
    if (!isObject(value) || (Array.isArray(value) && !value.some(isObject)))
      values.push([formatLabel(path.join(' › ') || 'value'), formatValue(value)]);
    else if (Array.isArray(value)) value.forEach((entry, i) => add([...path, String(i + 1)], entry));
    else for (const [key, entry] of Object.entries(value)) add([...path, key], entry);
  };
  add([], report);
  return values;
}

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatValue).join('; ') || '–';
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return typeof value === 'number' ? value.toLocaleString('en') : String(value ?? '–');
}

/** Turns `itemsSold` or `guest-book` into words. */
export function formatLabel(name: string): string {
  const words = name.replace(/(?<=[a-z\d])[A-Z]/g, (first) => ` ${first.toLowerCase()}`).replace(/[-_]/g, ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let value = bytes;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

export function formatCount(count: number): string {
  return count >= 10_000_000 ? `${(count / 1e6).toFixed(1)} M` : Math.round(count).toLocaleString('en');
}

export function formatDuration(seconds: number): string {
  const s = Math.floor(seconds);
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min`;
  return `${Math.floor(s / 3600)} h ${Math.floor((s % 3600) / 60)} min`;
}

export function formatMs(ms: number | null): string {
  return ms === null ? '–' : `${ms === 0 || ms >= 10 ? Math.round(ms) : ms >= 1 ? ms.toFixed(1) : ms.toFixed(2)} ms`;
}

/** A share of 0 to 1, as a percentage. */
export function formatShare(share: number): string {
  const percent = share * 100;
  return `${percent === 0 || percent >= 99.95 ? Math.round(percent) : percent.toFixed(1)} %`;
}

/** Formats credits with a precision that suits their size: millionths for a task, whole credits for an hour. */
export function formatCredits(credits: number): string {
  const size = Math.abs(credits);
  return size === 0 ? '0' : size >= 100 ? formatCount(credits) : credits.toPrecision(3).replace(/\.?0+$/, '');
}

/** A peer's display name, or else the start of its id. */
export function formatPeer(peer: string, name: string): string {
  return name || peer.slice(0, 8);
}
