using Egregore.Protocol;

namespace Egregore.Simulator;

/// <summary>A sight for each seat, and rows with a radius.</summary>
internal sealed partial class Optics : GameSystem
{
    [Table(Name = "Lenses")]
    public partial record Lens([Key] PeerId Player, int HalfWidth, int HalfHeight, Position? Centre);

    [Table]
    public partial record Bubble([Key] long Token, [Cell] Position At, [Radius] int Radius);

    public static Sight? SightOf(PeerId seat) =>
        Lenses.Find(seat) is { } lens ? new Sight(lens.HalfWidth, lens.HalfHeight) { Centre = lens.Centre } : null;

    /// <summary>A negative width removes the seat's lens.</summary>
    [Reducer]
    private static void Zoom(ReducerContext ctx, long token, PeerId seat, int halfWidth, int halfHeight)
    {
        Economy.Record(ctx, token);
        if (halfWidth < 0)
            Lenses.Delete(seat);
        else
            Lenses.Put(new Lens(seat, halfWidth, halfHeight, Centre: null));
    }

    [Reducer]
    private static void Gaze(ReducerContext ctx, long token, Position centre)
    {
        Economy.Record(ctx, token);
        Lenses.Put(new Lens(ctx.Sender, HalfWidth: 20, HalfHeight: 10, centre));
    }

    [Reducer]
    private static void Blow(ReducerContext ctx, long token, Position at, int radius)
    {
        Economy.Record(ctx, token);
        Bubbles.Insert(new Bubble(token, at, radius));
    }

    [Reducer(Predicted = true)]
    private static void Resize(ReducerContext ctx, long token, long bubbleToken, Position at, int radius)
    {
        var bubble = Bubbles.Find(bubbleToken) ?? throw ctx.Reject("There is no such bubble.");
        Economy.Record(ctx, token);
        Bubbles.Put(bubble with { At = at, Radius = radius });
    }

    /// <summary>Compares the index with a scan of all rows, and pops the nearest bubble.</summary>
    [Reducer(Predicted = true)]
    private static void Poke(ReducerContext ctx, long token, Position at)
    {
        Economy.Record(ctx, token);
        var touched = Bubbles.Touching(at, radius: 1);
        var all = Bubbles.Rows.OrderBy(bubble => bubble.At.DistanceTo(at));
        Invariant.Check(touched.SequenceEqual(all.Where(bubble => bubble.At.DistanceTo(at) <= bubble.Radius + 1)));
        if (touched is [var nearest, ..])
            Bubbles.Delete(nearest.Token);
    }
}
