namespace Egregore.Tasks;

/// <summary>What the typed tasks of the standard kernels share.</summary>
internal static class StandardTasks
{
    /// <summary>Voxels lie layer by layer, from below.</summary>
    public static int IndexOf(int x, int y, int z, (int X, int Y, int Z) size) =>
        (uint)x < size.X && (uint)y < size.Y && (uint)z < size.Z
            ? (((y * size.Z) + z) * size.X) + x
            : throw new ArgumentException($"The cell {(x, y, z)} is outside the box of {size}.");
}
