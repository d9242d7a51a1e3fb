using Egregore;

/// <summary>A long valley, divided into zones. Players plant trees, and pick each other's apples.</summary>
public sealed partial class Grove : Game
{
    private const int GrowMs = 10_000;

    /// <summary>A tree belongs to the zone in which it stands.</summary>
    [Table]
    public partial record Tree([Key] long Id, int X, int Y, PeerId Planter, long RipeMs)
    {
        /// <summary>Players are sent the trees near them.</summary>
        [Cell]
        public Cell Place => new(X >> 4, Y >> 4);
    }

    /// <summary>A basket follows its player from zone to zone.</summary>
    [Table]
    public partial record Basket([Key] PeerId Player, int Apples);

    /// <summary>A zone is 512 units wide.</summary>
    public override int ZoneCells => 32;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 30,
            Width = 768,
            Height = 128,
        };

    [Reducer]
    private void Plant(ReducerContext ctx)
    {
        var (x, y) = ((int)ctx.Here.X, (int)ctx.Here.Y);
        if (Trees.InCell(new Cell(x >> 4, y >> 4)).Count >= 8)
            throw ctx.Reject("There is no room for another tree.");
        // The id is random, because each zone would have its own counter.
        Trees.Insert(new Tree((long)(ctx.Random.NextUInt64() >> 11), x, y, ctx.Sender, ctx.WorldTimeMs + GrowMs));
    }

    [Reducer]
    private void Pick(ReducerContext ctx, long id)
    {
        var tree = Trees.Find(id) ?? throw ctx.Reject("There is no such tree.");
        if (ctx.Here.DistanceTo(tree.X, tree.Y) > 4)
            throw ctx.Reject("Too far away.");
        if (tree.Planter == ctx.Sender || tree.RipeMs > ctx.WorldTimeMs)
            throw ctx.Reject("Nothing here is ripe for you.");
        Trees.Put(tree with { RipeMs = ctx.WorldTimeMs + GrowMs });
        Baskets.Put(new Basket(ctx.Sender, (Baskets.Find(ctx.Sender)?.Apples ?? 0) + 1));
    }
}
