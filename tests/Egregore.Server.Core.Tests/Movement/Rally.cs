using System.Numerics;

namespace Egregore.Server.Core.Tests;

/// <summary>Heroes who walk and dash, and a car that one of them can drive.</summary>
public sealed partial class Rally : Game
{
    public const int DashTicks = 20;

    public readonly record struct Pad(Stick Move, bool Dash = false, Mistake Mistake = Mistake.None);

    public enum Mistake : byte
    {
        None,
        Throws,
        Writes,
        Emits,
        DrawsSecret,
        Schedules,
        ChangesKey,
        Loops,
    }

    [Table(Name = "Heroes")]
    public partial record Hero([Key, Controlled] PeerId Player, [Cell, Smooth] Vector2 At, int Dash = 0, int Hits = 0);

    [Table(Durable = false)]
    public partial record Car(
        [Key] int Id,
        [Controlled] PeerId Driver,
        [Cell, Smooth, Precision(0.05)] Vector2 At,
        Vector2 Velocity = default,
        long BoardedMs = 0
    );

    [Table]
    public partial record Trace([Key] string Name, Vector2 At, int Count = 0);

    [Event]
    public partial record Horn(int Id);

    public bool IsRollback { get; init; }

    public float WalkSpeed { get; init; } = 0.2f;

    public override int LocalPlayersMax => 2;

    protected override Netcode Netcode => IsRollback ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = 30 };

    protected override IReadOnlyList<Area> Areas => [new("gate", Position.At(20, 0), Position.At(20.01, 20))];

    protected override void OnCreate(ReducerContext ctx) => Cars.Put(new Car(1, default, new(10, 10)));

    protected override void OnJoin(ReducerContext ctx)
    {
        if (!Heroes.Contains(ctx.Sender))
            Heroes.Put(new Hero(ctx.Sender, new(10, 10)));
    }

    protected override void OnEnter(ReducerContext ctx, Area area) => Traces.Put(new Trace(area.Name, ctx.Here.XY));

    [Step]
    private Hero Walk(ReducerContext ctx, Hero hero, Pad pad)
    {
        if (CarsByDriver(hero.Player).Count > 0)
            return hero;
        var dash = pad.Dash && hero.Dash == 0 ? DashTicks : Math.Max(0, hero.Dash - 1);
        var speed = dash > DashTicks / 2 ? 0.7f : WalkSpeed;
        return Commit(ctx, pad.Mistake, hero with { At = hero.At + (pad.Move.Direction * speed), Dash = dash });
    }

    [Step]
    private static Car Drive(Car car, Pad pad)
    {
        var velocity = (car.Velocity + (pad.Move.Direction * 0.05f)) * 0.9f;
        velocity = velocity.Length() < 0.001f ? default : velocity;
        return car with { At = car.At + velocity, Velocity = velocity };
    }

    private static Hero Commit(ReducerContext ctx, Mistake mistake, Hero hero)
    {
        if (mistake == Mistake.Writes)
            Cars.Delete(1);
        if (mistake == Mistake.Emits)
            ctx.Emit(new Horn(1));
        if (mistake == Mistake.Schedules)
            ctx.Schedule(Calls.Alight(), 0);
        while (mistake == Mistake.Loops)
            hero = hero with { Hits = 1 };
        return mistake switch
        {
            Mistake.Throws => throw new InvalidOperationException("A bug."),
            Mistake.DrawsSecret => hero with { Hits = ctx.Random.Next(9) },
            Mistake.ChangesKey => hero with { Player = default },
            _ => hero,
        };
    }

    [Reducer(Predicted = true)]
    private void Board(ReducerContext ctx)
    {
        if (Cars.Find(1) is not { Driver.IsNone: true } car)
            throw ctx.Reject("It is taken.");
        Cars.Put(car with { Driver = ctx.Sender, BoardedMs = ctx.WorldTimeMs });
    }

    [Reducer(Predicted = true)]
    private void Alight(ReducerContext ctx)
    {
        var car = CarsByDriver(ctx.Sender).FirstOrDefault() ?? throw ctx.Reject("You are on foot.");
        Cars.Put(car with { Driver = default });
        Heroes.Put(Heroes.Find(ctx.Sender)! with { At = car.At });
    }

    [Reducer]
    private void Hit(ReducerContext ctx, PeerId player)
    {
        var hero = Heroes.Find(player)!;
        Heroes.Put(hero with { Hits = hero.Hits + 1 });
        Traces.Put(new Trace("hit", hero.At, hero.Hits + 1));
    }

    [Reducer]
    private void Warp(ReducerContext ctx, Vector2 to) => Heroes.Put(new Hero(ctx.Sender, to));

    [Reducer]
    private void Vanish(ReducerContext ctx) => Heroes.Delete(ctx.Sender);

    [Reducer]
    private void Buy(ReducerContext ctx, int count)
    {
        for (var i = 0; i < count; i++)
            Cars.Insert(new Car(Cars.Count + 1, ctx.Sender, new(10, 10)));
    }
}
