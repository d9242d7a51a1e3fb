namespace Egregore.Tools.Bench.Play;

/// <summary>A part of <see cref="PlayArea"/> that can run alone.</summary>
public enum PlayPart
{
    /// <summary>The cost of Football.</summary>
    Football,

    /// <summary>The cost of Skirmish.</summary>
    Skirmish,

    /// <summary>The cost of Scramble.</summary>
    Scramble,

    /// <summary>The cost of the strategy game.</summary>
    Rts,

    /// <summary>The latency of a kick, between pages.</summary>
    Chromium,

    /// <summary>The time that a rollback takes in a page.</summary>
    Resimulate,
}
