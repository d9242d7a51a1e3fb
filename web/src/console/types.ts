// The JSON of /api/console. Each interface has the name of a record on the server, which documents its fields. The
// server leaves out a field that is null. A test compares the names of the fields.

export interface OperatorInfo {
  name: string;
  roles: string[];
  game: string;
  isCluster: boolean;
  /** Absent for a game with one server. */
  region?: string;
  regions: { name: string; url: string }[];
}

export interface WorldLoad {
  players: number;
  cpuPercent: number;
  tickMsMax: number;
  bytesInPerSecond: number;
  bytesOutPerSecond: number;
  links: number;
  directLinks: number;
  lastLateTick?: LateTick;
}

export interface LateTick {
  atMs: number;
  latencyMs: number;
  cause: string;
  causeMs: number;
}

export interface NodeLoad {
  url: string;
  load: WorldLoad;
  rooms: number;
  relayedPercent: number;
  memoryBytes: number;
  errors: number;
  version: string;
  state: string;
}

export interface Overview {
  total: WorldLoad;
  rooms: number;
  nodes: NodeLoad[];
  silent: string[];
  /** The worlds that cannot open or end. */
  closed: { room: string; problem: string }[];
  lastCopyMs?: number;
}

export interface HistoryReport {
  points: HistoryPoint[];
  bill: Bill;
}

export interface HistoryPoint {
  timeMs: number;
  players: number;
  rooms: number;
  errors: number;
  tickMsMean: number;
  tickMsMax: number;
  bytesInPerSecond: number;
  bytesOutPerSecond: number;
  cpuPercent: number;
  directPercent?: number;
}

export interface Bill {
  playerHours: number;
  gigabytesSent: number;
  coreHours: number;
  dollars: number;
  dollarsPerPlayerHour?: number;
}

export interface DailyPlayers {
  dayMs: number;
  players: number;
  newcomers: number;
}

export interface NodesReport {
  nodes: NodeInfo[];
  moves: WorldMove[];
}

export interface NodeInfo {
  url: string;
  state: string;
  sinceMs: number;
  seenMs: number;
  version: string;
}

export interface WorldMove {
  world: string;
  from: string;
  to: string;
  atMs: number;
}

export interface RoomList {
  count: number;
  rooms: RoomSummary[];
  silent: string[];
}

export interface RoomSummary {
  room: string;
  node: string;
  load: WorldLoad;
  errors: number;
  suspects: number;
}

export interface RoomDetails {
  summary: RoomSummary;
  tables: TableInfo[];
  players: SessionInfo[];
  mesh: MeshInfo;
  suspects: SuspectInfo[];
  incidents: IncidentInfo[];
  zones: ZoneInfo[];
  hasReplay: boolean;
}

export interface TableInfo {
  name: string;
  key: string;
  columns: string[];
  isPrivate: boolean;
  hasHiddenRows: boolean;
  isShared: boolean;
  rows: number;
  visible?: number;
}

export interface SessionInfo {
  peer: string;
  name: string;
  connected: boolean;
  sinceMs: number;
  x?: number;
  y?: number;
  z?: number;
  rttMs?: number;
  bytesIn: number;
  bytesOut: number;
  corrections: number;
  throttledFor?: string;
}

export interface MeshInfo {
  links: MeshLinkInfo[];
}

export interface MeshLinkInfo {
  a: string;
  b: string;
  kind: 'direct' | 'relay';
  rttMs: number;
  bytesPerSecond: number;
}

export interface SuspectInfo {
  peer: string;
  name: string;
  stages: ('Detected' | 'Outvoted' | 'Isolated' | 'Removed')[];
  accusers: string[];
}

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

export interface AppealInfo {
  peer: string;
  name: string;
  text: string;
  penalty: string;
}

export interface ZoneInfo {
  name: string;
  players: number;
  loadPercent: number;
  step: string;
  lagMs: number;
}

export interface LogLine {
  timeMs: number;
  level: string;
  text: string;
  count: number;
}

export interface ModuleReports {
  reports: Record<string, unknown>;
  panels: string[];
  players: number;
  timeMs: number;
}

export interface PlayerEntry {
  player: string;
  name: string;
  firstMs: number;
  seenMs: number;
  visits: RoomVisit[];
  online: string[];
  trust: number;
}

export interface RoomVisit {
  room: string;
  atMs: number;
}

export interface PlayerDetails {
  entry: PlayerEntry;
  sanctions: SanctionInfo[];
  penalty: PenaltyInfo;
  fairHours: number;
  chargedHours: number;
  rows: Record<string, Record<string, unknown>[]>;
  timeMs: number;
}

export interface SanctionInfo {
  kind: 'Kick' | 'Mute' | 'Ban';
  startsMs: number;
  endsMs: number;
  reason: string;
  author: string;
}

export interface PenaltyInfo {
  penalty?: string;
  minutes: number;
}

export interface ReducerInfo {
  name: string;
  isInternal: boolean;
  isFromModule: boolean;
  parameters: ReducerParameter[];
}

export interface ReducerParameter {
  name: string;
  type: string;
  isOptional: boolean;
  choices?: string[];
}

export interface AuditEntry {
  timeUs: number;
  who: string;
  from: string;
  what: string;
  detail: string;
  status: number;
}
