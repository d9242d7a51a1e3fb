using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>A rollback game that uses a motion, an area, predicted calls, events and secrets.</summary>
internal sealed partial class Rink : Game
{
    private readonly int[] _hiddenCount = [0];

    /// <summary>The puck depends on every input, so any desync persists.</summary>
    [Table(Durable = false)]
    public partial record Puck([Key] int Id, long Ticks, long Sum, [Smooth] float X = 0);

    [Table(Durable = false)]
    public partial record Mark([Key(Auto = true)] int Id, PeerId Player, int Value);

    [Table(Durable = false, Private = true)]
    public partial record Vault([Key(Auto = true)] int Id, long Secret);

    [Table]
    public partial record Hand([Key, Owner] PeerId Player, int Card);

    [Table]
    public partial record Prize([Key] int Id, int Paid);

    [Event]
    public partial record Turn(int X);

    [Event]
    public partial record Ping(int Value);

    [Event(Confirmed = true)]
    public partial record Bell(int X);

    /// <summary>The number of ticks between the prizes that the server pays.</summary>
    public int PrizeTicks { get; init; } = int.MaxValue;

    public bool ReadsSecretInTick { get; init; }

    public bool KeepsStateInField { get; init; }

    public int ReplayLengthSeconds { get; init; } = 600;

    public int DelaySeconds { get; init; }

    public int Size { get; init; } = 40;

    public int Seats { get; init; } = 16;

    public int RulesVersion { get; init; } = 1;

    /// <summary>Changes the rules without changing the version.</summary>
    public int Factor { get; init; } = 31;

    public override int Version => RulesVersion;

    public override int ReplaySeconds => ReplayLengthSeconds;

    public override int SpectatorDelaySeconds => DelaySeconds;

    public override int SpectatorsMax => 2;

    public override int PlayersMax => Seats;

    protected override Netcode Netcode => Netcode.Rollback;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            TickRateHz = 60,
            Width = Size,
            Height = Size,
        };

    protected override IReadOnlyList<Area> Areas => [new("lottery", Position.At(30, 0), Position.At(32, 40))];

    public static TestWorld Start(Func<Rink>? game = null, TestNetwork? network = null, ulong seed = 1) =>
        new(game ?? (() => new Rink()), seed, new() { Network = network ?? new() });

    protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(10, 10));

    protected override void OnEnter(ReducerContext ctx, Area area) =>
        Marks.Insert(new Mark(0, ctx.Sender, 1_000 + ctx.Random.Next(1_000)));

    protected override void OnTick(ReducerContext ctx)
    {
        var puck = Pucks.Find(0) ?? new Puck(0, 0, 0);
        var (sum, x) = (puck.Sum, puck.X);
        foreach (var (player, input) in ctx.Inputs<TopDownInput>())
        {
            sum = ((sum * Factor) + input.X + input.Y) % 1_000_000_007;
            x += input.X / 1_270f;
            if (input.Y == (Marks.Find(-1)?.Value ?? 0) || player != (Marks.Find(-1)?.Player ?? player))
                continue;
            Marks.Put(new Mark(-1, player, input.Y));
            ctx.Emit(new Turn(input.Y));
            ctx.Emit(new Bell(input.Y));
        }

#pragma warning disable EGGAME206 // A library can hide such a use from the build.
        if (ReadsSecretInTick && puck.Ticks % 30 == 0)
            sum += ctx.Random.Next(100);
#pragma warning restore EGGAME206
        if (KeepsStateInField)
            sum += Count(_hiddenCount);
        Pucks.Put(new Puck(0, puck.Ticks + 1, sum, x));
        if ((puck.Ticks + 1) % PrizeTicks == 0)
            ctx.OnServer(Calls.Pay());
    }

    private static int Count(int[] count) => ++count[0];

    [Reducer(Predicted = true)]
    private void Place(ReducerContext ctx, int value)
    {
        if (Marks.Rows.Any(mark => mark.Value == value))
            throw ctx.Reject("It is taken.");
        Marks.Insert(new Mark(0, ctx.Sender, value));
        ctx.Push(ctx.Sender, Position.At(0, 1));
        ctx.Emit(new Ping(value));
    }

    [Reducer(Predicted = true)]
    private void Choose(ReducerContext ctx, int card)
    {
        Hands.Put(new Hand(ctx.Sender, card));
        Vaults.Insert(new Vault(0, card));
        Marks.Insert(new Mark(0, ctx.Sender, 0));
        ctx.Emit(new Ping(0));
    }

    [Reducer(Predicted = true)]
    private void Sign(ReducerContext ctx, string name) => Marks.Put(new Mark(1, ctx.Sender, name[0]));

    [Reducer]
    private void Travel(ReducerContext ctx, int x) => ctx.Teleport(ctx.Sender, Position.At(Math.Min(x, Size), 10));

    [Reducer]
    private void Fill(ReducerContext ctx, int count)
    {
        for (var i = 0; i < count; i++)
            Marks.Insert(new Mark(0, ctx.Sender, -1));
    }

    [Reducer]
    private void Repaint(ReducerContext ctx)
    {
        foreach (var mark in Marks.Rows)
            Marks.Put(mark with { Value = mark.Value - 1 });
    }

    [Reducer(Internal = true)]
    private void Pay(ReducerContext ctx) => Prizes.Put(new Prize(0, (Prizes.Find(0)?.Paid ?? 0) + 1));
}
