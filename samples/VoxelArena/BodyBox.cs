using Egregore.Physics;
using Egregore.Voxels;

namespace VoxelArena;

/// <summary>An axis-aligned box, in 1/4096 block.</summary>
internal readonly record struct BodyBox(long MinX, long MinY, long MinZ, long MaxX, long MaxY, long MaxZ)
{
    public static BodyBox Around(Triple middle, int halfX, int halfY, int halfZ) =>
        new(
            (long)middle.X - halfX,
            (long)middle.Y - halfY,
            (long)middle.Z - halfZ,
            (long)middle.X + halfX,
            (long)middle.Y + halfY,
            (long)middle.Z + halfZ
        );

    public static BodyBox Of(BlockAt at) =>
        Around(Triple.MiddleOf(at), MoveState.BlockUnits / 2, MoveState.BlockUnits / 2, MoveState.BlockUnits / 2);

    public static BodyBox Of(in RigidBody body)
    {
        var (min, max) = (Triple.Of(body.Bounds.Min), Triple.Of(body.Bounds.Max));
        return new(min.X, min.Y, min.Z, max.X, max.Y, max.Z);
    }

    public BodyBox Grown(int by) => new(MinX - by, MinY - by, MinZ - by, MaxX + by, MaxY + by, MaxZ + by);

    public bool Meets(in BodyBox other) =>
        MinX < other.MaxX
        && other.MinX < MaxX
        && MinY < other.MaxY
        && other.MinY < MaxY
        && MinZ < other.MaxZ
        && other.MinZ < MaxZ;
}
