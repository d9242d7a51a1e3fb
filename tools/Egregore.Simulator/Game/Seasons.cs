using Egregore.Protocol;

namespace Egregore.Simulator;

/// <summary>What lasts for days: stakes in rooms, series of timers, appointments, and the end of a room.</summary>
internal sealed partial class Seasons : GameSystem
{
    /// <summary>Coins from a wallet. They are lost if their room is deleted with this row.</summary>
    [Table]
    public partial record Wager([Key] long Token, [Index] PeerId Player, int Coins);

    /// <summary>Timers that have to run once each, in their order.</summary>
    /// <param name="Token">The call that has started them.</param>
    /// <param name="Player">Its caller.</param>
    /// <param name="Rungs">How many there are.</param>
    /// <param name="Next">The one that has to run next; -1 after one has run out of turn.</param>
    [Table]
    public partial record Ladder([Key] long Token, [Index] PeerId Player, int Rungs, int Next);

    /// <summary>An appointment that is pending.</summary>
    [Table]
    public partial record Bell([Key] long Token, [Index] PeerId Player, long AtMs, ulong Number);

    /// <summary>The runs of <c>OnRoomEnd</c>.</summary>
    [Table]
    public partial record Farewell([Key] int Id, int Runs);

    /// <summary>The original room still has these coins.</summary>
    protected override void OnLoad(ReducerContext ctx, SavedRoom save) => Wagers.Clear();

    protected override void OnRoomEnd(ReducerContext ctx, RoomEnd end)
    {
        Farewells.Put(new Farewell(0, (Farewells.Find(0)?.Runs ?? 0) + 1));
        // Only an operator ends a room before the calls that were pending when it closed.
        Invariant.Check(end.Reason == RoomEndReason.Operator || Bells.Count == 0);
        foreach (var call in end.Calls)
            call.Run(ctx);
        foreach (var wager in Wagers.Rows)
            Bank.Credit(wager.Player, wager.Coins);
        Wagers.Clear();
    }

    protected override void OnOutage(ReducerContext ctx, long durationMs)
    {
        var calls = ctx.Db.Table(ctx.Db.Definition.Scheduled);
        foreach (var bell in Bells.Rows.Where(Bells.IsLocal))
            Invariant.Check(ctx.IsRoomClosed() || calls.Contains(new ScheduledId(bell.AtMs, bell.Number)));
    }

    [Reducer]
    private static void Wage(ReducerContext ctx, long token, int coins)
    {
        Economy.Record(ctx, token);
        Bank.Credit(ctx.Sender, -coins);
        Wagers.Insert(new Wager(token, ctx.Sender, coins));
    }

    [Reducer]
    private static void Preserve(ReducerContext ctx, long token, bool keeps)
    {
        Economy.Record(ctx, token);
        ctx.KeepRoom(keeps);
    }

    [Reducer]
    private static void Adjourn(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        ctx.CloseRoom(Mischief.Reason);
    }

    /// <summary>Schedules all rungs at once, or as a chain in which each schedules the next.</summary>
    [Reducer]
    private static void Climb(ReducerContext ctx, long token, int rungs, long stepMs, bool isChain)
    {
        Economy.Record(ctx, token);
        Ladders.Insert(new Ladder(token, ctx.Sender, rungs, Next: 0));
        // Backwards, so that their numbers do not give their order.
        for (var rung = isChain ? 0 : rungs - 1; rung >= 0; rung--)
        {
            var call = Calls.Rung(ctx.Sender, token, rung, isChain ? stepMs : 0);
            ctx.Schedule(call, ctx.WorldTimeMs + ((rung + 1) * stepMs));
        }
    }

    /// <summary>Each rung waits twice as long as the one before, so that it has timers of every magnitude.</summary>
    [Reducer]
    private static void Soar(ReducerContext ctx, long token, int rungs, int firstMs)
    {
        Economy.Record(ctx, token);
        Ladders.Insert(new Ladder(token, ctx.Sender, rungs, Next: 0));
        for (var rung = 0; rung < rungs; rung++)
            ctx.Schedule(Calls.Rung(ctx.Sender, token, rung, 0), ctx.WorldTimeMs + ((long)firstMs << rung));
    }

    [Reducer(Internal = true)]
    private static void Rung(ReducerContext ctx, PeerId player, long token, int rung, long nextInMs)
    {
        var ladder = Ladders.Find(token)!;
        var next = ladder.Next == rung ? rung + 1 : -1;
        var continues = nextInMs > 0 && next > 0 && next < ladder.Rungs;
        // The hook has got this call, so its chain ends here.
        if (continues && Farewells.Contains(0))
            next = ladder.Rungs;
        else if (continues)
            ctx.Schedule(Calls.Rung(player, token, next, nextInMs), ctx.WorldTimeMs + nextInMs);
        Ladders.Put(ladder with { Next = next });
    }

    [Reducer]
    private static void Appoint(ReducerContext ctx, long token, long inMs)
    {
        Economy.Record(ctx, token);
        var call = ctx.ScheduleAppointment(Calls.Toll(ctx.Sender, token), ctx.WorldTimeMs + inMs);
        Bells.Insert(new Bell(token, ctx.Sender, call.AtMs, call.Number));
    }

    [Reducer(Internal = true)]
    private static void Toll(ReducerContext ctx, PeerId player, long token) =>
        Invariant.Check(Bells.Find(token)?.Player == player && Bells.Delete(token));
}
