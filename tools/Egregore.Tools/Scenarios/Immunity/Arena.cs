using Egregore.Voxels;

namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>The game of <c>simulate immunity</c>: players run between walls, and shoot.</summary>
internal sealed partial class Arena : Game
{
    public ArenaMotion Rules { get; init; } = new(20);

    protected override IMotion Motion => Rules;

    /// <summary>A real game computes both arguments on the server. Here the simulator picks them at random.</summary>
    [Reducer]
    private void Shoot(ReducerContext ctx, int visibleMs, bool wasVisible)
    {
        ctx.ReportHit(visibleMs);
        ctx.ReportTarget(wasVisible);
    }
}

/// <summary>The engine's movement among blocks, on a plain with many short walls.</summary>
internal sealed class ArenaMotion(int tickRateHz) : Voxel<ArenaBlocks>
{
    /// <summary>Players start, and stay, within this many blocks of the origin along each axis.</summary>
    public const int Radius = 32;

    protected override MovementLimits Limits { get; } = MovementLimits.For(tickRateHz);

    protected override ArenaBlocks Voxels(in StepContext step) => new();

    protected override MoveState Start(PeerId peer) =>
        MoveState.AtBlock(((int)(peer.Low % 8) * 8) + 4 - Radius, 0, (int)(peer.High % 64) - Radius);
}

internal readonly record struct ArenaBlocks : IVoxelSource
{
    public VoxelClass At(int x, int y, int z) =>
        y < 0 || (y < 3 && (x & 7) == 0 && (z & 7) < 5) ? VoxelClass.Solid : VoxelClass.Air;
}
