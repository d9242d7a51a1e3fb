namespace Egregore.Storage.Tests;

/// <summary>The game that has written <c>native-room-0.1.0.zip</c>. Do not change its tables or its rules.</summary>
public sealed partial class Cabin : Game
{
    [Table]
    public partial record Log([Key(Auto = true)] int Id, string Wood, bool IsBurnt);

    [Table(Private = true)]
    public partial record Stash([Key] int Id, string Text);

    [Table(Scope = Scope.Account)]
    public partial record Purse([Key, Owner] PeerId Player, int Coins);

    public override int SaveSlots => 2;

    protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

    [Reducer]
    private void Travel(ReducerContext ctx, Position to) => ctx.Teleport(ctx.Sender, to);

    [Reducer]
    private int Chop(ReducerContext ctx, string wood)
    {
        Purses.Put(new(ctx.Sender, (Purses.Find(ctx.Sender)?.Coins ?? 0) + 5));
        return Logs.Insert(new(0, wood, IsBurnt: false)).Id;
    }

    [Reducer]
    private void Light(ReducerContext ctx, int id) => ctx.Schedule(Calls.Burn(id), ctx.WorldTimeMs + 3_000);

    [Reducer(Internal = true)]
    private void Burn(ReducerContext ctx, int id) => Logs.Put(Logs.Find(id)! with { IsBurnt = true });

    [Reducer]
    private string Swap(ReducerContext ctx, string text)
    {
        var before = Stashes.Find(0)?.Text ?? "";
        Stashes.Put(new(0, text));
        return before;
    }

    [Reducer]
    private void Save(ReducerContext ctx) => ctx.Save(1, "Autumn");
}
