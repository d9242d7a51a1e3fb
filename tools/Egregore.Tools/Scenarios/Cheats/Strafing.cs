using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>A path along a lane at full speed, within four units of its middle. It turns every 0.3 to 0.9 s.</summary>
internal sealed class Strafing
{
    private const int Seconds = 50;

    private readonly List<double> _offsets = [0];
    private readonly double _perTick;

    public Strafing(DeterministicRandom random, double speed, int tickRateHz)
    {
        _perTick = speed / tickRateHz;
        for (var direction = 1; _offsets.Count < Seconds * tickRateHz; direction = -direction)
        {
            var ticks = random.Next(3 * tickRateHz / 10, (9 * tickRateHz / 10) + 1);
            for (; ticks > 0 && direction * _offsets[^1] < 4; ticks--)
                _offsets.Add(_offsets[^1] + (direction * _perTick));
        }
    }

    /// <summary>
    /// The offset from the middle of the lane, the given number of ticks after the start of the world.
    /// </summary>
    public double At(long ticks) => _offsets[(int)ticks];

    /// <summary>The input that reaches a goal soonest.</summary>
    public TopDownInput Toward(Position here, Position goal) => new(Axis(goal.X - here.X), Axis(goal.Y - here.Y));

    private sbyte Axis(double distance) =>
        (sbyte)(Math.Abs(distance) < 0.03 ? 0 : Math.Clamp(distance * 128 / _perTick, -127, 127));
}
