namespace Egregore.Markets;

/// <summary>
/// Moves coins between players' wallets and rooms' pots. Each transfer has a random token, which both sides add up, so
/// a transfer that is lost or duplicated on either side is detected.
/// </summary>
public sealed partial class Market : Game
{
    public const int StartCoins = 100;

    [Table(Scope = Scope.Account)]
    public partial record Wallet([Key] PeerId Player, [Ranked] int Coins, long Tokens);

    [Table]
    public partial record Pot([Key] int Id, int Coins, long Tokens);

    protected override void OnJoin(ReducerContext ctx)
    {
        if (!Wallets.Contains(ctx.Sender))
            Wallets.Insert(new Wallet(ctx.Sender, StartCoins, 0));
    }

    /// <summary>Moves coins from a wallet into the pot, or back if the amount is negative.</summary>
    [Reducer]
    private void Move(ReducerContext ctx, PeerId player, int coins, long token)
    {
        var (wallet, pot) = (Wallets.Find(player)!, Pots.Find(0) ?? new Pot(0, 0, 0));
        if (wallet.Coins < coins || pot.Coins < -coins)
            ctx.Reject("Not enough coins.");
        Wallets.Put(new Wallet(player, wallet.Coins - coins, wallet.Tokens + token));
        Pots.Put(new Pot(0, pot.Coins + coins, pot.Tokens + token));
    }

    /// <summary>Takes a coin out of the pot now, and has a scheduled call credit it.</summary>
    [Reducer]
    private void Promise(ReducerContext ctx, PeerId player, long token)
    {
        if (Pots.Find(0) is not { Coins: > 0 } pot)
            throw ctx.Reject("Not enough coins.");
        Pots.Put(new Pot(0, pot.Coins - 1, pot.Tokens + token));
        ctx.Schedule(Calls.Credit(player, token), ctx.WorldTimeMs + 20);
    }

    [Reducer(Internal = true)]
    private void Credit(ReducerContext ctx, PeerId player, long token)
    {
        var wallet = Wallets.Find(player)!;
        Wallets.Put(new Wallet(player, wallet.Coins + 1, wallet.Tokens + token));
    }

    /// <summary>The coins and tokens of all wallets, and those of this room's pot.</summary>
    [Reducer]
    private Totals Audit(ReducerContext ctx) =>
        new(
            Wallets.Rows.Sum(wallet => wallet.Coins),
            Wallets.Rows.Sum(wallet => wallet.Tokens),
            Pots.Find(0)?.Coins ?? 0,
            Pots.Find(0)?.Tokens ?? 0
        );

    public readonly record struct Totals(long WalletCoins, long WalletTokens, long PotCoins, long PotTokens);
}
