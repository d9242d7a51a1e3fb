using Egregore.Protocol;

namespace Egregore.Simulator;

/// <summary>Coins in a world's own tables, and the receipts of all calls.</summary>
internal sealed partial class Economy : GameSystem
{
    public const int PileRange = 24;

    private const int DebtMax = 200;

    [Table]
    public partial record Purse([Key] PeerId Player, int Coins);

    [Table(Range = PileRange)]
    public partial record Pile([Key] long Token, [Cell] Position At, int Coins);

    /// <summary>Shows how often the call with a token has run.</summary>
    [Table]
    public partial record Receipt([Key] long Token, [Index] PeerId Player, int Runs);

    /// <summary>Tells a player that a call has given it coins.</summary>
    [Event]
    public partial record Thanks(long Token);

    public static void Record(ReducerContext ctx, long token) =>
        Receipts.Put(new Receipt(token, ctx.Sender, (Receipts.Find(token)?.Runs ?? 0) + 1));

    /// <summary>Changes a balance. A call that also pays the opposite amount conserves coins.</summary>
    public static void Pay(PeerId player, int coins) =>
        Purses.Put(new Purse(player, (Purses.Find(player)?.Coins ?? 0) + coins));

    [Reducer]
    private static void Sign(ReducerContext ctx, long token) => Record(ctx, token);

    [Reducer(Predicted = true)]
    private static void Give(ReducerContext ctx, long token, PeerId player, int coins)
    {
        Record(ctx, token);
        Pay(ctx.Sender, -coins);
        Pay(player, coins);
        if (Purses.Find(ctx.Sender)!.Coins < -DebtMax)
            throw ctx.Reject("You owe too much.");
    }

    [Reducer]
    private static void GiveIfLocal(ReducerContext ctx, long token, PeerId player, int coins)
    {
        if (!ctx.IsLocal(player))
            throw ctx.Reject("That player is in another zone.");
        Give(ctx, token, player, coins);
        ctx.Emit(new Thanks(token), to: player);
    }

    [Reducer]
    private static void Bury(ReducerContext ctx, long token, Position at, int coins)
    {
        Record(ctx, token);
        Pay(ctx.Sender, -coins);
        Piles.Insert(new Pile(token, at, coins));
    }

    [Reducer(Predicted = true)]
    private static void Dig(ReducerContext ctx, long token, long pileToken)
    {
        var pile = Piles.Find(pileToken) ?? throw ctx.Reject("There is no such pile.");
        Record(ctx, token);
        Piles.Delete(pileToken);
        Pay(ctx.Sender, pile.Coins);
    }

    /// <summary>Compares the spatial queries with a scan of all rows.</summary>
    [Reducer(Predicted = true)]
    private static void Survey(ReducerContext ctx, long token, Position from, Position to)
    {
        const double Radius = 30.5;
        Record(ctx, token);
        var all = Piles.Rows.OrderBy(pile => pile.At.DistanceTo(from)).ToArray();
        var near = all.Where(pile => pile.At.DistanceTo(from) < Radius).ToArray();
        var odd = all.FirstOrDefault(pile => pile.Coins % 2 == 1);
        Invariant.Check(Piles.Near(from, Radius).SequenceEqual(near));
        Invariant.Check(Piles.Nearest(from, where: pile => pile.Coins % 2 == 1) == odd);
        Invariant.Check(!near.Except(Piles.Along(from, to, Radius)).Any());
    }
}

/// <summary>Rows with automatic keys. Each is worth one coin.</summary>
internal sealed partial class Lottery : GameSystem
{
    [Table]
    public partial record Lot([Key(Auto = true)] int Id, PeerId Player);

    public static int CoinsIn(ReducerContext ctx) => ctx.Db.Find("lots")?.Count ?? 0;

    [Reducer(Predicted = true)]
    private static void Buy(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        Economy.Pay(ctx.Sender, -1);
        Lots.Insert(new Lot(Id: 0, ctx.Sender));
    }
}

/// <summary>Coins in shared tables.</summary>
internal sealed partial class Bank : GameSystem
{
    [Table(Scope = Scope.Account)]
    public partial record Wallet([Key] PeerId Player, [Ranked] int Coins);

    [Table(Scope = Scope.Account)]
    public partial record Statement([Key, Owner] PeerId Player, string Text);

    [Table(Scope = Scope.Game)]
    public partial record Jackpot([Key] int Id, int Coins);

    /// <summary>A hook has no caller who could repeat it.</summary>
    protected override void OnLeave(ReducerContext ctx)
    {
        if (!Referee.IsCopy(ctx))
            Stake(ctx.Sender, 1);
    }

    protected override void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome)
    {
        foreach (var result in outcome.Players)
            Stake(result.Player, result.Rank);
    }

    public static void Credit(PeerId player, int coins) =>
        Wallets.Put(new Wallet(player, (Wallets.Find(player)?.Coins ?? 0) + coins));

    private static void Stake(PeerId player, int coins)
    {
        Credit(player, -coins);
        Jackpots.Put(new Jackpot(0, (Jackpots.Find(0)?.Coins ?? 0) + coins));
    }

    /// <summary>From the sender's purse in its room to any player's wallet.</summary>
    [Reducer]
    private static void Transfer(ReducerContext ctx, long token, PeerId player, int coins)
    {
        Economy.Record(ctx, token);
        Economy.Pay(ctx.Sender, -coins);
        Credit(player, coins);
        Statements.Put(new Statement(player, Secret.For(player, token)));
    }

    [Reducer]
    private static void Bet(ReducerContext ctx, long token, int coins)
    {
        Economy.Record(ctx, token);
        Stake(ctx.Sender, coins);
    }

    /// <summary>It changes no row of a world, so another region's coins need no count of their own.</summary>
    [Reducer(Internal = true)]
    private static void Wire(ReducerContext ctx, PeerId from, PeerId to, bool paysFee)
    {
        Credit(from, -7);
        Credit(to, 7);
        if (paysFee)
            Stake(from, 1);
    }

    /// <summary>Compares the ranking with a scan of all rows.</summary>
    [Reducer(Predicted = true)]
    private static void Boast(ReducerContext ctx, long token, int coins)
    {
        Economy.Record(ctx, token);
        Economy.Pay(ctx.Sender, -coins);
        Credit(ctx.Sender, coins);
        var rank = WalletsByCoins.RankOf(ctx.Sender);
        var top = WalletsByCoins.Top(3).Select(ranked => ranked.Row.Coins).ToArray();
        var all = Wallets.Rows.Select(wallet => wallet.Coins).OrderDescending().ToList();
        Invariant.Check(rank == 1 + all.IndexOf(Wallets.Find(ctx.Sender)!.Coins));
        Invariant.Check(top.SequenceEqual(all.Take(3)) && WalletsByCoins.Count == all.Count);
    }

    [Reducer]
    private static void Promise(ReducerContext ctx, long token, int delayMs)
    {
        Economy.Record(ctx, token);
        Timers.Open(ctx, token, coins: 5, Calls.Fulfil(ctx.Sender, token), delayMs);
    }

    [Reducer(Internal = true)]
    private static void Fulfil(ReducerContext ctx, PeerId player, long token)
    {
        var coins = Timers.Close(token, player);
        if (Referee.IsCopy(ctx))
            Economy.Pay(player, coins);
        else
            Credit(player, coins);
    }
}
