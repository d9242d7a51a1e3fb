using System.Numerics;
using Egregore;

/// <summary>Eat pellets to grow, split to catch smaller players, and keep away from larger ones.</summary>
public sealed partial class Amoeba : Game
{
    public const int TicksPerSecond = 30;
    public const int DishSize = 400;

    /// <summary>Rows reach a player a little before they come onto its screen, in units.</summary>
    private const float SightMargin = 4;

    public readonly record struct Pad(FineStick Move);

    /// <summary>The width of a player's screen, divided by its height.</summary>
    [Table(Private = true, Durable = false)]
    public partial record Screen([Key] PeerId Player, float Aspect);

    /// <summary>The page draws rows, so it needs to hear of other players only to link to the nearest.</summary>
    public override int SightRange => 16;

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = TicksPerSecond };

    protected override IReadOnlyList<GameSystem> Systems => [new Bodies(), new Feeding(), new Ranks(), new Bots()];

    /// <summary>Half the side of a square with the area that a player sees. main.js has the same formula.</summary>
    public static float ZoomFor(int mass) => 12 + (1.2f * MathF.Sqrt(mass));

    public static Vector2 RandomPlace(ReducerContext ctx) =>
        new Vector2(ctx.Random.Next(4 * DishSize), ctx.Random.Next(4 * DishSize)) / 4;

    /// <summary>Each player gets what its screen shows. A wide screen sees no more than a tall one.</summary>
    protected override Sight? SightOf(PeerId seat)
    {
        var zoom = ZoomFor(Bodies.MassOf(seat));
        var stretch = MathF.Sqrt(Screens.Find(seat)?.Aspect ?? 1);
        return new Sight((zoom * stretch) + SightMargin, (zoom / stretch) + SightMargin)
        {
            Centre = Bodies.CentreOf(seat),
        };
    }

    protected override void OnLeave(ReducerContext ctx) => Screens.Delete(ctx.Sender);

    [Reducer]
    private static void Resize(ReducerContext ctx, float aspect) =>
        Screens.Put(new Screen(ctx.Sender, Math.Clamp(aspect, 0.4f, 2.5f)));
}
