namespace Egregore.Games;

/// <summary>Sheep walk back and forth. Their table wastes bandwidth on a timestamp that no client needs.</summary>
public sealed partial class Pasture : Game
{
    private const int Flock = 100;

    [Table(Durable = false)]
    public partial record Sheep([Key] int Id, [Smooth, Precision(1 / 16.0)] Position At, long ThoughtMs, string Name);

    [Table(Durable = false)]
    public partial record Bell([Key] int Id, int Rings);

    [Table(Durable = false)]
    public partial record Sign([Key] int Id, string Text);

    [Event]
    public partial record Bleat(int Sheep);

    protected override IMotion Motion => new TopDown { Speed = 8 };

    protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(20, 20));

    [Reducer(EveryMs = 100)]
    private void Graze(ReducerContext ctx)
    {
        for (var id = 0; id < Flock; id++)
        {
            var along = ((ctx.WorldTimeMs / 100) + (id * 37)) % 200 / 10.0;
            Sheeps.Put(new(id, Position.At(10 + Math.Abs(along - 10), 10 + (id / 2.0)), ctx.WorldTimeMs, "Dolly"));
        }
    }

    [Reducer(EveryMs = 1_000)]
    private void Ring(ReducerContext ctx)
    {
        Bells.Put(new(0, (Bells.Find(0)?.Rings ?? 0) + 1));
        ctx.Emit(new Bleat(0));
    }

    [Reducer(Predicted = true)]
    private void Rename(ReducerContext ctx, int id, string name) => Sheeps.Put(Sheeps.Find(id)! with { Name = name });

    /// <summary>Causes a delta that travels in several parts.</summary>
    [Reducer]
    private void PutUpSigns(ReducerContext ctx)
    {
        for (var id = 0; id < 100; id++)
            Signs.Put(new(id, new string('x', 1_000)));
    }
}
