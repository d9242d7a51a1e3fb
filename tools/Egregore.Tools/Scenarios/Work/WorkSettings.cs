namespace Egregore.Tools.Scenarios.Work;

/// <summary>
/// The settings of <c>simulate work</c>. The same settings give the same report, bit for bit. They are printed in full
/// when a run fails.
/// </summary>
public sealed record WorkSettings
{
    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>Virtual helpers, of four classes. Default 1,000.</summary>
    public int Helpers { get; init; } = 1_000;

    /// <summary>The share of helpers that give wrong answers, in five different ways. Default 0.2.</summary>
    public double Liars { get; init; } = 0.2;

    /// <summary>The share of helpers that accept tasks and never answer. Default 0.1.</summary>
    public double Stallers { get; init; } = 0.1;

    /// <summary>
    /// The share of helpers that agree on the same wrong answers, in addition to the liars. Default 0.05.
    /// </summary>
    public double Colluders { get; init; } = 0.05;

    /// <summary>
    /// The number of the operator's cloud workers. They are fast, nearby, honest and always available, and serve as the
    /// third level of failover. Default 6.
    /// </summary>
    public int Cloud { get; init; } = 6;

    /// <summary>Tasks per second, over all worlds. Default 4,000.</summary>
    public int Rate { get; init; } = 4_000;

    /// <summary>Worlds, each with its own stream of frames. Default 8.</summary>
    public int Worlds { get; init; } = 8;

    /// <summary>Time for trust to grow before anything is measured, in seconds. Default 25.</summary>
    public int WarmupS { get; init; } = 25;

    /// <summary>The duration of the measured steady phase, in seconds. Default 12.</summary>
    public int SteadyS { get; init; } = 12;

    /// <summary>The duration of the cascade that follows, in seconds. Default 4.</summary>
    public int SpikeS { get; init; } = 4;

    /// <summary>The task rate during the cascade, as a multiple of the steady rate. Default 2.5.</summary>
    public double Spike { get; init; } = 2.5;

    /// <summary>
    /// Share of helpers that leave each second; half of them silently, so that their leases expire. Each comes
    /// back. Default 0.005.
    /// </summary>
    public double Churn { get; init; } = 0.005;

    /// <summary>Share of messages that are lost and sent again 200 ms later, as TCP does. Default 0.01.</summary>
    public double Loss { get; init; } = 0.01;

    /// <summary>Share of tasks that are critical. Default 0.03.</summary>
    public double Critical { get; init; } = 0.03;

    /// <summary>Share of tasks that are cosmetic. Default 0.15.</summary>
    public double Cosmetic { get; init; } = 0.15;

    /// <summary>The server's concurrent runs. Default 8.</summary>
    public int LocalRuns { get; init; } = 8;

    /// <summary>Helpers whose agreement verifies a critical result; 0: only the server. Default 0.</summary>
    public int Quorum { get; init; }

    /// <summary>The command that repeats this run.</summary>
    public string ToCommandLine() => s_knobs.ToCommandLine(this, Seed);

    /// <summary>
    /// Parses the options that <see cref="ToCommandLine"/> writes. Returns false with an error message if one is
    /// unknown or out of range.
    /// </summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out WorkSettings settings, out string error)
    {
        settings = new WorkSettings();
        error = s_knobs.Parse(arguments, ref settings);
        if (error.Length == 0)
            error = settings.Check();
        return error.Length == 0;
    }

    /// <summary>Returns an error message if a setting is out of range, or else an empty string.</summary>
    public string Check()
    {
        if (Helpers is < 1 or > 16_000)
            return "--helpers must be 1 to 16000";
        foreach (var share in new[] { Liars, Stallers, Colluders, Churn, Loss, Critical, Cosmetic })
        {
            if (!(share is >= 0 and <= 1))
                return "shares are 0 to 1";
        }

        if (Liars + Stallers + Colluders > 1 || Critical + Cosmetic > 1)
            return "the shares must not add up to more than 1";
        return
            Cloud is < 0 or > 64
            || Rate is < 10 or > 100_000
            || Worlds is < 1 or > 64
            || WarmupS is < 0 or > 600
            || SteadyS is < 1 or > 600
            || SpikeS is < 0 or > 60
            || !(Spike is >= 0.1 and <= 100)
            || LocalRuns is < 0 or > 64
            || Quorum is < 0 or 1 or > 6
            ? "a value is out of range"
            : "";
    }

    private static readonly Knobs<WorkSettings> s_knobs = new(
        "simulate work",
        (s, seed) => s with { Seed = seed },
        new("helpers", s => s.Helpers, (s, v) => s with { Helpers = (int)v }),
        new("liars", s => s.Liars, (s, v) => s with { Liars = v }),
        new("stallers", s => s.Stallers, (s, v) => s with { Stallers = v }),
        new("colluders", s => s.Colluders, (s, v) => s with { Colluders = v }),
        new("cloud", s => s.Cloud, (s, v) => s with { Cloud = (int)v }),
        new("rate", s => s.Rate, (s, v) => s with { Rate = (int)v }),
        new("worlds", s => s.Worlds, (s, v) => s with { Worlds = (int)v }),
        new("warmup", s => s.WarmupS, (s, v) => s with { WarmupS = (int)v }),
        new("steady", s => s.SteadyS, (s, v) => s with { SteadyS = (int)v }),
        new("spike-time", s => s.SpikeS, (s, v) => s with { SpikeS = (int)v }),
        new("spike", s => s.Spike, (s, v) => s with { Spike = v }),
        new("churn", s => s.Churn, (s, v) => s with { Churn = v }),
        new("loss", s => s.Loss, (s, v) => s with { Loss = v }),
        new("critical", s => s.Critical, (s, v) => s with { Critical = v }),
        new("cosmetic", s => s.Cosmetic, (s, v) => s with { Cosmetic = v }),
        new("local-runs", s => s.LocalRuns, (s, v) => s with { LocalRuns = (int)v }),
        new("quorum", s => s.Quorum, (s, v) => s with { Quorum = (int)v })
    );
}
