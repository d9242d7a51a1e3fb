using Egregore;
using Egregore.Content;
using Egregore.Npcs;

namespace Tour;

/// <summary>A field on which players walk, bees collect nectar, and items are shared.</summary>
public sealed partial class TourGame : Game
{
    /// <summary>The field's size, in units.</summary>
    public const int Width = 32,
        Height = 22;

    private const int FlowersPerBee = 12;
    private const int Margin = 2;
    private const double Reach = 2;

    /// <summary>A flower that one bee wants to visit.</summary>
    [Table]
    public partial record Flower([Key(Auto = true)] int Id, PeerId Bee, Position At);

    /// <summary>How many flowers a bee has visited.</summary>
    [Table]
    public partial record Harvest([Key] PeerId Bee, int Visits);

    /// <summary>A player's points in the scene in which the host is unplugged.</summary>
    [Table]
    public partial record Tally([Key] PeerId Player, int Points);

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Bee()), new ContentModule()];

    /// <summary>A visitor may watch for any length of time.</summary>
    public override int? RoomIdleSeconds => null;

    /// <summary>With rollback, a client shows another player's input as soon as it arrives.</summary>
    protected override Netcode Netcode => Netcode.Rollback;

    /// <inheritdoc/>
    protected override IMotion Motion =>
        new TopDown
        {
            Width = Width,
            Height = Height,
            TickRateHz = 50,
        };

    /// <summary>Puts the two players of the first scene on their marks.</summary>
    protected override void OnJoin(ReducerContext ctx)
    {
        if (Options.Room.StartsWith("latency", StringComparison.Ordinal))
            ctx.Teleport(ctx.Sender, NameOf(ctx.Sender) == "Ada" ? Position.At(7, 4.5) : Position.At(7, 9));
    }

    [Reducer(Internal = true)]
    private void AddBee(ReducerContext ctx, string name)
    {
        var bee = ctx.Spawn<Bee>(name, at: Anywhere(ctx));
        Harvests.Put(new Harvest(bee, Visits: 0));
        for (var i = 0; i < FlowersPerBee; i++)
            Flowers.Insert(new Flower(0, bee, Anywhere(ctx)));
    }

    [Reducer(Internal = true)]
    private void RemoveBees(ReducerContext ctx)
    {
        foreach (var harvest in Harvests.Rows)
            ctx.Despawn(harvest.Bee);
    }

    [Reducer]
    private void Visit(ReducerContext ctx, int id)
    {
        if (Flowers.Find(id) is not { } flower || flower.Bee != ctx.Sender || ctx.Here.DistanceTo(flower.At) > Reach)
            throw ctx.Reject("That flower is out of reach.");
        Flowers.Put(flower with { At = Anywhere(ctx) });
        Harvests.Put(new Harvest(ctx.Sender, Harvests.Find(ctx.Sender)!.Visits + 1));
    }

    [Reducer]
    private void AddPoint(ReducerContext ctx) =>
        Tallies.Put(new Tally(ctx.Sender, (Tallies.Find(ctx.Sender)?.Points ?? 0) + 1));

    /// <summary>The sum of an item's stats, which the content module's rules limit.</summary>
    [Query]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "It is a query.")]
    private int PowerOf(ReadOnlyMemory<byte> item)
    {
        var stats = PlainContent.Stats(item);
        return stats.Attack + stats.Defence + stats.Magic + stats.Healing;
    }

    private static Position Anywhere(ReducerContext ctx) =>
        Position.At(Margin + ctx.Random.Next(Width - (2 * Margin)), Margin + ctx.Random.Next(Height - (2 * Margin)));
}
