using System.Numerics;
using Egregore.Protocol;

namespace Egregore.Server.Core.Tests.Timeline;

/// <summary>Heroes that eat berries, and shoot at targets.</summary>
public sealed partial class Meadow : Game
{
    public const float ArrowStride = 1;

    public readonly record struct Pad(Stick Move, bool Fire = false);

    [Table(Durable = false)]
    public partial record Arrow(
        [Key(Auto = true)] int Id,
        [Controlled] PeerId Archer,
        [Cell, Smooth] Vector2 At,
        int StepsLeft
    );

    [Table(Name = "Heroes", Durable = false)]
    public partial record Hero(
        [Key, Controlled] PeerId Player,
        [Cell, Smooth] Vector2 At,
        int Berries = 0,
        int ReloadTicks = 0,
        int Wounds = 0
    )
    {
        [Radius]
        public float Radius => 0.5f + (Berries / 100f);
    }

    /// <summary>Only the server knows that a berry is bitter.</summary>
    [Table]
    public partial record Berry([Key(Auto = true)] int Id, [Cell] Vector2 At, [Private] bool IsBitter = false);

    [Table(Durable = false, Fast = true)]
    public partial record Target(
        [Key] int Id,
        [Cell, Smooth, Precision(1 / 64.0)] Vector2 At,
        int Health,
        float Speed = 0,
        [Radius] float Radius = 0.2f,
        float Drift = 0
    );

    /// <summary>What a hit leaves behind.</summary>
    [Table(Durable = false)]
    public partial record Splinter([Key(Auto = true)] int Id, [Cell] Vector2 At);

    /// <summary>A target has run into a hero.</summary>
    [Event]
    public partial record Bumped(int Target);

    [Event]
    public partial record Struck(int Arrow, Vector2 At);

    [Event]
    public partial record Tasted(int Berry);

    [Event(Confirmed = true)]
    public partial record Swallowed(int Berry);

    public int RewindMs { get; init; }

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = 30, RewindMs = RewindMs };

    protected override void OnJoin(ReducerContext ctx) => Heroes.Put(new Hero(ctx.Sender, Vector2.Zero));

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var target in Targets.Rows.Where(target => target.Speed != 0 || target.Drift != 0))
            Targets.Put(target with { At = target.At + new Vector2(target.Speed, target.Drift) });
    }

    [Bot]
    private static Pad Think(ReducerContext ctx, PeerId seat) => new(Stick.Of(1, 0));

    [Step]
    private static Hero Walk(Hero hero, Pad pad) =>
        hero with
        {
            At = hero.At + (pad.Move.Direction / 4),
            ReloadTicks = Math.Max(0, hero.ReloadTicks - 1),
        };

    [Step]
    private static Arrow Fly(Arrow arrow) =>
        arrow with
        {
            At = arrow.At + new Vector2(ArrowStride, 0),
            StepsLeft = arrow.StepsLeft - 1,
        };

    [AfterStep]
    private static void Shoot(ReducerContext ctx, Pad pad)
    {
        foreach (var arrow in ArrowsByArcher(ctx.Sender).Where(arrow => arrow.StepsLeft == 0))
            Arrows.Delete(arrow.Id);
        if (!pad.Fire || Heroes.Find(ctx.Sender) is not { ReloadTicks: 0 } hero)
            return;
        Throw(ctx);
        Heroes.Put(hero with { ReloadTicks = 6 });
    }

    [Touch]
    private static void Eat(ReducerContext ctx, Hero hero, Berry berry)
    {
        if (berry.IsBitter)
            throw ctx.Reject("Too bitter.");
        Berries.Delete(berry.Id);
        ctx.Emit(new Tasted(berry.Id));
        ctx.Emit(new Swallowed(berry.Id));
        Heroes.Put(hero with { Berries = hero.Berries + 1 });
    }

    [Touch]
    private static void Hit(ReducerContext ctx, Arrow arrow, Target target)
    {
        Arrows.Delete(arrow.Id);
        ctx.Emit(new Struck(arrow.Id, target.At));
        Splinters.Insert(new Splinter(Id: 0, target.At));
        if (target.Health > 1)
            Targets.Put(target with { Health = target.Health - 1 });
        else
            Targets.Delete(target.Id);
    }

    [Touch]
    private static void Bump(ReducerContext ctx, Hero hero, Target target)
    {
        Targets.Delete(target.Id);
        Heroes.Put(hero with { Wounds = hero.Wounds + 1 });
        ctx.Emit(new Bumped(target.Id));
    }

    [Reducer(Predicted = true)]
    private static void Throw(ReducerContext ctx) =>
        Arrows.Insert(new Arrow(Id: 0, ctx.Sender, Heroes.Find(ctx.Sender)!.At, StepsLeft: 30));

    [Reducer(Predicted = true)]
    private static void Plant(ReducerContext ctx, float x, int count, bool isBitter)
    {
        for (var i = 0; i < count; i++)
            Berries.Insert(new Berry(Id: 0, new(x + (2 * i), 0), isBitter));
    }

    [Reducer]
    private static void Place(ReducerContext ctx, int id, float x, int health, float speed) =>
        Targets.Put(new Target(id, new(x, 0), health, speed));

    [Reducer]
    private static void Launch(ReducerContext ctx, int id, Vector2 at, Vector2 stride) =>
        Targets.Put(new Target(id, at, Health: 1, stride.X, Radius: 0.5f, stride.Y));

    [Reducer]
    private static void Hire(ReducerContext ctx) => ctx.AddBot("Rex");
}

/// <summary>Built-in bodies that take coins, and are pushed by them.</summary>
public sealed partial class Lawn : Game
{
    [Table]
    public partial record Coin([Key] int Id, [Cell] Position At);

    [Table]
    public partial record Purse([Key] PeerId Player, int Coins);

    public bool IsRollback { get; init; }

    protected override Netcode Netcode => IsRollback ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            Width = 100,
            Height = 40,
        };

    protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(5, 20));

    protected override void OnCreate(ReducerContext ctx)
    {
        for (var id = 0; id < 8; id++)
            Coins.Put(new Coin(id, Position.At(10 + (3 * id), 20)));
    }

    [Touch(Radius = 0.5)]
    private static void Take(ReducerContext ctx, Coin coin)
    {
        Coins.Delete(coin.Id);
        Purses.Put(new Purse(ctx.Sender, (Purses.Find(ctx.Sender)?.Coins ?? 0) + 1));
        ctx.Push(ctx.Sender, Position.At(2, 0));
    }
}
