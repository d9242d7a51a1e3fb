using Egregore;
using Egregore.Voxels;

namespace VoxelArena;

/// <summary>Players are bodies among the arena's blocks.</summary>
internal sealed class ArenaMotion(VoxelArenaGame game) : Voxel<VoxelWorld>
{
    /// <summary>Older versions stored a player's last position in its row.</summary>
    public override long Restore(PeerId peer, Database world, Span<byte> state)
    {
        var storedMs = base.Restore(peer, world, state);
        if (storedMs == 0 && world.Table<VoxelArenaGame.Player, PeerId>().Find(peer) is { } player)
            (Start(peer) with { X = player.X, Y = player.Y, Z = player.Z }).Write(state);
        return storedMs;
    }

    /// <inheritdoc/>
    protected override VoxelWorld Voxels(in StepContext step, long sinceMs) =>
        new(game.Terrain, step.Table<VoxelArenaGame.Block, ulong>(), NowMs, sinceMs);

    /// <inheritdoc/>
    protected override MoveState Start(PeerId peer) => VoxelArenaGame.Spawn(peer);
}
