using Egregore.Server.Core.Loop;
using Egregore.World;

namespace Egregore.Server.Core.Telemetry;

/// <summary>A tick that has ended after the next one was due.</summary>
/// <param name="AtMs">When it ran, in milliseconds since the Unix epoch.</param>
/// <param name="LatencyMs">The time from when it was due until its end.</param>
/// <param name="Cause">What has taken the most time since the tick before it, such as <c>reducer collect</c>.</param>
/// <param name="CauseMs">How much time.</param>
public sealed record LateTick(long AtMs, double LatencyMs, string Cause, double CauseMs);

/// <summary>The phases of a world's work, as a <see cref="LateTick"/> names them.</summary>
internal static class Phases
{
    public const string Messages = "handling messages";
    public const string Movement = "moving players and controlled rows";
    public const string Modules = "running modules";
    public const string Rows = "sending rows";
    public const string Players = "sending players' states";
    public const string Sockets = "writing to sockets";
    public const string Upkeep = "upkeep";

    // These are not the world's own work.
    public const string Collection = "garbage collection";
    public const string Waiting = "waiting for other rooms or programs";
}

/// <summary>Finds the cause of each late tick, for the console, and logs a cause that keeps coming back.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class LateTicks(WorldSettings settings, WorldLoop loop, WorkProfile profile, WorldLog log)
{
    // Any code is slow when it first runs, so a single late tick says nothing.
    private const int LoggedAtCount = 3;
    private const int CountedMs = 60_000;

    private readonly double _periodMs = 1_000.0 / settings.Options.TickRateHz;
    private readonly Dictionary<string, int> _counts = [];
    private long _countedSinceMs;
    private TimeSpan _paused = loop.Paused;
    private bool _hasOverrun;

    /// <summary>Null if no tick has been late.</summary>
    public LateTick? Last { get; private set; }

    /// <param name="latencyMs">The time from when the tick was due until now.</param>
    /// <param name="nowMs">The server's clock.</param>
    /// <returns>The time that the world has worked since the tick before, in milliseconds.</returns>
    public double TickDone(double latencyMs, long nowMs)
    {
        profile.SwitchTo(Phases.Upkeep);
        var (paused, workedMs) = (loop.Paused, profile.TotalMs);
        var followsOverrun = _hasOverrun;
        _hasOverrun = false;
        if (latencyMs > _periodMs)
        {
            var (cause, causeMs) = FindCause(latencyMs, (paused - _paused).TotalMilliseconds);
            _hasOverrun = cause != Phases.Waiting;
            // The tick after a slow one has waited for that.
            if (_hasOverrun || !followsOverrun)
                Last = new LateTick(nowMs, latencyMs, cause, causeMs);
            // All rooms would log these at once.
            if (cause is not (Phases.Collection or Phases.Waiting))
                Count(Last!);
        }

        _paused = paused;
        profile.Clear();
        return workedMs;
    }

    private (string Name, double Ms) FindCause(double latencyMs, double pausedMs)
    {
        var longest = profile.FindLongest();
        var waitedMs = latencyMs - profile.TotalMs;
        if (waitedMs > longest.Ms)
            longest = (Phases.Waiting, waitedMs);
        // A collection lengthens whichever part it interrupts.
        return 2 * pausedMs > longest.Ms ? (Phases.Collection, pausedMs) : longest;
    }

    private void Count(LateTick tick)
    {
        if (tick.AtMs - _countedSinceMs > CountedMs)
        {
            _counts.Clear();
            _countedSinceMs = tick.AtMs;
        }

        var count = _counts[tick.Cause] = _counts.GetValueOrDefault(tick.Cause) + 1;
        if (count == LoggedAtCount)
            log.LogLateTicks(settings.Name, tick.Cause, tick.CauseMs, tick.LatencyMs, _periodMs);
    }
}
