namespace Egregore.Immunity.Detectors;

/// <summary>Aim that is faster than nerves.</summary>
public static class AimDetector
{
    /// <summary>Hardly anybody sees, decides and moves a hand in less, milliseconds.</summary>
    public const int ReactionMsMin = 150;

    /// <summary>A player hit something.</summary>
    /// <param name="visibleMs">For how long the player could see it.</param>
    public static Look Hit(int visibleMs) => visibleMs < ReactionMsMin ? Look.Wrong : Look.Fine;
}
