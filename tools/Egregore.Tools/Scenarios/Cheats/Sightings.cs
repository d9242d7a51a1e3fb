using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>Measures when a rollback client shows each change of its rival's input.</summary>
/// <remarks>
/// A change is shown from the frame after which the client never again mispredicts its tick, or the tick before it.
/// </remarks>
internal sealed class Sightings(Contestant viewer)
{
    // For each unconfirmed tick, the hash of the input that it ran with, and since when.
    private readonly Dictionary<long, (uint Input, long SinceMs)> _shown = [];
    private long _confirmedTick;

    /// <summary>
    /// For each change that the server ran, how long after its tick it was shown; negative if before.
    /// </summary>
    public List<double> DelaysMs { get; } = [];

    /// <summary>Call it after each frame.</summary>
    public void Watch()
    {
        if (viewer is not { Core.Rollback.Replica: { Tick: > 0 } replica, Rival: { } rival })
            return;
        var first = _confirmedTick == 0 ? replica.ConfirmedTick : _confirmedTick + 1;
        for (var tick = first; tick <= replica.Tick; tick++)
        {
            var input = InputRuns.Checksum(replica.ConfirmedInput(rival.Test.Id, tick));
            if (_shown.GetValueOrDefault(tick).Input != input)
                _shown[tick] = (input, viewer.World.NowMs);
            if (tick > replica.ConfirmedTick)
                continue;
            _confirmedTick = tick;
            if (_shown.Remove(tick - 1, out var before) && before.Input != input)
                DelaysMs.Add(Math.Max(before.SinceMs, _shown[tick].SinceMs) - viewer.Clock.TimeOf(tick));
        }
    }
}
