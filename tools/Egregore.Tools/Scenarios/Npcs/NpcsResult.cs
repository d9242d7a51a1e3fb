using System.Globalization;
using System.Text.Json;

namespace Egregore.Tools.Scenarios.Npcs;

/// <summary>The results of one run of <c>simulate npcs</c>.</summary>
public sealed record NpcsResult
{
    /// <summary>The run's seed.</summary>
    public ulong Seed { get; init; }

    /// <summary>Calls that came from a thought that was not the NPC's newest, or that was applied twice.</summary>
    public int Doubled { get; init; }

    /// <summary>Forbidden calls that ran, NPCs that gave away more than their cap, and a changed sum of gold.</summary>
    public int RulesBroken { get; init; }

    /// <summary>For each NPC, its longest time between two decisions.</summary>
    public IReadOnlyList<int> LostMs { get; init; } = [];

    /// <summary>The longest time for which an NPC stayed within one unit.</summary>
    public long StuckMsMax { get; init; }

    /// <summary>Hosts that left, died or froze.</summary>
    public int HostsLost { get; init; }

    /// <summary>Answers that an audit found wrong.</summary>
    public long LiesCaught { get; init; }

    /// <summary>Calls that the limits or the rules refused.</summary>
    public long RefusedCalls { get; init; }

    /// <inheritdoc cref="Town.Thoughts"/>
    public (long OnServer, long All) Thoughts { get; init; }
}

/// <summary>The sum of some runs of <c>simulate npcs</c>. See <see cref="NpcsResult"/> for the metrics.</summary>
public sealed record NpcsReport(
    int Seeds,
    int Doubled,
    int RulesBroken,
    int LostMsP99,
    int LostMsMax,
    long StuckMsMax,
    int HostsLost,
    long LiesCaught,
    long RefusedCalls,
    double Offloaded,
    string WorstRun
)
{
    /// <summary>
    /// No NPC was doubled, lost for over 2 s (99th percentile) or stuck for over 10 s, and no rule broke.
    /// </summary>
    public bool Passed => this is { Doubled: 0, RulesBroken: 0, LostMsP99: <= 2_000, StuckMsMax: <= 10_000 };

    /// <summary>Adds up the runs of these settings.</summary>
    public static NpcsReport Sum(IReadOnlyList<NpcsResult> runs, NpcsSettings settings)
    {
        int[] lost = [.. runs.SelectMany(run => run.LostMs).Order()];
        var worst = runs.MaxBy(run => (run.Doubled + run.RulesBroken, run.StuckMsMax))!;
        return new(
            runs.Count,
            runs.Sum(run => run.Doubled),
            runs.Sum(run => run.RulesBroken),
            lost[(int)Math.Ceiling(lost.Length * 0.99) - 1],
            lost[^1],
            runs.Max(run => run.StuckMsMax),
            runs.Sum(run => run.HostsLost),
            runs.Sum(run => run.LiesCaught),
            runs.Sum(run => run.RefusedCalls),
            Math.Round(1 - (runs.Sum(run => run.Thoughts.OnServer) / (double)runs.Sum(run => run.Thoughts.All)), 3),
            (settings with { Seed = worst.Seed }).ToCommandLine() + " --seeds 1"
        );
    }

    /// <summary>Formats the report as one line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);

    /// <summary>Formats the report as readable text.</summary>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"""
            {Seeds} seeds: {(Passed ? "passed" : "FAILED")}
            doubled thoughts: {Doubled}; broken rules: {RulesBroken}
            an NPC's longest time without a decision: {LostMsP99} ms at the 99th percentile, {LostMsMax} ms at most
            longest time in one place: {StuckMsMax} ms
            hosts: {HostsLost} left, died or froze; {LiesCaught} lies were caught
            thoughts that only a host ran: {Offloaded:P0}
            refused: {RefusedCalls} calls
            the worst run: {WorstRun}
            """
        );
}
