using Egregore.Npcs;
using Egregore.Physics;

namespace Egregore.Simulator;

/// <summary>Rules that move players.</summary>
internal sealed partial class Walkers : GameSystem
{
    /// <summary>Whether players are <see cref="Pawns"/>, and not built-in bodies.</summary>
    public bool AreRows { get; init; }

    public bool HasNpcs { get; init; }

    protected override void OnJoin(ReducerContext ctx)
    {
        var isNpc = HasNpcs && ctx.IsNpc(ctx.Sender);
        if (!isNpc && !Visits.Visitors.Contains(ctx.Sender))
            Place(ctx, ctx.Sender, MatrixGame.Spawn);
    }

    [Reducer]
    private void Go(ReducerContext ctx, long token, Position to) => Send(ctx, token, ctx.Sender, to);

    [Reducer]
    private void Send(ReducerContext ctx, long token, PeerId player, Position to)
    {
        Economy.Record(ctx, token);
        Place(ctx, player, to);
    }

    [Reducer(Predicted = true)]
    private void Dash(ReducerContext ctx, long token, int speed)
    {
        Economy.Record(ctx, token);
        ctx.Emit(new Economy.Thanks(token), near: ctx.Here, radius: MatrixGame.Sight);
        if (AreRows)
            Place(ctx, ctx.Sender, Position.At(Math.Clamp(ctx.Here.X + speed, 1, MatrixGame.Size), ctx.Here.Y));
        else
            ctx.Push(ctx.Sender, Position.At(speed, 0));
    }

    private void Place(ReducerContext ctx, PeerId player, Position to)
    {
        if (!AreRows)
            ctx.Teleport(player, to);
        else if (Pawns.Heroes.Find(player) is { } hero)
            Pawns.Heroes.Put(hero with { At = to });
    }
}

/// <summary>Controlled rows: one for each player, and carts that change their drivers.</summary>
internal sealed partial class Pawns : GameSystem
{
    [Table(Name = "Heroes")]
    public partial record Hero([Key, Controlled] PeerId Player, [Cell, Smooth] Position At);

    [Table]
    public partial record Cart([Key] long Token, [Controlled] PeerId Driver, [Cell, Smooth] Position At);

    protected override void OnJoin(ReducerContext ctx) =>
        Heroes.Put(Heroes.Find(ctx.Sender) ?? new Hero(ctx.Sender, MatrixGame.Spawn));

    [Step]
    private static Hero Walk(Hero hero, TopDownInput input) => hero with { At = Next(hero.At, input) };

    [Step]
    private static Cart Drive(Cart cart, TopDownInput input) => cart with { At = Next(cart.At, input) };

    private static Position Next(Position at, TopDownInput input) =>
        Position.At(
            Math.Clamp(at.X + (input.X / 128.0), 1, MatrixGame.Size),
            Math.Clamp(at.Y + (input.Y / 128.0), 1, MatrixGame.Size)
        );

    [Reducer]
    private static void Park(ReducerContext ctx, long token, Position at)
    {
        Economy.Record(ctx, token);
        Carts.Insert(new Cart(token, Driver: default, at));
    }

    [Reducer(Predicted = true)]
    private static void Hand(ReducerContext ctx, long token, long cartToken, PeerId driver)
    {
        var cart = Carts.Find(cartToken) ?? throw ctx.Reject("There is no such cart.");
        Economy.Record(ctx, token);
        Carts.Put(cart with { Driver = cart.Driver == driver ? default : driver });
    }
}

/// <summary>A trigger across the zones' border.</summary>
internal sealed partial class Doors : GameSystem
{
    public static readonly Area Door = new("door", Position.At(250, 230), Position.At(280, 262))
    {
        IsEnteredByTeleport = true,
    };

    [Table]
    public partial record Passage([Key] PeerId Player, int Count);

    protected override void OnEnter(ReducerContext ctx, Area area) => Count(ctx.Sender);

    protected override void OnExit(ReducerContext ctx, Area area) => Count(ctx.Sender);

    private static void Count(PeerId player) =>
        Passages.Put(new Passage(player, (Passages.Find(player)?.Count ?? 0) + 1));
}

/// <summary>Rows that a loop changes, and that travel as datagrams.</summary>
internal sealed partial class Sparks : GameSystem
{
    [Table(Durable = false, Fast = true)]
    public partial record Flare([Key] PeerId Player, [Smooth] float Height, int StepsLeft);

    [Reducer]
    private static void Spark(ReducerContext ctx, long token, int steps)
    {
        Economy.Record(ctx, token);
        Flares.Put(new Flare(ctx.Sender, Height: 0, steps));
    }

    /// <summary>Every second flare stays, so that its last update has to arrive.</summary>
    [Reducer(EveryMs = 50)]
    private static void Rise(ReducerContext ctx)
    {
        foreach (var flare in Flares.Rows.Where(flare => flare.StepsLeft > 0 && Flares.IsLocal(flare)).ToArray())
        {
            if (flare is { StepsLeft: 1 } && flare.Height % 2 == 0)
                Flares.Delete(flare.Player);
            else
                Flares.Put(flare with { Height = flare.Height + 1, StepsLeft = flare.StepsLeft - 1 });
        }
    }
}

/// <summary>Stores what players have seen, which a replay of the journal has to see too.</summary>
internal sealed partial class Snipers : GameSystem
{
    [Table]
    public partial record Shot([Key] PeerId Player, Position Target, Position? Shooter, float? Height);

    [Reducer]
    private static void Shoot(ReducerContext ctx, long token, PeerId target)
    {
        var seen = ctx.SeenBySender(target) ?? throw ctx.Reject("That player is not here.");
        var flare = Sparks.Flares.Rows.Select(ctx.SeenBySender).FirstOrDefault();
        Economy.Record(ctx, token);
        Shots.Put(new Shot(ctx.Sender, seen, ctx.SeenBy(target, ctx.Sender), flare?.Height));
    }
}

/// <summary>Many quantized rows that move for a while, and compete for a client's budget.</summary>
internal sealed partial class Flocks : GameSystem
{
    public const double Precision = 1 / 16.0;

    private const int FlockSize = 60;
    private const int SheepMax = 120;

    private static readonly string Fleece = new('w', 100);

    [Table(Name = "Flock", Durable = false, Range = Economy.PileRange)]
    public partial record Sheep(
        [Key] long Id,
        [Cell, Smooth, Precision(Precision)] Position At,
        [Priority] int Weight,
        string Wool,
        long FreshUntilMs,
        [Private] int StepsLeft
    );

    /// <summary>So many that a joining player gets them in slices.</summary>
    [Table(Name = "Lawn", Durable = false, Range = Economy.PileRange)]
    public partial record Blade([Key] int Id, [Cell] Position At, long Token);

    /// <summary>The first call sows the whole lawn, and later ones move a part of it.</summary>
    [Reducer]
    private static void Sow(ReducerContext ctx, long token)
    {
        const int Blades = 4_400;
        Economy.Record(ctx, token);
        for (var id = 0; id < Blades; id += Lawn.Count < Blades ? 1 : 40)
        {
            var at = Position.At(MatrixGame.Spawn.X - ((id + token) % 20), MatrixGame.Spawn.Y - (id % 19));
            Lawn.Put(new Blade(id, at, token));
        }
    }

    [Reducer]
    private static void Herd(ReducerContext ctx, long token, int steps)
    {
        Economy.Record(ctx, token);
        foreach (var sheep in Flock.Rows.Where(Flock.IsLocal).Take(Flock.Count + FlockSize - SheepMax).ToArray())
            Flock.Delete(sheep.Id);
        for (var i = 0; i < FlockSize; i++)
        {
            var at = Position.At(ctx.Here.X + (i % 8), ctx.Here.Y + (i / 8));
            var freshUntilMs = ctx.WorldTimeMs + Foragers.FreshMs;
            var sheep = new Sheep((token * FlockSize) + i, at, Weight: i % 4, Fleece, freshUntilMs, steps);
            if (Flock.IsLocal(sheep))
                Flock.Insert(sheep);
        }
    }

    [Reducer(EveryMs = 100)]
    private static void Graze(ReducerContext ctx)
    {
        foreach (var sheep in Flock.Rows.Where(sheep => sheep.StepsLeft > 0 && Flock.IsLocal(sheep)).ToArray())
        {
            var stride = sheep.StepsLeft % 6 < 3 ? 0.3 : -0.3;
            var moved = sheep with { At = Position.At(sheep.At.X + stride, sheep.At.Y) };
            Flock.Put((Flock.IsLocal(moved) ? moved : sheep) with { StepsLeft = sheep.StepsLeft - 1 });
        }
    }
}

/// <summary>Bots, which call reducers, and also stand in for players.</summary>
internal sealed partial class Robots : GameSystem
{
    private const int BotsMax = 3;

    [Table]
    public partial record Chore([Key] PeerId Seat, int Count);

    /// <summary>Whether most bots walk far enough to change their zone, again and again.</summary>
    public bool CrossBorders { get; init; }

    /// <summary>Such a seat gets <c>OnLeave</c> once more when its bot is removed.</summary>
    public static bool KeepsSeatOf(PeerId player) => player.High % 2 == 0;

    protected override void OnLeave(ReducerContext ctx)
    {
        if (KeepsSeatOf(ctx.Sender) && !ctx.IsRated())
            ctx.KeepAsBot();
    }

    [Bot]
    private TopDownInput? Think(ReducerContext ctx, PeerId seat)
    {
        if (ctx.WorldTimeMs % 2_000 < 34)
            ctx.Call(ctx.WorldTimeMs / 2_000 % 2 == 0 ? Calls.Sweep() : Calls.Polish());
        if (!CrossBorders || seat.Low % 4 == 1)
            return new TopDownInput((sbyte)(ctx.WorldTimeMs / 1_000 % 2 == 0 ? 40 : -40), 0);
        var goal = MatrixGame.Border + (ctx.WorldTimeMs / 4_000 % 2 == 0 ? 30 : -30);
        return new TopDownInput((sbyte)Math.Clamp((goal - ctx.Here.X) * 32, -127, 127), 0);
    }

    [Reducer(Predicted = true)]
    private static void Sweep(ReducerContext ctx)
    {
        var count = (Chores.Find(ctx.Sender)?.Count ?? 0) + 1;
        Chores.Put(new Chore(ctx.Sender, count));
        if (count % 3 == 0)
            throw ctx.Reject("Polish first.");
    }

    [Reducer]
    private static void Polish(ReducerContext ctx) =>
        Chores.Put(new Chore(ctx.Sender, (Chores.Find(ctx.Sender)?.Count ?? 0) + 1));

    [Reducer]
    private static void Hire(ReducerContext ctx, long token)
    {
        Economy.Record(ctx, token);
        if (ctx.Bots().Length >= BotsMax)
            return;
        var bot = ctx.AddBot("Rex");
        Timers.Open(ctx, bot, token, coins: 3, Timers.Calls.Repay(bot, token), delayMs: 5_000);
    }

    [Reducer]
    private static void Fire(ReducerContext ctx, long token, PeerId seat)
    {
        Economy.Record(ctx, token);
        ctx.RemoveBot(seat);
    }
}

/// <summary>Rigid bodies.</summary>
internal sealed partial class Crates : GameSystem
{
    [Table(Name = "Tossed")]
    public partial record Crate([Key] long Token, RigidBody Body);

    [Reducer]
    private static void Toss(ReducerContext ctx, long token, Position at)
    {
        Economy.Record(ctx, token);
        var body = RigidBody.Sphere(at, radius: 1) with { Velocity = Position.At(12, 5), Damping = 2 };
        Tossed.Insert(new Crate(token, body with { Spin = Position.At(0, 0, 3) }));
    }
}

/// <summary>NPCs, which walk and give coins to the players near them.</summary>
internal sealed partial class Traders : GameSystem
{
    private const int TradersMax = 3;

    [Reducer]
    private static void Summon(ReducerContext ctx, long token, Position at)
    {
        Economy.Record(ctx, token);
        if (NpcsModule.Npcs.Count < TradersMax)
            ctx.Spawn<Trader>("Mira", at);
    }

    [Reducer]
    private static void Dismiss(ReducerContext ctx, long token, PeerId npc)
    {
        Economy.Record(ctx, token);
        ctx.Despawn(npc);
    }

    [Reducer]
    private static void Tip(ReducerContext ctx)
    {
        var player = ctx.NearestPeer(ctx.Here, where: other => other != ctx.Sender) ?? ctx.Sender;
        Economy.Pay(ctx.Sender, -1);
        Economy.Pay(player, 1);
    }

    internal sealed class Trader : NpcKind
    {
        public Trader() => Goal("trade", npc => npc.Wander(npc.Home, 8) && npc.Wait(3) && npc.Call(Calls.Tip()));
    }
}
