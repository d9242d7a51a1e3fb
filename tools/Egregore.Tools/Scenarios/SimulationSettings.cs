using System.Globalization;

namespace Egregore.Tools.Scenarios;

/// <summary>The scenarios that can be simulated.</summary>
public enum Scenario
{
    /// <summary>Messages from random peers to all.</summary>
    Gossip,

    /// <summary>
    /// The network splits in two, both halves write to the shared state, and then the partition heals.
    /// </summary>
    Partition,

    /// <summary>Gossip while peers leave, vanish and join.</summary>
    Churn,

    /// <summary>Inputs from peer to peer, compared with the route through the server.</summary>
    Latency,
}

/// <summary>
/// The settings of a run. The same settings give the same report, bit for bit. They are printed in full when a run
/// fails.
/// </summary>
public sealed record SimulationSettings
{
    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The scenario to run.</summary>
    public Scenario Scenario { get; init; } = Scenario.Gossip;

    /// <summary>The number of peers. Default 100.</summary>
    public int Peers { get; init; } = 100;

    /// <summary>The tick rate of the players' motion, 10 to 60 Hz. Default 20.</summary>
    public int TickRateHz { get; init; } = 20;

    /// <summary>The minimum one-way latency between two peers, in milliseconds. Default 20.</summary>
    public int LatencyMinMs { get; init; } = 20;

    /// <summary>The maximum one-way latency between two peers, including jitter, in milliseconds. Default 40.</summary>
    public int LatencyMaxMs { get; init; } = 40;

    /// <summary>The part of the latency that varies between messages, in milliseconds. Default 4.</summary>
    public int JitterMs { get; init; } = 4;

    /// <summary>One-way latency between a peer and the server, in milliseconds. Default 40.</summary>
    public int ServerLatencyMs { get; init; } = 40;

    /// <summary>Share of packets lost, 0 to 0.9. Reliable channels retransmit them. Default 0.02.</summary>
    public double Loss { get; init; } = 0.02;

    /// <summary>Share of messages on direct links that never arrive, reliable ones too. Default 0.</summary>
    public double Drop { get; init; }

    /// <summary>Share of messages that arrive twice. Default 0.</summary>
    public double Duplicate { get; init; }

    /// <summary>Share of messages held back by up to 50 ms more. Default 0.</summary>
    public double Reorder { get; init; }

    /// <summary>Share of messages that an attacker records and replays 1 to 10 s later. Default 0.</summary>
    public double Replay { get; init; }

    /// <summary>Share of peers that send altered copies and invent members. Default 0.</summary>
    public double Liars { get; init; }

    /// <summary>Share of pairs without a direct path. Default 0.</summary>
    public double Blocked { get; init; }

    /// <summary>Share of peers without any direct link, for which the server relays. Default 0.</summary>
    public double Firewalled { get; init; }

    /// <summary>
    /// Whether the server stops after the warm-up. There is then no relay, and signaling goes through the mesh. Default
    /// false.
    /// </summary>
    public bool ServerGone { get; init; }

    /// <summary>The maximum offset of a peer's clock from true time, in milliseconds. Default 200.</summary>
    public int ClockSkewMs { get; init; } = 200;

    /// <summary>
    /// Side of the square in which peers start, in units, 1 to 3,000. Default 200. The server only introduces players
    /// who are in sight of each other, so in a larger square they can form separate meshes.
    /// </summary>
    public int AreaBlocks { get; init; } = 200;

    /// <summary>Messages published (or writes made, in each half of a partition). Default 200.</summary>
    public int Messages { get; init; } = 200;

    /// <summary>Messages per second, over all peers. Default 20.</summary>
    public int RatePerSecond { get; init; } = 20;

    /// <summary>The size of a message's body, 16 to 1,024 bytes. Default 200.</summary>
    public int BodyBytes { get; init; } = 200;

    /// <summary>Time for links to open before anything is measured, in milliseconds. Default 8,000.</summary>
    public int WarmupMs { get; init; } = 8_000;

    /// <summary>Time after the last message, in milliseconds. Default 8,000.</summary>
    public int DrainMs { get; init; } = 8_000;

    /// <summary>How long a partition lasts, in milliseconds. Default 30,000.</summary>
    public int PartitionMs { get; init; } = 30_000;

    /// <summary>The number of peers replaced per second in the churn scenario. Default 1.</summary>
    public double ChurnPerSecond { get; init; } = 1;

    /// <summary>The command line that reproduces this run.</summary>
    public string ToCommandLine() =>
        s_knobs.ToCommandLine(this, Seed)
        + $" --scenario {Scenario.ToString().ToLowerInvariant()} --latency {LatencyMinMs}-{LatencyMaxMs}";

    /// <summary>
    /// Parses the options that <see cref="ToCommandLine"/> writes. Returns false with an error message if one is
    /// unknown or out of range.
    /// </summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out SimulationSettings settings, out string error)
    {
        settings = new SimulationSettings();
        List<string> numbers = [];
        for (var i = 0; i < arguments.Count; i += 2)
        {
            var (name, value) = (arguments[i], i + 1 < arguments.Count ? arguments[i + 1] : "");
            if (
                name == "--scenario"
                && !double.TryParse(value, CultureInfo.InvariantCulture, out _)
                && Enum.TryParse<Scenario>(value, true, out var scenario)
            )
            {
                settings = settings with { Scenario = scenario };
            }
            else if (
                name == "--latency"
                && value.Split('-') is [var from, var to]
                && int.TryParse(from, CultureInfo.InvariantCulture, out var min)
                && int.TryParse(to, CultureInfo.InvariantCulture, out var max)
            )
            {
                var jitterMs = Math.Clamp(max - min, 0, settings.JitterMs);
                settings = settings with { LatencyMinMs = min, LatencyMaxMs = max, JitterMs = jitterMs };
            }
            else
            {
                numbers.AddRange(name, value);
            }
        }

        error = s_knobs.Parse(numbers, ref settings);
        if (error.Length == 0)
            error = settings.Check();
        return error.Length == 0;
    }

    /// <summary>Returns an error message if a setting is out of range, or else an empty string.</summary>
    public string Check()
    {
        if (Peers is < 2 or > 5_000)
            return "--peers must be 2 to 5000";
        if (LatencyMinMs < 0 || LatencyMaxMs < LatencyMinMs || LatencyMaxMs > 10_000)
            return "--latency must be MIN-MAX in milliseconds, 0 to 10000";
        if (JitterMs < 0 || JitterMs > LatencyMaxMs - LatencyMinMs)
            return "--jitter must be at most the width of --latency";
        if (TickRateHz is < 10 or > 60)
            return "--tick-rate must be 10 to 60";
        if (BodyBytes is < 16 or > 1_024)
            return "--body must be 16 to 1024";
        if (!(Loss is >= 0 and <= 0.9))
            return "--loss must be 0 to 0.9";
        foreach (var share in new[] { Drop, Duplicate, Reorder, Replay, Liars, Blocked, Firewalled })
        {
            if (!(share is >= 0 and <= 1))
                return "shares are 0 to 1";
        }

        return
            Messages is < 0 or > 100_000
            || RatePerSecond is < 1 or > 10_000
            || ClockSkewMs is < 0 or > 60_000
            || AreaBlocks is < 1 or > 3_000
            || WarmupMs is < 0 or > 3_600_000
            || DrainMs is < 0 or > 3_600_000
            || PartitionMs is < 0 or > 3_600_000
            || ServerLatencyMs is < 0 or > 10_000
            || !(ChurnPerSecond is >= 0 and <= 1_000)
            ? "a value is out of range"
            : "";
    }

    private static readonly Knobs<SimulationSettings> s_knobs = new(
        "simulate",
        (s, seed) => s with { Seed = seed },
        new("peers", s => s.Peers, (s, v) => s with { Peers = (int)v }),
        new("tick-rate", s => s.TickRateHz, (s, v) => s with { TickRateHz = (int)v }),
        new("loss", s => s.Loss, (s, v) => s with { Loss = v }),
        new("jitter", s => s.JitterMs, (s, v) => s with { JitterMs = (int)v }),
        new("server-latency", s => s.ServerLatencyMs, (s, v) => s with { ServerLatencyMs = (int)v }),
        new("drop", s => s.Drop, (s, v) => s with { Drop = v }),
        new("duplicate", s => s.Duplicate, (s, v) => s with { Duplicate = v }),
        new("reorder", s => s.Reorder, (s, v) => s with { Reorder = v }),
        new("replay", s => s.Replay, (s, v) => s with { Replay = v }),
        new("liars", s => s.Liars, (s, v) => s with { Liars = v }),
        new("blocked", s => s.Blocked, (s, v) => s with { Blocked = v }),
        new("firewalled", s => s.Firewalled, (s, v) => s with { Firewalled = v }),
        new("server-gone", s => s.ServerGone ? 1 : 0, (s, v) => s with { ServerGone = v != 0 }),
        new("clock-skew", s => s.ClockSkewMs, (s, v) => s with { ClockSkewMs = (int)v }),
        new("area", s => s.AreaBlocks, (s, v) => s with { AreaBlocks = (int)v }),
        new("messages", s => s.Messages, (s, v) => s with { Messages = (int)v }),
        new("rate", s => s.RatePerSecond, (s, v) => s with { RatePerSecond = (int)v }),
        new("body", s => s.BodyBytes, (s, v) => s with { BodyBytes = (int)v }),
        new("warmup", s => s.WarmupMs, (s, v) => s with { WarmupMs = (int)v }),
        new("drain", s => s.DrainMs, (s, v) => s with { DrainMs = (int)v }),
        new("partition", s => s.PartitionMs, (s, v) => s with { PartitionMs = (int)v }),
        new("churn", s => s.ChurnPerSecond, (s, v) => s with { ChurnPerSecond = v })
    );
}
