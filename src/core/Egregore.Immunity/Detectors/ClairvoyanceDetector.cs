namespace Egregore.Immunity.Detectors;

/// <summary>Acting on what the player was never sent. Anybody may guess right once.</summary>
public static class ClairvoyanceDetector
{
    /// <summary>A player acted on something hidden, or not.</summary>
    /// <param name="wasSent">Whether the player had been sent the thing; null: not known here.</param>
    public static Look Act(bool? wasSent) =>
        wasSent switch
        {
            true => Look.Fine,
            false => Look.Wrong,
            null => Look.Nothing,
        };
}
