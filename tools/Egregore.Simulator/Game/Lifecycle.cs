using Egregore.Npcs;

namespace Egregore.Simulator;

/// <summary>Counts the hooks of each player, which must come in pairs.</summary>
internal sealed partial class Visits : GameSystem
{
    /// <param name="Player">The player.</param>
    /// <param name="Joins">The runs of <c>OnJoin</c>, less those of <c>OnLeave</c>.</param>
    /// <param name="Drops">Since the last join: the runs of <c>OnDrop</c>, less those of <c>OnReturn</c>.</param>
    [Table]
    public partial record Visitor([Key] PeerId Player, int Joins, int Drops);

    protected override void OnJoin(ReducerContext ctx) => Change(ctx, one => one with { Joins = one.Joins + 1 });

    protected override void OnLeave(ReducerContext ctx) => Change(ctx, one => new(one.Player, one.Joins - 1, 0));

    protected override void OnDrop(ReducerContext ctx) => Change(ctx, one => one with { Drops = one.Drops + 1 });

    protected override void OnReturn(ReducerContext ctx) => Change(ctx, one => one with { Drops = one.Drops - 1 });

    /// <summary>Bots and NPCs stay in a saved room, and its players join anew.</summary>
    protected override void OnLoad(ReducerContext ctx, SavedRoom save)
    {
        var hasNpcs = ctx.Db.Find("npcs") is not null;
        foreach (var (player, _, _) in Visitors.Rows)
        {
            if (!ctx.IsBot(player) && !(hasNpcs && ctx.IsNpc(player)))
                Visitors.Delete(player);
        }
    }

    private static void Change(ReducerContext ctx, Func<Visitor, Visitor> change) =>
        Visitors.Put(change(Visitors.Find(ctx.Sender) ?? new Visitor(ctx.Sender, 0, 0)));
}

/// <summary>Locks, closes and saves rooms, and ends matches.</summary>
internal sealed partial class Referee : GameSystem
{
    /// <param name="Id">0.</param>
    /// <param name="Coins">The sum of the room's balances when it was loaded from a save.</param>
    [Table]
    public partial record Opening([Key] int Id, int Coins);

    /// <summary>The runs of <c>OnMatchEnd</c>.</summary>
    [Table]
    public partial record Ending([Key] int Id, int Runs);

    /// <summary>Whether the room was loaded from a save, and so must not change shared rows.</summary>
    public static bool IsCopy(ReducerContext ctx) => ctx.Db.Find("openings") is not null && Openings.Contains(0);

    protected override void OnLoad(ReducerContext ctx, SavedRoom save)
    {
        var coins =
            Economy.Purses.Rows.Sum(purse => purse.Coins)
            + Economy.Piles.Rows.Sum(pile => pile.Coins)
            + Timers.Deposits.Rows.Sum(deposit => deposit.Coins)
            + Mischief.Keepsakes.Count
            + Lottery.CoinsIn(ctx)
            + Foragers.CoinsIn(ctx);
        Openings.Put(new Opening(0, coins));
    }

    protected override void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome) =>
        Endings.Put(new Ending(0, (Endings.Find(0)?.Runs ?? 0) + 1));

    [Reducer]
    private static void Rule(ReducerContext ctx, long token, int ruling)
    {
        Economy.Record(ctx, token);
        if (ruling == 0)
            ctx.CloseRoom(Mischief.Reason);
        else if (ruling < 4)
            ctx.LockRoom();
        else if (ruling < 8 && ctx.IsRated())
            ctx.FinishMatch(winningTeam: ruling % 2);
        else
            ctx.UnlockRoom();
    }

    [Reducer]
    private static void SaveRoom(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        ctx.Save(slot: 0);
    }
}

/// <summary>Reducers that fail, remove players, take large arguments, or make a handoff fail.</summary>
internal sealed partial class Mischief : GameSystem
{
    /// <summary>The reason for every removal that the game has asked for.</summary>
    public const string Reason = "The game has said so.";

    /// <summary>Worth one coin. Its key is not unique, so a zone that has it too refuses its player.</summary>
    [Table]
    public partial record Keepsake([Key] int Id, [Index] PeerId Player);

    [Reducer]
    private static void Fail(ReducerContext ctx, long token, bool runsAway)
    {
        Economy.Record(ctx, token);
        // Unless it is rolled back, this makes coins out of nothing.
        Economy.Pay(ctx.Sender, 1);
        for (var steps = 0L; runsAway; steps++)
            runsAway = steps >= 0;
        throw new PlantedException();
    }

    [Reducer]
    private static void Keep(ReducerContext ctx, long token, bool keeps)
    {
        Economy.Record(ctx, token);
        if (keeps)
        {
            Keepsakes.Insert(new Keepsake(0, ctx.Sender));
            Economy.Pay(ctx.Sender, -1);
        }
        else
        {
            Discard(ctx);
        }
    }

    [Reducer(Internal = true)]
    private static void Discard(ReducerContext ctx)
    {
        if (Keepsakes.Find(0) is not { } keepsake || !Keepsakes.IsLocal(keepsake))
            return;
        Keepsakes.Delete(0);
        Economy.Pay(keepsake.Player, 1);
    }

    [Reducer]
    private static void Idle(ReducerContext ctx) { }

    /// <summary>Feeds the detectors of cheats. Only attackers call it.</summary>
    [Reducer]
    private static void Peek(ReducerContext ctx)
    {
        ctx.ReportHit(visibleMs: 10);
        ctx.ReportTarget(wasVisible: false);
    }

    [Reducer]
    private static void Expel(ReducerContext ctx, long token, PeerId player, int how)
    {
        Economy.Record(ctx, token);
        if (how == 0)
            ctx.Ban(player, minutes: 1, Reason);
        else if (how < 3)
            ctx.Kick(player, Reason);
        else
            ctx.Unban(player);
    }

    [Reducer(BytesMax = 32_768)]
    private static ReadOnlyMemory<byte> Upload(ReducerContext ctx, long token, ReadOnlyMemory<byte> bytes)
    {
        Economy.Record(ctx, token);
        return bytes;
    }
}

/// <summary>A bug in the game, which the engine has to survive.</summary>
internal sealed class PlantedException() : Exception("The game has a bug.");

/// <summary>A table as the game's first release has it.</summary>
internal sealed partial class FirstDiaries : GameSystem
{
    [Table(Name = "Diaries")]
    public partial record FirstDiary([Key] PeerId Player, int Pages);

    protected override void OnJoin(ReducerContext ctx) => Diaries.Put(new(ctx.Sender, Pages: 1));
}

/// <summary>The same table after a deploy, which has to migrate its rows.</summary>
internal sealed partial class SecondDiaries : GameSystem
{
    [Table(Name = "Diaries")]
    public partial record SecondDiary([Key] PeerId Player, long Pages, string Title = "");

    protected override void OnJoin(ReducerContext ctx) => Diaries.Put(new(ctx.Sender, Pages: 1, "Diary"));
}
