using Egregore.World;

namespace Egregore.Authority;

// Whether the world's threads make progress. Any thread.
internal sealed partial class WorldAuthority
{
    /// <summary>A turn or a write that takes longer than this counts as stuck.</summary>
    public const int StuckMs = 5_000;

    private long _loggedTurnMs;
    private long _loggedWriteMs;

    /// <summary>What is wrong with this world, without naming it; null: nothing. Logs each stall once.</summary>
    public string? CheckHealth()
    {
        var (nowMs, turnMs, writeMs) = (NowMs, _host.TurnSinceMs, _host.WritingSinceMs);
        if (turnMs != 0 && nowMs - turnMs > StuckMs)
        {
            var where = _truth.RunningReducer switch
            {
                null => "outside any reducer",
                Simulation.TickName => "in OnTick",
                "$connect" => "in OnJoin",
                "$disconnect" => "in OnLeave",
                Game.CreateName => "in OnCreate",
                Game.ChatName => "in OnChat",
                Presence.DropName => "in OnDrop",
                Presence.ReturnName => "in OnReturn",
                var reducer => $"in reducer {reducer}",
            };
            if (Interlocked.Exchange(ref _loggedTurnMs, turnMs) != turnMs)
                LogStuck(_log, _options.World, where, nowMs - turnMs);
            return "the world's loop stands still";
        }

        if (writeMs == 0 || nowMs - writeMs <= StuckMs)
            return _host.Statistics.LastError is null ? null : "the journal cannot be written";
        if (Interlocked.Exchange(ref _loggedWriteMs, writeMs) != writeMs)
            LogStuck(_log, _options.World, "writing its journal", nowMs - writeMs);
        return "the journal cannot be written";
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "world {World} has been stuck {Where} for {Ms} ms, and so have all worlds on its thread"
    )]
    private static partial void LogStuck(ILogger log, string world, string where, long ms);
}
