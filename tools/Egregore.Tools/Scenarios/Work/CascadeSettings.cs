namespace Egregore.Tools.Scenarios.Work;

/// <summary>One frame of a cascade: waves of tasks, where each wave starts when the previous one is complete.</summary>
public sealed record CascadeSettings
{
    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>Helpers, 1 to 1,024; each runs one task at a time.</summary>
    public int Helpers { get; init; } = 1;

    /// <summary>For each wave, the measured duration of each task on one core, in microseconds (at least 1).</summary>
    public required IReadOnlyList<IReadOnlyList<double>> WavesUs { get; init; }

    /// <summary>The one-way delay to a helper, in microseconds. Default 250, as within a data centre.</summary>
    public int DelayUs { get; init; } = 250;

    /// <summary>The random part of that delay, in microseconds. Default 50.</summary>
    public int JitterUs { get; init; } = 50;

    /// <summary>Frames that are run before any is measured, until helpers are trusted. Default 60.</summary>
    public int WarmupFrames { get; init; } = 60;

    /// <summary>Frames that are measured. Default 20.</summary>
    public int Frames { get; init; } = 20;

    /// <summary>A frame's deadline, in microseconds. Default 10 s, so that a single helper may finish it.</summary>
    public long DeadlineUs { get; init; } = 10_000_000;

    /// <summary>Returns an error message if a setting is out of range, or else an empty string.</summary>
    public string Check()
    {
        if (
            Helpers is < 1 or > 1_024
            || DelayUs is < 0 or > 1_000_000
            || JitterUs is < 0 or > 1_000_000
            || WarmupFrames is < 0 or > 10_000
            || Frames is < 1 or > 10_000
            || DeadlineUs is < 1_000 or > 60_000_000
        )
        {
            return "a value is out of range";
        }

        if (WavesUs.Count is < 1 or > 1_000)
            return "1 to 1000 waves";
        foreach (var wave in WavesUs)
        {
            if (wave.Count is < 1 or > 10_000)
                return "a wave must have 1 to 10000 tasks";
            foreach (var us in wave)
            {
                if (!(us is >= 1 and <= 10_000_000))
                    return "a task must take 1 to 10000000 microseconds";
            }
        }

        return "";
    }
}

/// <summary>The measured frame times of a cascade.</summary>
/// <param name="Helpers">The number of helpers.</param>
/// <param name="SerialMs">The time to run all tasks sequentially on one core, in milliseconds.</param>
/// <param name="FrameMs">The median frame time, in milliseconds.</param>
/// <param name="FrameMaxMs">The longest frame time.</param>
/// <param name="Redundant">The extra runs per task in the measured frames.</param>
public sealed record CascadeReport(int Helpers, double SerialMs, double FrameMs, double FrameMaxMs, double Redundant)
{
    /// <summary>How many times faster than one core.</summary>
    public double Speedup => FrameMs <= 0 ? 0 : SerialMs / FrameMs;
}
