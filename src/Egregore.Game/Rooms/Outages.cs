using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Pauses a game's timers while its players wait for the server. World time is the Unix time, and cannot pause. So when
/// a world that had players opens again, one transaction postpones the timers by the length of the outage.
/// Appointments keep their times.
/// </summary>
/// <remarks>
/// An outage is measured from the journal's last transaction. A world with a timer therefore records a heartbeat when
/// it stops, and every few seconds while nothing else is written.
/// </remarks>
internal static class Outages
{
    /// <summary>A timer that is due later moves only as far as it must to stay behind the earlier ones.</summary>
    private const long TimerMsMax = 600_000;

    private const string Name = "$outage";

    public static void Register(WorldBuilder world, Action<ReducerContext, long> onOutage) =>
        world.Lifecycle<Outage>(Name, (ctx, outage) =>
        {
            Postpone(ctx, outage.DurationMs);
            onOutage(ctx, outage.DurationMs);
            return null;
        });

    /// <summary>Call it when a world opens, before any timer runs.</summary>
    public static void End(Game game, Transactor transactor, long downSinceMs, long nowMs)
    {
        if (nowMs <= downSinceMs || !HasTimers(game, transactor, downSinceMs))
            return;
        var call = new ReducerCall(Name, new Outage { DurationMs = nowMs - downSinceMs }.ToArray());
        transactor.Scheduler.RunHook(call, default, nowMs);
        transactor.Journal.Probe();
    }

    /// <summary>Records that the world still runs, if an outage would have to be measured.</summary>
    public static void Heartbeat(Game game, Transactor transactor, long nowMs)
    {
        if (!HasTimers(game, transactor, nowMs))
            return;
        transactor.Advance(nowMs);
        transactor.Journal.Probe();
    }

    private static bool HasTimers(Game game, Transactor transactor, long atMs) =>
        transactor.Sessions.All.Any(session => !session.HasEnded)
        && (game.HandlesOutage || TimersOf(transactor.Db, untilMs: atMs + TimerMsMax).Any());

    // Zones move calls between worlds by their original times.
    private static IEnumerable<ScheduledCall> TimersOf(Database db, long untilMs) =>
        db.Definition.ZoneCells > 0
            ? []
            : db.Table(db.Definition.Scheduled)
                .Rows.TakeWhile(call => call.At <= untilMs)
                .Where(call => !call.IsAppointment && !ScheduledCalls.IsOfEngine(call));

    /// <summary>The timers that an outage moves, with their new times.</summary>
    private static IEnumerable<(ScheduledCall Timer, long AtMs)> MovesOf(Database db, long sinceMs, long durationMs)
    {
        var previous = new ScheduledId(long.MinValue, 0);
        foreach (var timer in TimersOf(db, ScheduledCalls.NeverMs))
        {
            // Calls of one millisecond run in the order of their numbers.
            var behindMs = previous.AtMs + (timer.Id > previous.Number ? 0 : 1);
            var atMs = Math.Max(timer.At + (timer.At <= sinceMs + TimerMsMax ? durationMs : 0), behindMs);
            if (atMs == timer.At)
                yield break;
            previous = new ScheduledId(atMs, timer.Id);
            yield return (timer, atMs);
        }
    }

    private static void Postpone(ReducerContext ctx, long durationMs)
    {
        var calls = ctx.Db.Table(ctx.Db.Definition.Scheduled);
        // It lets Cancel find a call by its original id.
        var moved = (Table<ScheduledCall, ulong>)ctx.Db.Find(ReducerContext.MovedCallsName)!;
        var timers = MovesOf(ctx.Db, ctx.WorldTimeMs - durationMs, durationMs).ToArray();
        ScheduledCall[] finished = [.. moved.Rows.Where(call => !calls.Contains(new ScheduledId(call.At, call.Id)))];
        ctx.Db.AllowChanges((3 * timers.Length) + finished.Length);
        foreach (var call in finished)
            moved.Delete(call.Id);
        foreach (var (timer, atMs) in timers)
        {
            var later = timer with { At = atMs };
            calls.Delete(new ScheduledId(timer.At, timer.Id));
            calls.Put(later);
            moved.Put(later with { Reducer = "", Arguments = default });
        }
    }
}
