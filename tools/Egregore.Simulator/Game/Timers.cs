namespace Egregore.Simulator;

/// <summary>Scheduled calls that change a player's rows, and ones that change a cell's. Each counts its runs.</summary>
internal sealed partial class Timers : GameSystem
{
    /// <summary>Holds coins until its timer has run, or was cancelled. Either counts as a run.</summary>
    [Table]
    public partial record Deposit(
        [Key] long Token,
        [Index] PeerId Player,
        int Coins,
        long AtMs,
        ulong Number,
        int Runs
    );

    [Table(Range = Economy.PileRange)]
    public partial record Tree([Key] long Token, [Cell] Position At, int Runs);

    public static void Open(ReducerContext ctx, long token, int coins, ReducerCall close, int delayMs) =>
        Open(ctx, ctx.Sender, token, coins, close, delayMs);

    public static void Open(ReducerContext ctx, PeerId player, long token, int coins, ReducerCall close, int delayMs)
    {
        var timer = ctx.Schedule(close, ctx.WorldTimeMs + delayMs);
        Economy.Pay(player, -coins);
        Deposits.Insert(new Deposit(token, player, coins, timer.AtMs, timer.Number, Runs: 0));
    }

    /// <returns>The coins that the deposit has held; 0 if the call does not run where the deposit is.</returns>
    public static int Close(long token, PeerId player)
    {
        if (Deposits.Find(token) is not { } deposit || deposit.Player != player)
            return 0;
        Deposits.Put(deposit with { Coins = 0, Runs = deposit.Runs + 1 });
        return deposit.Coins;
    }

    [Reducer]
    private static void Lend(ReducerContext ctx, long token, int coins, int delayMs)
    {
        Economy.Record(ctx, token);
        Open(ctx, token, coins, Calls.Repay(ctx.Sender, token), delayMs);
    }

    [Reducer(Internal = true)]
    private static void Repay(ReducerContext ctx, PeerId player, long token) =>
        Economy.Pay(player, Close(token, player));

    /// <summary>Its timer stays in this zone, and has to find the player by itself.</summary>
    [Reducer]
    private static void Bequeath(ReducerContext ctx, long token, int coins, int delayMs)
    {
        var timer = ctx.Schedule(Calls.Inherit(ctx.Sender, token), ctx.WorldTimeMs + delayMs, CallHome.Zone);
        Economy.Record(ctx, token);
        Economy.Pay(ctx.Sender, -coins);
        Deposits.Insert(new Deposit(token, ctx.Sender, coins, timer.AtMs, Number: 0, Runs: 0));
    }

    [Reducer(Internal = true)]
    private static void Inherit(ReducerContext ctx, PeerId player, long token)
    {
        Economy.Pay(player, 0);
        Repay(ctx, player, token);
    }

    [Reducer]
    private static void Withdraw(ReducerContext ctx, long token, long depositToken)
    {
        if (Deposits.Find(depositToken) is not { Runs: 0, Number: not 0 } deposit || deposit.Player != ctx.Sender)
            throw ctx.Reject("You have no such deposit.");
        Economy.Record(ctx, token);
        ctx.Cancel(new ScheduledId(deposit.AtMs, deposit.Number));
        Repay(ctx, ctx.Sender, depositToken);
    }

    [Reducer]
    private static void Plant(ReducerContext ctx, long token, Position at, int delayMs)
    {
        Economy.Record(ctx, token);
        Trees.Insert(new Tree(token, at, Runs: 0));
        ctx.Schedule(Calls.Grow(token), ctx.WorldTimeMs + delayMs);
    }

    [Reducer(Internal = true)]
    private static void Grow(ReducerContext ctx, long token)
    {
        if (Trees.Find(token) is { } tree)
            Trees.Put(tree with { Runs = tree.Runs + 1 });
    }
}
