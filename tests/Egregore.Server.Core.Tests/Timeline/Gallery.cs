using System.Numerics;
using Egregore.Protocol;

namespace Egregore.Server.Core.Tests.Timeline;

/// <summary>Shots that <c>OnTick</c> spawns, moves and deletes at a wall.</summary>
public sealed partial class Gallery : Game
{
    public const int TicksPerSecond = 30;
    public const float Stride = 20f / TicksPerSecond;

    public readonly record struct Pad(Stick Move);

    [Table(Durable = false, Fast = true, Range = 32)]
    public partial record Shot(
        [Key] int Id,
        [Cell, Smooth, Precision(1 / 64.0)] Vector2 At,
        [Private] int StepsLeft,
        int Heat = 0
    );

    /// <summary>How many shots each tick fires, every how many ticks, and how far they fly.</summary>
    [Table(Private = true, Durable = false)]
    public partial record Gun([Key] int Id, int Count, int EveryTicks, int Steps, int Ticks = 0, int Fired = 0);

    [Table(Durable = false)]
    public partial record Coin([Key] int Id, [Cell] Vector2 At);

    [Table(Durable = false)]
    public partial record Score([Key] int Id, int Hits);

    [Table(Durable = false, Atomic = true)]
    public partial record Piece([Key] int Id, [Cell] Vector2 At);

    [Event]
    public partial record Hit(int Shot, float X);

    [Event]
    public partial record Dropped(int Coin);

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = TicksPerSecond };

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var shot in Shots.Rows)
        {
            if (shot.StepsLeft > 0)
                Shots.Put(shot with { At = shot.At + new Vector2(Stride, 0), StepsLeft = shot.StepsLeft - 1 });
            else
                Land(ctx, shot);
        }

        if (Guns.Find(0) is not { } gun)
            return;
        var count = gun.Ticks % gun.EveryTicks == 0 ? gun.Count : 0;
        for (var id = gun.Fired + 1; id <= gun.Fired + count; id++)
            Shots.Insert(new Shot(id, new(0, id % 16), gun.Steps + (gun.Steps == 0 ? 0 : id % 5)));
        Guns.Put(gun with { Ticks = gun.Ticks + 1, Fired = gun.Fired + count });
    }

    private static void Land(ReducerContext ctx, Shot shot)
    {
        Shots.Delete(shot.Id);
        Scores.Put(new Score(0, (Scores.Find(0)?.Hits ?? 0) + 1));
        ctx.Emit(new Hit(shot.Id, shot.At.X));
    }

    [Reducer]
    private static void Load(ReducerContext ctx, int count, int everyTicks, int steps) =>
        Guns.Put(new Gun(0, count, everyTicks, steps));

    [Reducer]
    private static void Fire(ReducerContext ctx, int id, float x, int steps) =>
        Shots.Put(new Shot(id, new(x, 0), steps));

    [Reducer]
    private static void Warm(ReducerContext ctx, int id) => Shots.Put(Shots.Find(id)! with { Heat = 1 });

    [Reducer]
    private static void Catch(ReducerContext ctx, int id) => Shots.Delete(id);

    /// <summary>Neither of these versions is ever committed.</summary>
    [Reducer]
    private static void Hide(ReducerContext ctx, int id)
    {
        Shots.Put(new Shot(id, new(-7, 0), StepsLeft: 0));
        Shots.Put(new Shot(id + 1, new(-7, 0), StepsLeft: 0));
        Shots.Delete(id);
        Shots.Delete(id + 1);
    }

    [Reducer]
    private static void Drop(ReducerContext ctx, int id)
    {
        Coins.Put(new Coin(id, Vector2.One));
        Pieces.Put(new Piece(id, Vector2.One));
        Scores.Put(new Score(id, 0));
        ctx.Emit(new Dropped(id));
    }
}
