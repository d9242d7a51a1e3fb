namespace Egregore.Tools.Scenarios.Honesty;

/// <summary>The game of <c>simulate honest</c>: players walk on a field, at a speed that a row decides.</summary>
internal sealed partial class Mud : Game
{
    /// <summary>While this row exists, players move at a third of their speed.</summary>
    [Table]
    public partial record Rain([Key] int Id);

    public int TickRateHz { get; init; } = 20;

    protected override IMotion Motion => new Wading { TickRateHz = TickRateHz };

    [Reducer(Internal = true)]
    private void Toggle(ReducerContext ctx)
    {
        if (!Rains.Delete(0))
            Rains.Put(new Rain(0));
    }

    /// <summary>Reads the caller's position.</summary>
    [Reducer]
    private void Mark(ReducerContext ctx) => _ = ctx.Here;

    private sealed class Wading : Motion<Spot, TopDownInput>
    {
        private const int Size = 30 * Egregore.Position.RawPerUnit;

        protected override double ReachPerTick => 12.0 / TickRateHz;

        protected override Spot Start(PeerId peer) => new(Size / 2, Size / 2);

        protected override Spot Step(Spot state, TopDownInput input, in StepContext step)
        {
            var speed = step.Table<Rain, int>().Find(0) is null ? 15 : 5;
            return new Spot(
                Math.Clamp(state.X + (input.X * speed / TickRateHz), 0, Size),
                Math.Clamp(state.Y + (input.Y * speed / TickRateHz), 0, Size)
            );
        }

        protected override Position Position(in Spot state) => Egregore.Position.FromRaw(state.X, state.Y, 0);
    }

    private readonly record struct Spot(int X, int Y);
}
