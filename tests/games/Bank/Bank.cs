namespace Egregore.Cluster.Tests;

/// <summary>
/// Moves coins between any two players. A purse belongs to a room, or follows its player from zone to zone, and a
/// wallet is shared by all worlds. Both sides add up each payment's random token, which shows a lost or doubled one.
/// </summary>
public sealed partial class Bank : Game
{
    public const int StartCoins = 100;
    public const int Border = 256;

    public readonly record struct Balance(int Coins, long Tokens)
    {
        public Balance Add(int coins, long token) => new(Coins + coins, Tokens + token);
    }

    public readonly record struct Statement(Balance Purse, Balance Wallet, long LastToken);

    /// <summary>A player's purse, or its wallet.</summary>
    public readonly record struct Holding(PeerId Player, bool IsWallet);

    /// <summary>It also has the token of its player's last payment in this world.</summary>
    [Table]
    public partial record Purse([Key] PeerId Player, Balance Balance, long LastToken);

    [Table(Scope = Scope.Account)]
    public partial record Wallet([Key] PeerId Player, Balance Balance, int Audits = 0);

    public override int ZoneCells => 32;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 2 * Border,
            Height = 16,
        };

    protected override void OnJoin(ReducerContext ctx)
    {
        if (!Purses.Contains(ctx.Sender))
        {
            Purses.Insert(new Purse(ctx.Sender, new Balance(StartCoins, 0), LastToken: 0));
            ctx.Teleport(ctx.Sender, Position.At(Border / 2, 8));
        }

        if (!Wallets.Contains(ctx.Sender))
            Wallets.Insert(new Wallet(ctx.Sender, new Balance(StartCoins, 0)));
    }

    [Reducer]
    private void Pay(ReducerContext ctx, Holding from, Holding to, int coins, long token)
    {
        Change(ctx, from, -coins, token);
        Change(ctx, to, coins, token);
        Purses.Put(Purses.Find(ctx.Sender)! with { LastToken = token });
    }

    [Reducer]
    private Statement Audit(ReducerContext ctx)
    {
        var purse = Purses.Find(ctx.Sender)!;
        var wallet = Wallets.Find(ctx.Sender)!;
        // A reducer that only reads a shared row may miss another node's latest change.
        Wallets.Put(wallet with { Audits = wallet.Audits + 1 });
        return new Statement(purse.Balance, wallet.Balance, purse.LastToken);
    }

    private static void Change(ReducerContext ctx, Holding holding, int coins, long token)
    {
        Balance balance;
        if (holding.IsWallet)
        {
            balance = Wallets.Find(holding.Player)!.Balance.Add(coins, token);
            Wallets.Put(new Wallet(holding.Player, balance));
        }
        else
        {
            // A zone may lack the purse of a distant player. It must then refuse the write.
            var purse = Purses.Find(holding.Player) ?? new Purse(holding.Player, default, LastToken: 0);
            balance = purse.Balance.Add(coins, token);
            Purses.Put(purse with { Balance = balance });
        }

        if (balance.Coins < 0)
            throw ctx.Reject("Not enough coins.");
    }
}
