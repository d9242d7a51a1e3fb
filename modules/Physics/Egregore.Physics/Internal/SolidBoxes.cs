using System.ComponentModel;

namespace Egregore.Physics.Internal;

/// <summary>Merges solid blocks into few boxes, greedily: runs along x, grown along z, and then along y.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SolidBoxes
{
    /// <summary>The limit of boxes around one island. If there are more, the highest ones are dropped.</summary>
    public const int BoxesMax = 2_048;

    /// <summary>Returns boxes that cover each solid block within the bounds once, from the bottom up.</summary>
    public static List<BlockBounds> Collect(Func<int, int, int, bool> isSolid, in BlockBounds bounds)
    {
        var (minX, minY, minZ) = (bounds.MinX, bounds.MinY, bounds.MinZ);
        var (width, height, depth) = (bounds.MaxX - minX + 1, bounds.MaxY - minY + 1, bounds.MaxZ - minZ + 1);
        var uncovered = new bool[width * height * depth];
        for (var i = 0; i < uncovered.Length; i++)
            uncovered[i] = isSolid(minX + (i % width), minY + (i / width / depth), minZ + (i / width % depth));

        List<BlockBounds> boxes = [];
        for (var i = 0; i < uncovered.Length && boxes.Count < BoxesMax; i++)
        {
            if (!uncovered[i])
                continue;
            var (x, y, z) = (i % width, i / width / depth, i / width % depth);
            var (toX, toY, toZ) = (x, y, z);
            while (toX + 1 < width && uncovered[i + toX + 1 - x])
                toX++;
            while (toZ + 1 < depth && IsUncovered(y, toZ + 1, toZ + 1))
                toZ++;
            while (toY + 1 < height && IsUncovered(toY + 1, z, toZ))
                toY++;
            for (var layer = y; layer <= toY; layer++)
            {
                for (var row = z; row <= toZ; row++)
                    Run(layer, row).Clear();
            }

            boxes.Add(new BlockBounds(minX + x, minY + y, minZ + z, minX + toX, minY + toY, minZ + toZ));

            Span<bool> Run(int layer, int row) => uncovered.AsSpan((((layer * depth) + row) * width) + x, toX - x + 1);

            bool IsUncovered(int layer, int row, int lastRow) =>
                row > lastRow || (!Run(layer, row).Contains(false) && IsUncovered(layer, row + 1, lastRow));
        }

        return boxes;
    }
}
