namespace Egregore.Bench.Rows;

/// <summary>Every player sees 10,000 motes. Each moves 20 times a second, and turns about every five seconds.</summary>
internal sealed partial class Dust : Game
{
    public const int MoteCount = 10_000;

    private const int StepsPerTurn = 100;
    private const int SideUnits = 200;

    [Table(Durable = false)]
    public partial record Mote(
        [Key] int Id,
        [Smooth, Precision(1 / 16.0)] Position At,
        byte Colour,
        [Private] Position Step
    );

    protected override IMotion Motion => new TopDown { Speed = 8 };

    [Reducer(EveryMs = 50)]
    private void Drift(ReducerContext ctx)
    {
        for (var id = Motes.Count; id < MoteCount; id++)
        {
            Motes.Put(
                new Mote(id, Position.At(ctx.Random.Next(SideUnits), ctx.Random.Next(SideUnits)), (byte)id, Turn())
            );
        }
        foreach (var mote in Motes.Rows)
        {
            var step = ctx.Random.Next(StepsPerTurn) == 0 ? Turn() : mote.Step;
            Motes.Put(mote with { At = Position.At(mote.At.X + step.X, mote.At.Y + step.Y), Step = step });
        }

        Position Turn() => Position.At(Stride(), Stride());

        // From 2 to 4 units a second, in either direction.
        double Stride() => ctx.Random.Next(10, 21) * (ctx.Random.Next(2) == 0 ? 0.01 : -0.01);
    }
}
