using System.Numerics;
using Egregore;
using static Combat;

/// <summary>The map for pages, the cave's door, and the way home.</summary>
public sealed partial class Travel : GameSystem
{
    private const string Entrance = "entrance";
    private const string Exit = "exit";

    /// <summary>A row of the map.</summary>
    [Table(Durable = false)]
    public partial record Line([Key] int Y, string Tiles);

    public static IReadOnlyList<Area> Doors => [Door(Entrance, Valley.Entrance.XY), Door(Exit, Valley.Exit.XY)];

    public static void PublishMap()
    {
        for (var y = 0; y < Valley.Lines.Length; y++)
            Lines.Put(new Line(y, Valley.Lines[y]));
    }

    protected override void OnEnter(ReducerContext ctx, Area area) =>
        ctx.Teleport(ctx.Sender, area.Name == Entrance ? Valley.Exit : Valley.Entrance);

    /// <summary>Returns to the village, unless the hero is in a fight.</summary>
    [Reducer]
    private void GoHome(ReducerContext ctx)
    {
        if (Fighters.Find(ctx.Sender) is not { Kind: Kind.Hero } fighter || ctx.WorldTimeMs < fighter.RestsAtMs)
            throw ctx.Reject("Not during a fight.");
        ctx.Teleport(ctx.Sender, Valley.Well);
    }

    private static Area Door(string name, Vector2 at) => new(name, at - Vector2.One, at + Vector2.One);
}
