namespace Egregore.Voxels;

/// <summary>The voxel that a ray hit.</summary>
/// <param name="X">The voxel's X coordinate.</param>
/// <param name="Y">The voxel's Y coordinate.</param>
/// <param name="Z">The voxel's Z coordinate.</param>
/// <param name="NormalX">The normal of the face that was hit; (0, 0, 0) if the ray started inside the voxel.</param>
/// <param name="NormalY">See <paramref name="NormalX"/>.</param>
/// <param name="NormalZ">See <paramref name="NormalX"/>.</param>
public readonly record struct VoxelHit(int X, int Y, int Z, int NormalX, int NormalY, int NormalZ);

/// <summary>Integer raycasts through voxels: Amanatides and Woo, "A Fast Voxel Traversal Algorithm" (1987).</summary>
public static class VoxelRaycast
{
    private const int Shift = MoveState.BlockShift;

    /// <summary>Casts a ray from a player's eyes in the view direction. Returns whether it hit a solid voxel.</summary>
    /// <param name="state">The player's state.</param>
    /// <param name="reachUnits">The ray's length, in 1/4096 block; clamped to 64 blocks.</param>
    /// <param name="voxels">The world. An unknown voxel ends the ray without a hit.</param>
    /// <param name="limits">Supplies the eye height.</param>
    /// <param name="hit">The first solid voxel.</param>
    public static bool Look<TVoxels>(
        in MoveState state,
        int reachUnits,
        TVoxels voxels,
        MovementLimits limits,
        out VoxelHit hit
    )
        where TVoxels : IVoxelSource
    {
        // A pitch of 127 is a quarter turn (16,384).
        var pitch = state.Pitch * 16_384 / 127;
        var sinPitch = IntegerMath.Sin((ushort)pitch);
        var cosPitch = IntegerMath.Cos((ushort)pitch);
        var dx = -IntegerMath.Sin(state.Yaw) * cosPitch / IntegerMath.One;
        var dz = -IntegerMath.Cos(state.Yaw) * cosPitch / IntegerMath.One;
        return Cast(state.X, state.Y + limits.EyeHeight, state.Z, dx, sinPitch, dz, reachUnits, voxels, out hit);
    }

    /// <summary>Casts a ray. Returns whether it hit a solid voxel.</summary>
    /// <param name="x">Start, in 1/4096 block.</param>
    /// <param name="y">Start, in 1/4096 block.</param>
    /// <param name="z">Start, in 1/4096 block.</param>
    /// <param name="dx">Direction, of length 2^14.</param>
    /// <param name="dy">Direction, of length 2^14.</param>
    /// <param name="dz">Direction, of length 2^14.</param>
    /// <param name="reachUnits">The ray's length, in 1/4096 block; clamped to 64 blocks.</param>
    /// <param name="voxels">The world.</param>
    /// <param name="hit">The first solid voxel.</param>
    public static bool Cast<TVoxels>(
        int x,
        int y,
        int z,
        int dx,
        int dy,
        int dz,
        int reachUnits,
        TVoxels voxels,
        out VoxelHit hit
    )
        where TVoxels : IVoxelSource
    {
        hit = default;
        (var cx, var cy, var cz) = (x >> Shift, y >> Shift, z >> Shift);
        (var tx, var ty, var tz) = (ToFace(x, dx), ToFace(y, dy), ToFace(z, dz));
        (var stepX, var stepY, var stepZ) = (Across(dx), Across(dy), Across(dz));
        (var nx, var ny, var nz) = (0, 0, 0);
        var end = (long)Math.Clamp(reachUnits, 0, 64 << Shift) << 8;
        while (true)
        {
            var voxel = voxels.At(cx, cy, cz) & VoxelClass.Unknown;
            if (voxel == VoxelClass.Unknown)
                return false;
            if (voxel == VoxelClass.Solid)
            {
                hit = new VoxelHit(cx, cy, cz, nx, ny, nz);
                return true;
            }
            var t = Math.Min(tx, Math.Min(ty, tz));
            if (t > end)
                return false;
            nx = 0;
            ny = 0;
            nz = 0;
            if (t == tx)
            {
                cx += Math.Sign(dx);
                nx = -Math.Sign(dx);
                tx += stepX;
            }
            else if (t == ty)
            {
                cy += Math.Sign(dy);
                ny = -Math.Sign(dy);
                ty += stepY;
            }
            else
            {
                cz += Math.Sign(dz);
                nz = -Math.Sign(dz);
                tz += stepZ;
            }
        }
    }

    // Distances along the ray in 2^-8 unit.
    private static long ToFace(int start, int direction)
    {
        var within = start & (MoveState.BlockUnits - 1);
        return direction == 0
            ? long.MaxValue
            : ((long)(direction > 0 ? MoveState.BlockUnits - within : within) << 22) / Math.Abs(direction);
    }

    private static long Across(int direction) => direction == 0 ? 0 : (1L << 34) / Math.Abs(direction);
}
