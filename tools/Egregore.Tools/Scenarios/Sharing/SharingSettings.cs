namespace Egregore.Tools.Scenarios.Sharing;

/// <summary>The settings of <c>simulate content</c>. The same settings give the same report, bit for bit.</summary>
public sealed record SharingSettings
{
    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>Players, 4 to 1,000. Default 100.</summary>
    public int Peers { get; init; } = 100;

    /// <summary>
    /// The share of malicious players, and so of the voting weight. It must be below a third. Default 0.
    /// </summary>
    public double Malicious { get; init; }

    /// <summary>Share of packets lost. Reliable channels retransmit them. Default 0.</summary>
    public double Loss { get; init; }

    /// <summary>The minimum one-way latency between two peers, in milliseconds. Default 20.</summary>
    public int LatencyMinMs { get; init; } = 20;

    /// <summary>The maximum one-way latency between two peers, in milliseconds. Default 80.</summary>
    public int LatencyMaxMs { get; init; } = 80;

    /// <summary>Assets that honest players share. Default 20.</summary>
    public int Assets { get; init; } = 20;

    /// <summary>The interval between two shared assets, in milliseconds. Default 500.</summary>
    public int IntervalMs { get; init; } = 500;

    /// <summary>
    /// The warm-up before the first asset, in milliseconds, during which links open and peers find the fastest ones. At
    /// least 2,000, default 120,000.
    /// </summary>
    public int WarmupMs { get; init; } = 120_000;

    /// <summary>Assets that were accepted long ago, and which full libraries evict. Default 0.</summary>
    public int Old { get; init; }

    /// <summary>The capacity of a library, in assets. Default 2,000.</summary>
    public int Room { get; init; } = 2_000;

    /// <summary>Searches for old assets, one per interval, half of them by name. Default 0.</summary>
    public int Seeks { get; init; }

    /// <summary>
    /// The interval at which a player is replaced during the searches, in milliseconds. Default 0: never.
    /// </summary>
    public int ChurnMs { get; init; }

    /// <summary>Share of honest players who store 16 times more. Default 0.</summary>
    public double SuperPeers { get; init; }

    /// <summary>Share of the other honest players who follow only one of five kinds. Default 0.</summary>
    public double Specialists { get; init; }

    /// <summary>Entries of a contest, 3 to 32, each of which gets about 30 votes. Default 0: no contest.</summary>
    public int Entries { get; init; }

    /// <summary>Fresh keys, up to 10,000, that certify assets and vote for the worst entry. Default 0.</summary>
    public int Fresh { get; init; }

    /// <summary>The command line that reproduces this run.</summary>
    public string ToCommandLine() => s_knobs.ToCommandLine(this, Seed);

    /// <summary>Parses options. Returns false with an error message if one is unknown or out of range.</summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out SharingSettings settings, out string error)
    {
        settings = new SharingSettings();
        error = s_knobs.Parse(arguments, ref settings);
        if (error.Length == 0)
            error = settings.Check();
        return error.Length == 0;
    }

    /// <summary>Returns an error message if a setting is out of range, or else an empty string.</summary>
    public string Check() =>
        Peers is < 4 or > 1_000 ? "--peers must be 4 to 1000"
        : !(Malicious is >= 0 and < 1 / 3.0) ? "--malicious must be below a third"
        : !(SuperPeers is >= 0 and <= 1 && Specialists is >= 0 and <= 1)
            ? "--super-peers and --specialists must be 0 to 1"
        : !(Loss is >= 0 and <= 0.5) ? "--loss must be 0 to 0.5"
        : LatencyMinMs < 1 || LatencyMaxMs < LatencyMinMs || LatencyMaxMs > 10_000
            ? "--latency-min and --latency-max must be 1 to 10000, the lower one first"
        : Old is < 0 or > 2_000 || Seeks is < 0 or > 10_000 || (Seeks > 0 && Old <= Room) || Room < 1 || ChurnMs < 0
            ? "--seeks needs --old to be greater than --room, and at most 2000"
        : Entries is not (0 or (>= 3 and <= 32)) || Entries > Peers / 2
            ? "--entries must be 3 to 32, and at most half of --peers"
        : Fresh is < 0 or > 10_000 || (Fresh > 0 && Entries == 0) ? "--fresh must be 0 to 10000, and needs --entries"
        : Assets is < 1 or > 10_000 || IntervalMs is < 10 or > 60_000 || WarmupMs is < 2_000 or > 600_000
            ? "a value is out of range"
        : "";

    private static readonly Knobs<SharingSettings> s_knobs = new(
        "simulate content",
        (s, seed) => s with { Seed = seed },
        new("peers", s => s.Peers, (s, v) => s with { Peers = (int)v }),
        new("malicious", s => s.Malicious, (s, v) => s with { Malicious = v }),
        new("loss", s => s.Loss, (s, v) => s with { Loss = v }),
        new("latency-min", s => s.LatencyMinMs, (s, v) => s with { LatencyMinMs = (int)v }),
        new("latency-max", s => s.LatencyMaxMs, (s, v) => s with { LatencyMaxMs = (int)v }),
        new("things", s => s.Assets, (s, v) => s with { Assets = (int)v }),
        new("warmup", s => s.WarmupMs, (s, v) => s with { WarmupMs = (int)v }),
        new("entries", s => s.Entries, (s, v) => s with { Entries = (int)v }),
        new("fresh", s => s.Fresh, (s, v) => s with { Fresh = (int)v }),
        new("super-peers", s => s.SuperPeers, (s, v) => s with { SuperPeers = v }),
        new("specialists", s => s.Specialists, (s, v) => s with { Specialists = v }),
        new("old", s => s.Old, (s, v) => s with { Old = (int)v }),
        new("room", s => s.Room, (s, v) => s with { Room = (int)v }),
        new("seeks", s => s.Seeks, (s, v) => s with { Seeks = (int)v }),
        new("churn", s => s.ChurnMs, (s, v) => s with { ChurnMs = (int)v }),
        new("interval", s => s.IntervalMs, (s, v) => s with { IntervalMs = (int)v })
    );
}
