namespace Egregore.Tasks;

/// <summary>Common code for the typed tasks of the standard kernels.</summary>
internal static class StandardTasks
{
    /// <summary>Voxels are stored layer by layer, from the bottom up.</summary>
    public static int IndexOf(int x, int y, int z, (int X, int Y, int Z) size) =>
        (uint)x < size.X && (uint)y < size.Y && (uint)z < size.Z
            ? (((y * size.Z) + z) * size.X) + x
            : throw new ArgumentException($"The cell {(x, y, z)} is outside the box of {size}.");
}
