using Egregore.World;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>A large world with flags, and each player has a purse.</summary>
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

    /// <summary>Where a player's last shot has found its target.</summary>
    [Table]
    public partial record Sight([Key] PeerId Owner, int RawX, bool IsLocal);

    public override int ZoneCells => 32;

    public override int SpectatorsMax => 1;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 512,
            Height = 16,
            RewindMs = 250,
        };

    [Reducer]
    private void Plant(ReducerContext ctx, int id, int ahead) =>
        Flags.Insert(new Flag(id, (int)ctx.Here.X + ahead, (int)ctx.Here.Y));

    [Reducer]
    private void Aim(ReducerContext ctx, PeerId target) =>
        Sights.Put(new Sight(ctx.Sender, ctx.SeenBySender(target)!.Value.RawX, ctx.IsLocal(target)));

    [Reducer]
    private void Send(ReducerContext ctx, PeerId player, int x)
    {
        ctx.Teleport(player, Position.At(x, 8));
        Sights.Delete(ctx.Sender);
    }

    [Reducer]
    private void Swap(ReducerContext ctx, PeerId other)
    {
        var here = (int)ctx.Here.X;
        Send(ctx, ctx.Sender, (int)ctx.PositionOf(other)!.Value.X);
        Send(ctx, other, here);
    }

    [Reducer]
    private void Take(ReducerContext ctx, int id)
    {
        if (!Flags.Delete(id))
            throw ctx.Reject("There is no such flag.");
        Purses.Put(new Purse(ctx.Sender, (Purses.Find(ctx.Sender)?.Coins ?? 0) + 1));
    }
}
