using Egregore;
using Egregore.Voxels;

namespace VoxelArena;

/// <summary>Players are bodies among the arena's blocks.</summary>
internal sealed class ArenaMotion(VoxelArenaGame game) : Voxel<VoxelWorld>
{
    /// <summary>Whoever left when players' rows still had their places is found there.</summary>
    public override bool TryStart(PeerId peer, Database world, Span<byte> state)
    {
        base.TryStart(peer, world, state);
        var start = Start(peer);
        if (
            MoveState.TryRead(state, out var kept)
            && kept == start
            && world.Table<VoxelArenaGame.Player, PeerId>().Find(peer) is { } player
        )
        {
            (start with { X = player.X, Y = player.Y, Z = player.Z }).Write(state);
        }

        return true;
    }

    /// <inheritdoc/>
    protected override VoxelWorld Voxels(Database world, long sinceMs) =>
        new(game.Terrain, world.Table<VoxelArenaGame.Block, ulong>(), NowMs, sinceMs);

    /// <inheritdoc/>
    protected override MoveState Start(PeerId peer) => VoxelArenaGame.Spawn(peer);
}
