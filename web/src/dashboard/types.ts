/**
 * What `/api/stream` sends once a second as a server-sent event named `report`: the JSON of `WorldReport`
 * (src/Server/Egregore.Authority/Telemetry/WorldReport.cs explains every field). The server leaves a field out
 * that is null. A test compares these names with the server's.
 */
export interface WorldReport {
  world: WorldInfo;
  stats: WorldStats;
  sessions: SessionInfo[];
  mesh: MeshInfo;
  /** The report of each module that has one, by the module's name. */
  modules: Record<string, unknown>;
  /** The newest first. */
  incidents: IncidentInfo[];
  /** Empty if the world is not divided into zones. */
  zones: ZoneInfo[];
}

export interface ZoneInfo {
  name: string;
  parent: string;
  sideCells: number;
  splitOff: number;
  players: number;
  loadPercent: number;
  step: string;
  lagMs: number;
}

/** A player who broke the rules, and what happened. */
export interface IncidentInfo {
  id: number;
  peer: string;
  name: string;
  steps: IncidentStep[];
  hasEvidence: boolean;
}

export interface IncidentStep {
  timeMs: number;
  type: 'Seen' | 'Proved' | 'Corrected' | 'Penalty' | 'Removed' | 'Reported' | 'Appealed';
  text: string;
}

export interface WorldInfo {
  name: string;
  game: string;
  directLinks: boolean;
  /** Decimal text. */
  seed: string;
  tickRateHz: number;
  tables: string[];
  reducers: string[];
}

/** Rates cover the last second, counts are totals since the start, and times are in milliseconds. */
export interface WorldStats {
  /** Milliseconds since the Unix epoch. */
  timeMs: number;
  uptimeSeconds: number;
  tick: number;
  ticksPerSecond: number;
  ticksSkipped: number;
  tickMsMean: number;
  tickMsMax: number;
  tickLateMsMax: number;
  sessions: number;
  connections: number;
  bodies: number;
  messagesInPerSecond: number;
  messagesOutPerSecond: number;
  bytesInPerSecond: number;
  bytesOutPerSecond: number;
  callsPerSecond: number;
  motionSteps: number;
  motionCorrections: number;
  commandsWaiting: number;
  transaction: number;
  durableTransaction: number;
  journalGroups: number;
  journalTransactions: number;
  journalBytes: number;
  journalFailures: number;
  /** The commit time of the last group, however long ago it was written. */
  journalCommitMs: number;
  memoryMb: number;
  refusals: RefusalCount[];
  /** The relayed percentage of the traffic between players, in the last full minute, over all worlds of the server. */
  relayedPercent: number;
}

export interface RefusalCount {
  code: string;
  count: number;
}

export interface SessionInfo {
  /** 32 hex digits. */
  peer: string;
  name: string;
  connected: boolean;
  sinceMs: number;
  x: number | null;
  y: number | null;
  z: number | null;
  rttMs: number | null;
  messagesIn: number;
  messagesOut: number;
  bytesIn: number;
  bytesOut: number;
  corrections: number;
}

export interface MeshInfo {
  nodes: MeshNodeInfo[];
  links: MeshLinkInfo[];
}

export interface MeshNodeInfo {
  peer: string;
  name: string;
  x: number | null;
  z: number | null;
}

export interface MeshLinkInfo {
  a: string;
  b: string;
  kind: 'direct' | 'relay' | (string & {});
  /** 0 if it is below one millisecond, or not measured yet. */
  rttMs: number;
  bytesPerSecond: number;
}
