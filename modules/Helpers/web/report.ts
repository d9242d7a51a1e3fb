/** Mirrors modules/Helpers/Egregore.Helpers/WorkReport.cs. */
export interface WorkReport {
  enabled: boolean;
  stats: WorkStats;
  kernels: KernelInfo[];
  helpers: HelperInfo[];
  refused: WorkRefusal[];
}

export interface WorkStats {
  helpers: number;
  parked: number;
  tasks: number;
  submitted: number;
  submittedPerSecond: number;
  byPeers: number;
  byOtherPeers: number;
  byCloud: number;
  byServer: number;
  hedges: number;
  audits: number;
  /** 0 to 1. */
  redundant: number;
  late: number;
  wrong: number;
  forged: number;
  bans: number;
  rolledBack: number;
  failed: number;
  /** In credits, as is serverPerHour. */
  paidPerHour: number;
  serverPerHour: number;
}

export interface KernelInfo {
  name: string;
  hash: string;
  class: string;
  /** The counts by level: first peer, another peer, cloud, server. */
  byLevel: number[];
  failed: number;
  meanMs: number;
}

export interface HelperInfo {
  peer: string;
  name: string;
  tier: string;
  slots: number;
  sinceMs: number;
  /** 0 to 1. */
  trust: number;
  fuelPerUs: number;
  latencyMs: number;
  jitterMs: number;
  accepted: number;
  late: number;
  wrong: number;
  credits: number;
  bannedSeconds: number;
  reason: string;
}

export interface WorkRefusal {
  timeMs: number;
  peer: string;
  name: string;
  kernel: string;
  verdict: string;
  reason: string;
}
