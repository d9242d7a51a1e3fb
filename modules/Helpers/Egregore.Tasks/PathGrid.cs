using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>
/// A map for <see cref="GridPath"/>, <see cref="GridPaths"/> and <see cref="FlowField"/>. It is immutable, and helpers
/// cache it. In a 3D game, a cell's y is the world's z.
/// </summary>
/// <remarks>Browsers cannot create one, so keep a static grid in a <c>[ServerOnly]</c> class.</remarks>
[ServerOnly]
public sealed class PathGrid
{
    /// <param name="width">The number of columns, 1 to 1,024.</param>
    /// <param name="height">The number of rows, 1 to 1,024. A grid has at most 262,144 cells.</param>
    /// <param name="weights">For each cell, at <c>y * width + x</c>: 0 for a wall, or the cost of entering it.</param>
    /// <param name="heights">The ground's height in each cell. Default: the ground is level.</param>
    /// <param name="climbMax">How far a step may go up, 0 to 255.</param>
    /// <param name="dropMax">How far a step may go down, 0 to 255.</param>
    /// <param name="diagonal">Whether paths may step diagonally. They never cut a corner.</param>
    /// <exception cref="ArgumentException">A number is out of range, or a span has the wrong length.</exception>
    public PathGrid(
        int width,
        int height,
        ReadOnlySpan<byte> weights,
        ReadOnlySpan<byte> heights = default,
        int climbMax = 0,
        int dropMax = 0,
        bool diagonal = true
    )
    {
        Width = width;
        Height = height;
        var rules = new GridPathRules(width, height)
        {
            ClimbMax = climbMax,
            DropMax = dropMax,
            Diagonal = diagonal,
        };
        Block = new SharedBlock(GridPathInput.EncodeGrid(rules, weights, heights));
    }

    /// <summary>The number of columns.</summary>
    public int Width { get; }

    /// <summary>The number of rows.</summary>
    public int Height { get; }

    /// <summary>
    /// The maximum number of paths that one task can find on this grid: 256, and fewer above 16,384 cells.
    /// </summary>
    public int PathsMax => GridPathInput.PathsMax(Width * Height);

    internal SharedBlock Block { get; }

    internal ReadOnlySpan<byte> Weights => Block.Bytes.Span.Slice(GridPathInput.HeaderBytes, Width * Height);

    /// <summary>Makes a grid of a level. Walls and doors block, and all other tiles cost the same.</summary>
    /// <param name="map">The level.</param>
    /// <param name="isBlocked">
    /// Overrides that rule for a tile's column and row, for example for towers and open doors.
    /// </param>
    /// <param name="diagonal">Whether paths may step diagonally.</param>
    /// <exception cref="ArgumentException">The map is too large.</exception>
    public static PathGrid From(TileMap map, Func<int, int, bool>? isBlocked = null, bool diagonal = true)
    {
        var weights = new byte[map.Width * map.Height];
        for (var cell = 0; cell < weights.Length; cell++)
        {
            var (y, x) = Math.DivRem(cell, map.Width);
            weights[cell] = (byte)((isBlocked?.Invoke(x, y) ?? (map[x, y] is '#' or '+')) ? 0 : 1);
        }

        return new PathGrid(map.Width, map.Height, weights, diagonal: diagonal);
    }

    internal static (int X, int Y) CellOf(Position position) => (position.RawX >> 8, position.RawY >> 8);

    internal int IndexOf((int X, int Y) cell) => IndexOf(cell, Width, Height);

    internal static int IndexOf((int X, int Y) cell, int width, int height) =>
        (uint)cell.X < width && (uint)cell.Y < height
            ? (cell.Y * width) + cell.X
            : throw new ArgumentException($"The cell {cell} is outside the grid of {width} by {height}.");
}
