using Egregore.Protocol;

namespace Egregore.Storage.Tests;

/// <summary>The game that has recorded <c>match-0.1.0.replay</c>. Do not change its tables or its rules.</summary>
public sealed partial class Curling : Game
{
    /// <summary>Its sum depends on every input of the match.</summary>
    [Table(Durable = false)]
    public partial record Stone([Key] int Id, long Ticks, long Sum);

    [Table(Durable = false)]
    public partial record Mark([Key(Auto = true)] int Id, PeerId Player, int Value);

    [Event]
    public partial record Shout(int Value);

    public override int ReplaySeconds => 600;

    protected override Netcode Netcode => Netcode.Rollback;

    protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

    protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(10, 10));

    protected override void OnTick(ReducerContext ctx)
    {
        var stone = Stones.Find(0) ?? new(0, 0, 0);
        var sum = stone.Sum;
        foreach (var (_, input) in ctx.Inputs<TopDownInput>())
            sum = ((sum * 31) + input.X + input.Y) % 1_000_000_007;
        Stones.Put(new(0, stone.Ticks + 1, sum));
    }

    [Reducer(Predicted = true)]
    private void Sweep(ReducerContext ctx, int value)
    {
        Marks.Insert(new(0, ctx.Sender, value));
        ctx.Emit(new Shout(value));
    }
}
