using Egregore.Wire;

namespace Egregore.Immunity.Detectors;

/// <summary>
/// Counts actions against a rate. What jitter held back may come at once: a second's worth is excused.
/// </summary>
/// <param name="perSecond">Actions that the game allows in a second.</param>
/// <param name="nowMs">The host's clock.</param>
public sealed class FloodDetector(int perSecond, long nowMs)
{
    private TokenBucket _actions = new(perSecond, 2 * perSecond, nowMs);

    /// <summary>An action came.</summary>
    public Look Action(long nowMs) => _actions.TryTake(1, nowMs) ? Look.Fine : Look.Wrong;
}
