using Egregore.Voxels;
using Egregore.World;

namespace Egregore.Simulation.Immunity;

/// <summary>The engine's movement among blocks, on a plain with many short walls.</summary>
internal sealed class ArenaRules : IReflexRules
{
    public int StateSizeBytes => MoveState.SizeBytes;

    public int TickRateHz => MovementLimits.Default.TickRateHz;

    public ReflexPosition Position(ReadOnlySpan<byte> state)
    {
        var body = Read(state);
        return new ReflexPosition(body.X >> 4, body.Y >> 4, body.Z >> 4);
    }

    public Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        VoxelMovement.Check(Read(previous), Read(next), ticks, new Blocks(HasWalls: true), MovementLimits.Default);

    public Verdict CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) =>
        VoxelMovement.CheckAnywhere(Read(previous), Read(next), ticks, MovementLimits.Default);

    public static MoveState Step(in MoveState body, MoveInput input, bool hasWalls = true) =>
        VoxelMovement.Step(body, input, new Blocks(hasWalls), MovementLimits.Default);

    public static MoveState Read(ReadOnlySpan<byte> state)
    {
        MoveState.TryRead(state, out var body);
        return body;
    }

    private readonly record struct Blocks(bool HasWalls) : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z) =>
            y < 0 || (HasWalls && y < 3 && (x & 7) == 0 && (z & 7) < 5) ? VoxelClass.Solid : VoxelClass.Air;
    }
}
