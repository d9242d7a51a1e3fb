namespace Egregore.Tasks;

/// <summary>What the typed tasks of the standard kernels share.</summary>
internal static class StandardTasks
{
    /// <summary>
    /// Every output has passed its kernel's check, so only a task from hand-made bytes can fail here.
    /// </summary>
    public static void Decoded(bool isValid)
    {
        if (!isValid)
            throw new InvalidOperationException("The task's bytes are not those of its result's type.");
    }

    /// <summary>Checks the size of a box of voxels, and that there is a value for each.</summary>
    public static void CheckBox((int X, int Y, int Z) size, int sideMax, int values)
    {
        if (Math.Min(size.X, Math.Min(size.Y, size.Z)) < 1 || Math.Max(size.X, Math.Max(size.Y, size.Z)) > sideMax)
            throw new ArgumentException($"The box is {size}; each side must be 1 to {sideMax} cells.", nameof(size));
        if (values != size.X * size.Y * size.Z)
            throw new ArgumentException($"There are {values} values for a box of {size} cells.", nameof(size));
    }

    /// <summary>Voxels lie layer by layer, from below.</summary>
    public static int IndexOf(int x, int y, int z, (int X, int Y, int Z) size) =>
        (uint)x < size.X && (uint)y < size.Y && (uint)z < size.Z
            ? (((y * size.Z) + z) * size.X) + x
            : throw new ArgumentException($"The cell {(x, y, z)} is outside the box of {size}.");
}
