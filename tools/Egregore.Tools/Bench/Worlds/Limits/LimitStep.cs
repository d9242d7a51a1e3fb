namespace Egregore.Tools.Bench.Worlds;

/// <summary>What <see cref="PlayerLimit"/> has measured with one number of players.</summary>
internal sealed record LimitStep(int Players, ServerTicks Ticks)
{
    /// <summary>The shares of their cores.</summary>
    public required (double Server, double Clients) Cpu { get; init; }

    /// <summary>The share of their frames that the clients had no time for.</summary>
    public required double MissedFrames { get; init; }

    /// <summary>The players that have lost their connections, or had no call answered.</summary>
    public required int Unserved { get; init; }

    public required string? Refusal { get; init; }

    /// <summary>For each player and second.</summary>
    public required (double Bytes, double Calls) Traffic { get; init; }

    /// <summary>The heroes in the probe's sight, and how many of them have moved.</summary>
    public required (int Seen, int Moved) Probe { get; init; }

    public double OnTime => Ticks.TickMs.Count(ms => ms <= Ticks.PeriodMs) / Math.Max(1.0, Ticks.TickMs.Length);

    /// <summary>Why this step does not count; null if it does.</summary>
    public string? Problem =>
        MissedFrames > 0.05 ? "the clients were the limit"
        : Unserved > 0 ? $"{Unserved} players were not served ({Refusal ?? "none was refused"})"
        : 2 * Probe.Moved <= Probe.Seen ? "the probe saw too few players move"
        : OnTime < 0.99 ? "ticks were late"
        : null;

    public override string ToString() =>
        $"{Players}: {Problem ?? "on time"} ({OnTime:0.#%} of the ticks on time, median {Percentile(50):0} ms, "
        + $"p99 {Percentile(99):0} ms; server {Cpu.Server:0%} and clients {Cpu.Clients:0%} of a core; "
        + $"{Traffic.Bytes:0} bytes and {Traffic.Calls:0.00} calls per player and second; the probe saw {Probe.Seen})";

    private double Percentile(int percent) =>
        Ticks.TickMs.Order().ElementAtOrDefault((Ticks.TickMs.Length - 1) * percent / 100);
}
