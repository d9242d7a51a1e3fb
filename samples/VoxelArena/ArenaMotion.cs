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
        var (player, unmoved) = (world.Table<VoxelArenaGame.Player, PeerId>().Find(peer), Start(peer));
        if (storedMs == 0 && player is not null && (player.X, player.Y, player.Z) != (unmoved.X, unmoved.Y, unmoved.Z))
            (unmoved with { X = player.X, Y = player.Y, Z = player.Z }).Write(state);
        return storedMs;
    }

    /// <inheritdoc/>
    protected override VoxelWorld Voxels(in StepContext step) =>
        new(game.Terrain, step.Table<VoxelArenaGame.Block, ulong>());

    /// <inheritdoc/>
    protected override MoveState Start(PeerId peer) => VoxelArenaGame.Spawn(peer);
}
