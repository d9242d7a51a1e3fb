using System.Runtime.InteropServices;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Bench.Fight;

/// <summary>
/// Runs around its home as the arena's bot does, and shoots twice a second at one of the players who live nearest.
/// </summary>
internal sealed class Shooter(ulong seed) : IBot
{
    private const int ShootEveryTicks = 10;
    private const int TurnEveryTicks = 20;
    private const int GoalEveryTicks = 160;
    private const int RoamBlocks = 24;
    private const int Targets = 5;
    private const int WobblePerTick = 2_086;
    private const int WobbleMax = 7_823;

    private readonly DeterministicRandom _random = new(seed);
    private PeerId[] _targets = [];
    private MoveState? _home;
    private (int X, int Z) _goal;
    private int _way;
    private int _wobble;

    // Bots do not all turn and shoot in the same tick.
    private int _tick = (int)(seed % GoalEveryTicks);

    public ReducerCall? Step(Database world, ReadOnlySpan<byte> state, Span<byte> input)
    {
        MoveState.TryRead(state, out var body);
        if (++_tick % GoalEveryTicks == 0 || _home is null)
            Choose(world, _home ??= body);
        // Yaw 0 looks to -z, a quarter turn to -x.
        if (_tick % TurnEveryTicks == 0)
            _way = (int)(Math.Atan2(body.X - _goal.X, body.Z - _goal.Z) / Math.Tau * 65_536);
        _wobble = Math.Clamp(_wobble + Around(WobblePerTick), -WobbleMax, WobbleMax);
        const MoveButtons Run = MoveButtons.Forward | MoveButtons.Sprint;
        MemoryMarshal.Write(input, new VoxelInput((ushort)(_way + _wobble), 0, Run));
        return _tick % ShootEveryTicks == 0 && _targets.Length > 0
            ? Firefight.Calls.Shoot(_targets[_random.Next(_targets.Length)])
            : null;
    }

    private void Choose(Database world, MoveState home)
    {
        const int Roam = RoamBlocks * MoveState.BlockUnits;
        _goal = (home.X + Around(Roam), home.Z + Around(Roam));
        var (x, z) = (home.X / MoveState.BlockUnits, home.Z / MoveState.BlockUnits);
        // The nearest home is its own.
        _targets =
        [
            .. world
                .Table<Firefight.Home, PeerId>()
                .Rows.OrderBy(other => double.Hypot(other.X - x, other.Z - z))
                .Skip(1)
                .Take(Targets)
                .Select(other => other.Player),
        ];
    }

    private int Around(int max) => _random.Next((2 * max) + 1) - max;
}
