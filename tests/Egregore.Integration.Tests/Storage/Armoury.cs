namespace Egregore.Server.Tests;

/// <summary>A game with shared tables of each kind.</summary>
public sealed partial class Armoury : Game
{
    [Table(Scope = Scope.Account)]
    public partial record Purse([Key] PeerId Player, [Ranked] int Gold);

    [Table(Scope = Scope.Account)]
    public partial record Item([Key(Auto = true)] long Id, [Owner, Index] PeerId Player, string Kind);

    [Table(Scope = Scope.Game)]
    public partial record Price([Key] string Kind, int Gold);

    [Table]
    public partial record Receipt([Key] long Item);

    [Reducer]
    private void Buy(ReducerContext ctx, PeerId player, string kind)
    {
        Purses.Put(new(player, 7));
        Prices.Put(new(kind, kind.Length));
        Receipts.Put(new(Items.Insert(new(0, player, kind)).Id));
    }
}
