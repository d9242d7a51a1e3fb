namespace Egregore.Server.Tests.Support;

/// <summary>A game with rooms, an account's items, and reducers that burn CPU time or throw.</summary>
internal sealed partial class StoreGame : Game
{
    public enum Ware
    {
        Sword,
        Shield,
    }

    [Table(Scope = Scope.Account)]
    public partial record Inventory([Key] PeerId Player, int Swords, int Shields);

    public override int PlayersMax => 4;

    [Reducer(Internal = true)]
    private void Grant(ReducerContext ctx, PeerId player, Ware ware, int count = 1)
    {
        var own = Inventories.Find(player) ?? new(player, 0, 0);
        Inventories.Put(
            ware == Ware.Sword ? own with { Swords = own.Swords + count } : own with { Shields = own.Shields + count }
        );
    }

    [Reducer]
    private long Burn(ReducerContext ctx)
    {
        long sum = PlayersMax;
        for (var i = 0; i < 100_000; i++)
            sum += (long)(ctx.Random.NextUInt64() & 1);
        return sum;
    }

    [Reducer]
    private void Fail(ReducerContext ctx, string text) =>
        throw new InvalidOperationException($"{text} in a room of {PlayersMax}");
}
