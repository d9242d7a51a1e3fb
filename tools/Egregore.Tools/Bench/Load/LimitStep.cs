namespace Egregore.Tools.Bench.Load;

/// <summary>What a <see cref="LoadRun"/> has measured at one load.</summary>
/// <param name="Load">The number of rooms or players.</param>
/// <param name="Seconds">For how long.</param>
/// <param name="Ticks">See <see cref="ServerReport.Ticks"/>.</param>
/// <param name="PeriodMs">The time between two ticks.</param>
internal sealed record LimitStep(int Load, double Seconds, Durations Ticks, double PeriodMs)
{
    /// <summary>The share of the ticks that may be late.</summary>
    public const double LateShareMax = 0.01;

    private const double MissedFramesMax = 0.05;

    /// <summary>See <see cref="ServerReport.Sent"/>.</summary>
    public required Durations Sent { get; init; }

    /// <summary>The shares of their cores.</summary>
    public required (double Server, double Clients) Cpu { get; init; }

    /// <summary>The share of their frames that the clients had no time for.</summary>
    public required double MissedFrames { get; init; }

    /// <summary>What has failed, as seen from the clients; null if nothing has.</summary>
    public required string? Complaint { get; init; }

    public required Traffic Traffic { get; init; }

    public required long Answers { get; init; }

    public required (long Bytes, int Collections, double PausedMs) Garbage { get; init; }

    public double OnTime => 1 - (Ticks.CountAbove(PeriodMs) / Math.Max(1.0, Ticks.Count));

    /// <summary>Why this step does not count; null if it does.</summary>
    public string? Problem =>
        MissedFrames > MissedFramesMax ? "the clients were the limit"
        : Complaint is not null ? Complaint
        : Ticks.Count == 0 || OnTime < 1 - LateShareMax ? "ticks were late"
        : null;

    public override string ToString() =>
        $"{Load}: {Problem ?? "on time"} ({OnTime:0.#%} of the ticks of {Seconds:0} s on time, "
        + $"median {Ticks.Percentile(50):0.#} ms, p99 {Ticks.Percentile(99):0.#} ms; "
        + (Sent.Count == 0 ? "" : $"sent after {Sent.Percentile(50):0.#} and {Sent.Percentile(99):0.#} ms; ")
        + $"server {Cpu.Server:0%} and clients {Cpu.Clients:0%} of a core; each second, "
        + $"{Garbage.Bytes / Seconds / 1e6:0.#} MB allocated and {Garbage.Collections / Seconds:0.#} collections of "
        + $"{Garbage.PausedMs / Math.Max(1, Garbage.Collections):0.#} ms; for each and second, "
        + $"{Each(Traffic.DatagramsDown.Count)} datagrams down and {Each(Traffic.DatagramsUp.Count)} up, "
        + $"{Each(Traffic.RecordsDown.Count)} records down and {Each(Traffic.RecordsUp.Count)} up, "
        + $"{Each((Traffic.DatagramsDown + Traffic.RecordsDown).Bytes)} bytes down, {Each(Answers)} calls)";

    private string Each(long count) => $"{count / Seconds / Load:0.#}";
}
