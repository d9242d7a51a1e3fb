using System.Runtime.InteropServices;
using Egregore;
using Egregore.Voxels;
using static VoxelArena.VoxelArenaGame;

namespace VoxelArena;

/// <summary>
/// Has a home in the square and roams around it, looks about, jumps where it is stuck, and now and then digs or places
/// a block.
/// </summary>
internal sealed class ArenaBot : IBot
{
    private const int ActEveryTicks = 60;
    private const int LookDown = -60;
    private const int TurnEveryTicks = 20;
    private const int GoalTurns = 8;
    private const int RoamBlocks = 24;

    // A walker's eyes are never still: up to a fifth of a radian a tick, and three quarters off its way.
    private const int WobblePerTick = 2_086;
    private const int WobbleMax = 7_823;

    private readonly VoxelArenaGame _game;
    private readonly string _name;
    private readonly DeterministicRandom _random;
    private readonly int _homeX;
    private readonly int _homeZ;
    private int _goalX;
    private int _goalZ;
    private int _turnAtTick;
    private int _turnsLeft;
    private int _tick;
    private int _way;
    private int _wobble;

    public ArenaBot(VoxelArenaGame game, BotOptions options)
    {
        _game = game;
        _name = options.Name;
        _random = new DeterministicRandom(options.Seed);
        _homeX = InSquare(options.Side);
        _homeZ = InSquare(options.Side);
        (_goalX, _goalZ) = (_homeX, _homeZ);
    }

    /// <inheritdoc/>
    public ReducerCall? Step(Database world, ReadOnlySpan<byte> state, Span<byte> input)
    {
        MoveState.TryRead(state, out var body);
        if (++_tick >= _turnAtTick)
        {
            _turnAtTick = _tick + TurnEveryTicks;
            if (--_turnsLeft <= 0)
                ChooseGoal(body);
            // Yaw 0 looks to -z, a quarter turn to -x.
            _way = (int)(Math.Atan2(body.X - _goalX, body.Z - _goalZ) / Math.Tau * 65_536);
        }

        _wobble = Math.Clamp(_wobble + _random.Next((2 * WobblePerTick) + 1) - WobblePerTick, -WobbleMax, WobbleMax);
        var buttons = MoveButtons.Forward | MoveButtons.Sprint;
        if (body is { VelocityX: 0, VelocityZ: 0 } || body.Flags.HasFlag(MoveFlags.Swimming))
            buttons |= MoveButtons.Jump;
        MemoryMarshal.Write(input, new VoxelInput((ushort)(_way + _wobble), 0, buttons));
        return _tick == 1 ? Calls.SetName(_name, 0)
            : _tick % ActEveryTicks == 0 ? Build(world, body)
            : null;
    }

    private ReducerCall? Build(Database world, MoveState body)
    {
        var voxels = new VoxelWorld(_game.Terrain, world.Table<Block, ulong>());
        if (
            !VoxelRaycast.Look(
                body with
                {
                    Pitch = LookDown,
                },
                ReachBlocks * MoveState.BlockUnits,
                voxels,
                MovementLimits.Default,
                out var hit
            )
        )
        {
            return null;
        }

        return _random.Next(2) == 0
            ? Calls.DigBlock(hit.X, hit.Y, hit.Z)
            : Calls.PlaceBlock(hit.X + hit.NormalX, hit.Y + hit.NormalY, hit.Z + hit.NormalZ, BlockKind.Planks);
    }

    private void ChooseGoal(in MoveState body)
    {
        _turnsLeft = GoalTurns;
        var isHome = Math.Abs(body.X - _homeX) + Math.Abs(body.Z - _homeZ) < 4 * RoamBlocks * MoveState.BlockUnits;
        (_goalX, _goalZ) = isHome
            ? (_homeX + InSquare(2 * RoamBlocks), _homeZ + InSquare(2 * RoamBlocks))
            : (_homeX, _homeZ);
    }

    /// <summary>A place on one axis of a square around the origin.</summary>
    private int InSquare(int sideBlocks) => (_random.Next(sideBlocks) - (sideBlocks / 2)) * MoveState.BlockUnits;
}
