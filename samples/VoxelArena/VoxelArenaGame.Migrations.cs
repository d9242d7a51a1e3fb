using Egregore;
using Egregore.Physics;

namespace VoxelArena;

// Converts the rows of earlier versions.
public partial class VoxelArenaGame
{
    /// <summary>Version 1 of a body had its own fields, in 1/4096 block. It comes back at rest, and awake.</summary>
    [Migration(From = 1)]
    private static Body ToRigidBody(
        ulong id,
        BodyKind kind,
        BlockKind block,
        Triple at,
        StoredRotation rotation,
        long born,
        PeerRef by
    )
    {
        const float One = short.MaxValue;
        var rigid = (kind == BodyKind.Crate ? Crate(at) : Rubble(at, block)) with
        {
            Rotation = new(rotation.X / One, rotation.Y / One, rotation.Z / One, rotation.W / One),
        };
        return new Body(id, kind, block, rigid, born, by);
    }

    internal readonly record struct StoredRotation(short X, short Y, short Z, short W);
}
