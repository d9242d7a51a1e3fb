using System.ComponentModel;

namespace Egregore.Physics.Internal;

/// <summary>A box of whole blocks, both ends included.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct BlockBounds(int MinX, int MinY, int MinZ, int MaxX, int MaxY, int MaxZ)
{
    internal long Count => (MaxX - MinX + 1L) * (MaxY - MinY + 1) * (MaxZ - MinZ + 1);

    /// <summary>Whether it has this block.</summary>
    public bool Contains(int x, int y, int z) =>
        x >= MinX && x <= MaxX && y >= MinY && y <= MaxY && z >= MinZ && z <= MaxZ;

    /// <summary>The box with a margin on each side.</summary>
    public BlockBounds Grown(int by) => new(MinX - by, MinY - by, MinZ - by, MaxX + by, MaxY + by, MaxZ + by);

    /// <summary>The box in another place.</summary>
    public BlockBounds Shifted(int x, int y, int z) => new(MinX + x, MinY + y, MinZ + z, MaxX + x, MaxY + y, MaxZ + z);

    /// <summary>The smallest box that contains both.</summary>
    public BlockBounds With(in BlockBounds other) =>
        new(
            Math.Min(MinX, other.MinX),
            Math.Min(MinY, other.MinY),
            Math.Min(MinZ, other.MinZ),
            Math.Max(MaxX, other.MaxX),
            Math.Max(MaxY, other.MaxY),
            Math.Max(MaxZ, other.MaxZ)
        );
}
