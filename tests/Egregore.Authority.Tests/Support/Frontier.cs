using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Tests.Support;

/// <summary>Flags stand in a wide land, and each player has a purse.</summary>
internal sealed partial class Frontier : Game
{
    [Table]
    public partial record Flag([Key] int Id, int X, int Y)
    {
        [Cell]
        public Cell Place => new(X >> 4, Y >> 4);
    }

    [Table]
    public partial record Purse([Key] PeerId Owner, int Coins);

    public override int ZoneCells => 32;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 512,
            Height = 16,
        };

    [Reducer]
    private void Plant(ReducerContext ctx, int id, int ahead) =>
        Flags.Insert(new Flag(id, (int)ctx.Here.X + ahead, (int)ctx.Here.Y));

    [Reducer]
    private void Take(ReducerContext ctx, int id)
    {
        if (!Flags.Delete(id))
            throw ctx.Reject("There is no such flag.");
        Purses.Put(new Purse(ctx.Sender, (Purses.Find(ctx.Sender)?.Coins ?? 0) + 1));
    }
}
