using Egregore;
using Egregore.Voxels;

namespace VoxelArena;

/// <summary>Players are bodies among the arena's blocks.</summary>
internal sealed class ArenaMotion(VoxelArenaGame game) : Voxel<VoxelWorld>
{
    /// <inheritdoc/>
    protected override VoxelWorld Voxels(in StepContext step) =>
        new(game.Terrain, step.Table<Landscape.Block, ulong>());

    /// <inheritdoc/>
    protected override MoveState Start(PeerId peer) => VoxelArenaGame.Spawn(peer);
}
