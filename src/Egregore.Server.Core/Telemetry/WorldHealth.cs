using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Loop;
using Egregore.World;

namespace Egregore.Server.Core.Telemetry;

/// <summary>Checks that a world's loop and journal make progress, and logs each stall once. Any thread.</summary>
internal sealed class WorldHealth(string name, WorldLoop loop, ReducerContext context, WorldLog log, TimeProvider time)
{
    /// <summary>An iteration or a write that takes longer than this counts as stuck.</summary>
    public const int StuckMs = 5_000;

    private long _loggedIterationMs;
    private long _loggedWriteMs;

    /// <summary>Describes the problem without the world's name; null if the world is healthy.</summary>
    public string? Check()
    {
        var (nowMs, iterationMs, writeMs) = (time.NowMs(), loop.IterationSinceMs, loop.WritingSinceMs);
        if (iterationMs != 0 && nowMs - iterationMs > StuckMs)
        {
            var activity = context.Running?.Name switch
            {
                null => "outside any reducer",
                EngineNames.Tick => "in OnTick",
                var reducer => $"in {GameLogWriter.HookOf(reducer) ?? $"reducer {reducer}"}",
            };
            if (Interlocked.Exchange(ref _loggedIterationMs, iterationMs) != iterationMs)
                log.LogStuck(name, activity, nowMs - iterationMs);
            return "the world's loop is stalled";
        }

        var isStuck = writeMs != 0 && nowMs - writeMs > StuckMs;
        if (isStuck && Interlocked.Exchange(ref _loggedWriteMs, writeMs) != writeMs)
            log.LogStuck(name, "writing its journal", nowMs - writeMs);
        return isStuck || loop.Statistics.LastError is not null ? "the journal cannot be written" : null;
    }
}
