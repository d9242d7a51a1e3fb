namespace Egregore.Simulator;

/// <summary>Coins that seats pick up by touching them.</summary>
internal sealed partial class Foragers : GameSystem
{
    /// <summary>Bots and NPCs never stand still, so a row that can always be touched would never settle.</summary>
    public const int FreshMs = 2_000;

    [Table(Name = "Berries", Range = Economy.PileRange)]
    public partial record Berry([Key] long Id, [Cell] Position At, long FreshUntilMs);

    public static int CoinsIn(ReducerContext ctx) => ctx.Db.Find("berries")?.Count ?? 0;

    public static void PickUp(ReducerContext ctx, Berry berry)
    {
        if (ctx.WorldTimeMs > berry.FreshUntilMs)
            return;
        Berries.Delete(berry.Id);
        Economy.Pay(ctx.Sender, 1);
    }

    [Reducer(Predicted = true)]
    private static void Scatter(ReducerContext ctx, long token, int count)
    {
        Economy.Record(ctx, token);
        for (var i = 0; i < Math.Min(count, 8); i++)
        {
            var at = Position.At(ctx.Here.X + (2 * i) - 6, ctx.Here.Y);
            Berries.Insert(new Berry((8 * token) + i, at, ctx.WorldTimeMs + FreshMs));
            Economy.Pay(ctx.Sender, -1);
        }
    }

    [Touch(Radius = 1.5)]
    private static void Pick(ReducerContext ctx, Berry berry) => PickUp(ctx, berry);
}

/// <summary>Controlled rows that a rule spawns and deletes, and that pick berries.</summary>
internal sealed partial class Darters : GameSystem
{
    public const Features Needs = Features.SeatRules | Features.ControlledRows | Features.AutoKeys;

    private const int ThrowMs = 1_000;

    [Table(Durable = false)]
    public partial record Dart(
        [Key(Auto = true)] int Id,
        [Controlled] PeerId Thrower,
        [Cell, Smooth] Position At,
        int StepsLeft
    );

    /// <summary>A player throws darts until then.</summary>
    [Table]
    public partial record Quiver([Key] PeerId Player, long UntilMs);

    [Reducer(Predicted = true)]
    private static void Arm(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        Quivers.Put(new Quiver(ctx.Sender, ctx.WorldTimeMs + ThrowMs));
        Darts.Insert(new Dart(Id: 0, ctx.Sender, ctx.Here, StepsLeft: 1));
    }

    [Step]
    private static Dart Fly(Dart dart) =>
        dart.StepsLeft == 0
            ? dart
            : dart with
            {
                At = Position.At(dart.At.X + 1, dart.At.Y),
                StepsLeft = dart.StepsLeft - 1,
            };

    [AfterStep]
    private static void Throw(ReducerContext ctx, TopDownInput input)
    {
        foreach (var dart in DartsByThrower(ctx.Sender).Where(dart => dart.StepsLeft == 0))
            Darts.Delete(dart.Id);
        if (ctx.WorldTimeMs < Quivers.Find(ctx.Sender)?.UntilMs && ctx.WorldTimeMs % 200 == 0)
            Darts.Insert(new Dart(Id: 0, ctx.Sender, ctx.Here, StepsLeft: 8));
    }

    [Touch(Radius = 0.5)]
    private static void Pierce(ReducerContext ctx, Dart dart, Foragers.Berry berry)
    {
        Darts.Delete(dart.Id);
        Foragers.PickUp(ctx, berry);
    }
}

/// <summary>Touches of rows that move, which lag compensation finds in the past.</summary>
internal sealed partial class Shearers : GameSystem
{
    public const Features Needs = Features.SeatRules | Features.Crowds;

    [Touch(Radius = 1)]
    private static void Shear(ReducerContext ctx, Flocks.Sheep sheep)
    {
        if (ctx.WorldTimeMs > sheep.FreshUntilMs)
            return;
        if (sheep.Wool.Length > 0)
            Flocks.Flock.Put(sheep with { Wool = "" });
        else
            Flocks.Flock.Delete(sheep.Id);
    }
}
