namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>The settings of <c>simulate immunity</c>. The same settings give the same report, bit for bit.</summary>
public sealed record ImmunitySettings
{
    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>Players, 20 to 1,000. Default 50.</summary>
    public int Peers { get; init; } = 50;

    /// <summary>The tick rate of the players' motion, 10 to 60 Hz. Default 20.</summary>
    public int TickRateHz { get; init; } = 20;

    /// <summary>Additional colluders with new keys, each a separate client, 0 to 1,000. Default 0.</summary>
    public int Sybils { get; init; }

    /// <summary>The simulated time, in seconds. Default 120.</summary>
    public int Seconds { get; init; } = 120;

    /// <summary>The share of players who cheat. The kinds of cheat are assigned in rotation. Default 0.25.</summary>
    public double Cheats { get; init; } = 0.25;

    /// <summary>
    /// The share of the voting weight held by colluders, including cheaters. They accuse honest players, and never each
    /// other. It must be below a third. Default 0.32.
    /// </summary>
    public double Colluders { get; init; } = 0.32;

    /// <summary>The share of messages that are lost; reliable ones are retransmitted. Default 0.02.</summary>
    public double Loss { get; init; } = 0.02;

    /// <summary>The maximum random extra delay of a message, in milliseconds. Default 30.</summary>
    public int JitterMs { get; init; } = 30;

    /// <summary>The share of honest players who are replaced by newcomers each second. Default 0.001.</summary>
    public double Churn { get; init; } = 0.001;

    /// <summary>
    /// If 0, the server is down from before the cheating begins, so players judge each other. After
    /// <see cref="Seconds"/>, it returns for 15 s. Default 1.
    /// </summary>
    public int Server { get; init; } = 1;

    /// <summary>The command line that reproduces this run.</summary>
    public string ToCommandLine() => s_knobs.ToCommandLine(this, Seed);

    /// <summary>Parses options. Returns false with an error message if one is unknown or out of range.</summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out ImmunitySettings settings, out string error)
    {
        settings = new ImmunitySettings();
        error = s_knobs.Parse(arguments, ref settings);
        if (error.Length == 0)
            error = settings.Check();
        return error.Length == 0;
    }

    /// <summary>Returns an error message if a setting is out of range, or else an empty string.</summary>
    public string Check() =>
        Peers is < 20 or > 1_000 ? "--peers must be 20 to 1000"
        : !(Colluders is >= 0 and < 1 / 3.0) ? "--colluders must be below a third"
        : !(Cheats is >= 0 and <= 1 && Loss is >= 0 and <= 0.5 && Churn is >= 0 and <= 1) ? "shares are 0 to 1"
        : TickRateHz is < 10 or > 60 ? "--tick-rate must be 10 to 60"
        : Sybils is < 0 or > 1_000 ? "--sybils must be 0 to 1000"
        : Seconds is < 1 or > 1_000_000 ? "--seconds must be 1 to 1000000"
        : JitterMs is < 0 or > 1_000 ? "--jitter must be 0 to 1000"
        : "";

    private static readonly Knobs<ImmunitySettings> s_knobs = new(
        "simulate immunity",
        (s, seed) => s with { Seed = seed },
        new("peers", s => s.Peers, (s, v) => s with { Peers = (int)v }),
        new("sybils", s => s.Sybils, (s, v) => s with { Sybils = (int)v }),
        new("seconds", s => s.Seconds, (s, v) => s with { Seconds = (int)v }),
        new("cheats", s => s.Cheats, (s, v) => s with { Cheats = v }),
        new("colluders", s => s.Colluders, (s, v) => s with { Colluders = v }),
        new("loss", s => s.Loss, (s, v) => s with { Loss = v }),
        new("jitter", s => s.JitterMs, (s, v) => s with { JitterMs = (int)v }),
        new("churn", s => s.Churn, (s, v) => s with { Churn = v }),
        new("tick-rate", s => s.TickRateHz, (s, v) => s with { TickRateHz = (int)v }),
        new("server", s => s.Server, (s, v) => s with { Server = (int)v })
    );
}
