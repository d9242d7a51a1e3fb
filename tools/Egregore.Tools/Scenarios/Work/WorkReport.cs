using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Tools.Scenarios.Work;

/// <summary>The metrics of one run of <c>simulate work</c>.</summary>
public sealed record WorkReport
{
    /// <summary>The run's seed.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of helpers.</summary>
    public required int Helpers { get; init; }

    /// <summary>Whether all targets were met and no invariant was broken.</summary>
    public bool Passed => Failures.Count == 0;

    /// <summary>What failed, one line each.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>The number of tasks in the whole run.</summary>
    public long Tasks { get; init; }

    /// <summary>Critical results that were committed.</summary>
    public long CriticalCommitted { get; init; }

    /// <summary>Wrong critical results that were committed. This must be 0.</summary>
    public long CriticalWrong { get; init; }

    /// <summary>Extra runs (audits, hedges and ringers) per task, in the steady phase.</summary>
    public double Redundant { get; init; }

    /// <summary>The share of frames in the steady phase that met their deadline.</summary>
    public double FramesInTime { get; init; }

    /// <summary>The 99th percentile of the time from a frame's submission to its completion, in milliseconds.</summary>
    public double FrameP99Ms { get; init; }

    /// <summary>In the cascade: the most loaded helper's load divided by its fair share, by capacity.</summary>
    public double SpikeShare { get; init; }

    /// <summary>The load of a single physics host in the same cascade, divided by its fair share as a helper.</summary>
    public double HostShare { get; init; }

    /// <summary>The share of the cascade's frames that met their deadline.</summary>
    public double SpikeFramesInTime { get; init; }

    /// <summary>
    /// The seconds that a single physics host of the fastest class would need for the cascade's tasks.
    /// </summary>
    public double HostBusyS { get; init; }

    /// <summary>Wrong simulated and cosmetic answers that were shown.</summary>
    public long WrongShown { get; init; }

    /// <summary>Wrong answers that were shown and then rolled back.</summary>
    public long WrongRolledBack { get; init; }

    /// <summary>The longest time until a wrong answer was rolled back, in milliseconds.</summary>
    public double RollbackMaxMs { get; init; }

    /// <summary>Wrong results that were never detected, per task, in the steady phase.</summary>
    public double WrongStayed { get; init; }

    /// <summary>Tasks answered by level: peer, another peer, cloud, server.</summary>
    public IReadOnlyList<long> LevelTasks { get; init; } = [];

    /// <summary>The share of answers by level: peer, another peer, cloud, server.</summary>
    public IReadOnlyList<double> Levels { get; init; } = [];

    /// <summary>Bans of liars and colluders.</summary>
    public int LiarsBanned { get; init; }

    /// <summary>The number of liars and colluders.</summary>
    public int Liars { get; init; }

    /// <summary>Bans of honest helpers. This must be 0.</summary>
    public int HonestBanned { get; init; }

    /// <summary>The share of failed tasks in the steady phase.</summary>
    public double Failed { get; init; }

    /// <summary>A hash of all settlements. The same settings give the same hash.</summary>
    public string Hash { get; init; } = "";

    /// <summary>The command line that reproduces this run.</summary>
    public string Command { get; init; } = "";

    /// <summary>One line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, WorkReportJson.Default.WorkReport);

    /// <summary>A summary as text.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"work, seed {Seed}, {Helpers} helpers: {(Passed ? "passed" : "FAILED")}"
        );
        text.AppendLine(CultureInfo.InvariantCulture, $"  tasks             {Tasks}, {Failed:P3} without a result");
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"  critical          {CriticalCommitted} committed, {CriticalWrong} wrong"
        );
        text.AppendLine(CultureInfo.InvariantCulture, $"  redundant         {Redundant:P1} of tasks (steady phase)");
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"  frames in time    {FramesInTime:P2} steady, {SpikeFramesInTime:P2} in the cascade; p99 "
                + $"{FrameP99Ms:F0} ms"
        );
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"  cascade           busiest helper {SpikeShare:F2} of its fair share; one host alone "
                + $"{HostShare:F0}, busy for {HostBusyS:F1} s"
        );
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"  wrong answers     {WrongShown} shown, {WrongRolledBack} rolled back within {RollbackMaxMs:F0} ms; "
                + $"{WrongStayed:P3} of the tasks stayed wrong (steady phase)"
        );
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"  levels            peer {Level(0)}, another {Level(1)}, cloud {Level(2)}, server {Level(3)}"
        );
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"  bans              {LiarsBanned} of {Liars} liars, {HonestBanned} honest"
        );
        foreach (var failure in Failures)
            text.AppendLine(CultureInfo.InvariantCulture, $"  failed: {failure}");
        if (!Passed)
            text.AppendLine(CultureInfo.InvariantCulture, $"  again: {Command}");
        return text.ToString().TrimEnd();
    }

    private string Level(int level) =>
        level < Levels.Count && level < LevelTasks.Count
            ? string.Create(CultureInfo.InvariantCulture, $"{LevelTasks[level]} ({Levels[level]:P2})")
            : "0";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WorkReport))]
[JsonSerializable(typeof(CascadeReport))]
internal sealed partial class WorkReportJson : JsonSerializerContext;
