using Egregore.World;

namespace Egregore.Client.Core;

/// <summary>
/// Limits the time that a replica takes. Without it, a slow frame leaves more ticks for the next one, which is then
/// slower still: the "spiral of death" (Fiedler, "Fix Your Timestep!", 2004).
/// </summary>
/// <remarks>
/// It is a token bucket that fills while the replica does not run. Rollbacks are paid first, so a client that is short
/// of time predicts less far ahead, which makes its next rollback shallower.
/// </remarks>
/// <param name="meter">Has the host's clock. Where that stands still during a frame, there is no limit.</param>
internal sealed class SimulationTime(StepMeter meter)
{
    // So the replica takes at most three quarters of the time. The rest is for drawing and input.
    private const int EarnedPerMs = 3;

    // After a pause, a frame may catch up for this long. No more than this is owed after a stall.
    private const int BurstMs = 250;

    private double _leftMs = BurstMs;
    private double _countedMs;

    /// <summary>Call it before the replica runs. Returns false if it has to wait.</summary>
    public bool TryBegin() => Add(EarnedPerMs * TakePassedMs());

    /// <summary>Charges the time since the last call. Returns whether another tick may run.</summary>
    public bool Charge() => Add(-TakePassedMs());

    public void Refill() => _leftMs = BurstMs;

    private bool Add(double ms)
    {
        _leftMs = Math.Clamp(_leftMs + ms, -BurstMs, BurstMs);
        return _leftMs > 0;
    }

    private double TakePassedMs()
    {
        var beforeMs = _countedMs;
        _countedMs = meter.Clock?.GetElapsedTime(0).TotalMilliseconds ?? 0;
        return _countedMs - beforeMs;
    }
}
