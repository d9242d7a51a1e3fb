namespace Egregore.Helpers;

/// <summary>Helpers and their work, as the console shows them. It contains no address, ticket or key.</summary>
/// <param name="Enabled">Whether helpers may connect.</param>
/// <param name="Stats">Totals since the server's start, and current rates.</param>
/// <param name="Kernels">The tasks of each kernel.</param>
/// <param name="Helpers">At most 200, the oldest first.</param>
/// <param name="Refused">The latest 64 refusals, the newest last.</param>
public sealed record WorkReport(
    bool Enabled,
    WorkStats Stats,
    IReadOnlyList<KernelInfo> Kernels,
    IReadOnlyList<HelperInfo> Helpers,
    IReadOnlyList<WorkRefusal> Refused
);

/// <summary>The coordinator's metrics.</summary>
/// <param name="Helpers">Connected helpers.</param>
/// <param name="Parked">Helpers with a free slot.</param>
/// <param name="Tasks">Unsettled tasks.</param>
/// <param name="Submitted">Accepted tasks.</param>
/// <param name="SubmittedPerSecond">Their rate since the previous report.</param>
/// <param name="ByPeers">Tasks that the first helper has answered.</param>
/// <param name="ByOtherPeers">Tasks that a later helper has answered.</param>
/// <param name="ByCloud">Tasks that cloud workers have answered.</param>
/// <param name="ByServer">Tasks that the server has answered.</param>
/// <param name="Hedges">Leases for a second copy of a slow task.</param>
/// <param name="Audits">Runs that verify a result, on helpers and on the server.</param>
/// <param name="Redundant">The share of leases that are hedges or audits, 0 to 1.</param>
/// <param name="Late">Expired leases.</param>
/// <param name="Wrong">Wrong results.</param>
/// <param name="Forged">Forged results and forbidden messages.</param>
/// <param name="Bans">Bans.</param>
/// <param name="RolledBack">Provisional results that were replaced.</param>
/// <param name="Failed">Tasks without a result.</param>
/// <param name="PaidPerHour">Helpers' pay in credits, at the rate of the last minute.</param>
/// <param name="ServerPerHour">What the same work would cost on the server's own cores, in credits.</param>
public sealed record WorkStats(
    int Helpers,
    int Parked,
    int Tasks,
    long Submitted,
    double SubmittedPerSecond,
    long ByPeers,
    long ByOtherPeers,
    long ByCloud,
    long ByServer,
    long Hedges,
    long Audits,
    double Redundant,
    long Late,
    long Wrong,
    long Forged,
    long Bans,
    long RolledBack,
    long Failed,
    double PaidPerHour,
    double ServerPerHour
);

/// <summary>The tasks of one kernel.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Hash">The SHA-256 of its metered module, in hexadecimal.</param>
/// <param name="Class"><c>critical</c>, <c>simulated</c> or <c>cosmetic</c>.</param>
/// <param name="ByLevel">Tasks answered by the first helper, a later one, a cloud worker and the server.</param>
/// <param name="Failed">Tasks without a result.</param>
/// <param name="MeanMs">The mean time from submission to first result.</param>
public sealed record KernelInfo(
    string Name,
    string Hash,
    string Class,
    IReadOnlyList<long> ByLevel,
    long Failed,
    double MeanMs
);

/// <summary>A connected helper. Trust, speed, latency and jitter are means over its kernels.</summary>
/// <param name="Peer">Its peer id.</param>
/// <param name="Name">Its name.</param>
/// <param name="Tier"><c>peer</c> or <c>cloud</c>.</param>
/// <param name="Slots">How many tasks it runs at once.</param>
/// <param name="SinceMs">The Unix time at which it connected.</param>
/// <param name="Trust">0 to 1.</param>
/// <param name="FuelPerUs">Its speed.</param>
/// <param name="LatencyMs">The time from a lease to its result, without the run.</param>
/// <param name="JitterMs">The mean error of the predicted time.</param>
/// <param name="Accepted">Accepted results.</param>
/// <param name="Late">Expired leases.</param>
/// <param name="Wrong">Wrong results.</param>
/// <param name="Credits">Its balance.</param>
/// <param name="BannedSeconds">The remaining time of its ban, or 0.</param>
/// <param name="Reason">The reason for its last penalty.</param>
public sealed record HelperInfo(
    string Peer,
    string Name,
    string Tier,
    int Slots,
    long SinceMs,
    double Trust,
    double FuelPerUs,
    double LatencyMs,
    double JitterMs,
    long Accepted,
    long Late,
    long Wrong,
    double Credits,
    double BannedSeconds,
    string Reason
);

/// <summary>A refused result, or a ban.</summary>
/// <param name="TimeMs">Its Unix time.</param>
/// <param name="Peer">The helper's peer id.</param>
/// <param name="Name">The helper's name.</param>
/// <param name="Kernel">The kernel's name; may be empty.</param>
/// <param name="Verdict"><c>Late</c>, <c>Wrong</c>, <c>Refused</c> or <c>Banned</c>.</param>
/// <param name="Reason">The reason for the verdict.</param>
public sealed record WorkRefusal(long TimeMs, string Peer, string Name, string Kernel, string Verdict, string Reason);
