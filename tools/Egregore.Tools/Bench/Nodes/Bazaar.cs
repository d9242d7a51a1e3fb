namespace Egregore.Tools.Bench.Nodes;

/// <summary>A game whose players own a wallet and ten items, for <see cref="AccountLoads"/>.</summary>
internal sealed partial class Bazaar : Game
{
    public const int ItemsEach = 10;

    [Table(Scope = Scope.Account)]
    public partial record Wallet([Key, Owner] PeerId Player, long Coins);

    [Table(Scope = Scope.Account)]
    public partial record Item([Key(Auto = true)] long Id, [Owner, Index] PeerId Player, string Kind, int Level);

    /// <summary>Counts the runs of the game loop, in rooms that have started it.</summary>
    [Table]
    public partial record Beat([Key] int Id, long Count);

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Wallets.Contains(ctx.Sender))
            return;
        Wallets.Insert(new Wallet(ctx.Sender, Coins: 0));
        for (var i = 0; i < ItemsEach; i++)
            Items.Insert(new Item(0, ctx.Sender, "sword", i));
    }

    [Reducer]
    private void Earn(ReducerContext ctx) => Wallets.Put(new Wallet(ctx.Sender, Wallets.Find(ctx.Sender)!.Coins + 1));

    [Reducer]
    private void StartBeat(ReducerContext ctx) => Beats.Put(new Beat(0, 0));

    [Reducer(EveryMs = 50)]
    private void Pulse(ReducerContext ctx)
    {
        if (Beats.Find(0) is { } beat)
            Beats.Put(beat with { Count = beat.Count + 1 });
    }
}
