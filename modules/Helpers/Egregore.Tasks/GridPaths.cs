using System.Collections;
using System.Collections.Immutable;
using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>The cheapest path between two cells of a <see cref="PathGrid"/>, by A*.</summary>
/// <remarks>The server checks every step of a helper's path, and its proof that there is none.</remarks>
public sealed class GridPath : ITaskResult<GridPath>
{
    internal GridPath(GridPathOutput answer, int width)
    {
        Cells = [.. answer.Cells.ToArray().Select(cell => (cell % width, cell / width))];
        Cost = answer.Cost;
    }

    static Kernel ITaskResult<GridPath>.Kernel => GridPaths.Kernel;

    /// <summary>False if no path exists, or if one of its ends is a wall.</summary>
    public bool IsFound => !Cells.IsEmpty;

    /// <summary>
    /// The weights of the cells that it enters, times 10 for a straight step and 14 for a diagonal one.
    /// </summary>
    public long Cost { get; }

    /// <summary>Its cells, with the start and the goal. Empty if there is no path.</summary>
    public ImmutableArray<(int X, int Y)> Cells { get; }

    /// <summary>The centres of its cells on a <see cref="TileMap"/>, in a type that rows can store.</summary>
    public ImmutableArray<Position> ToPositions() => [.. Cells.Select(cell => Position.At(cell.X + 0.5, cell.Y + 0.5))];

    /// <summary>Returns the task that finds a path. For many paths, <see cref="GridPaths"/> is cheaper.</summary>
    /// <exception cref="ArgumentException">A cell is outside the grid.</exception>
    public static ComputeTask<GridPath> Find(PathGrid grid, (int X, int Y) from, (int X, int Y) to)
    {
        var task = GridPaths.Find(grid, [(from, to)]);
        return new(task.Input) { Shared = task.Shared, FuelExpected = task.FuelExpected };
    }

    /// <summary>The same between the tiles of two positions in a 2D game.</summary>
    /// <exception cref="ArgumentException">A position is outside the grid.</exception>
    public static ComputeTask<GridPath> Find(PathGrid grid, Position from, Position to) =>
        Find(grid, PathGrid.CellOf(from), PathGrid.CellOf(to));

    static GridPath ITaskResult<GridPath>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    ) => new GridPaths(block, input, output.Span)[0];
}

/// <summary>Many paths on one <see cref="PathGrid"/>, in the order in which they were asked for.</summary>
public sealed class GridPaths : ITaskResult<GridPaths>, IReadOnlyList<GridPath>
{
    /// <summary>The fuel for each cell that a search visits, for estimates.</summary>
    public const long CellFuel = 600;

    private readonly GridPath[] _paths;

    internal GridPaths(ReadOnlySpan<byte> grid, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output)
    {
        var task = new GridPathInput(grid, input);
        _paths = new GridPath[task.Paths];
        for (var i = 0; i < _paths.Length; i++)
        {
            if (!GridPathOutput.TryRead(output, task.Weights.Length, out var answer))
                throw new InvalidOperationException("The output does not belong to this task.");
            _paths[i] = new GridPath(answer, task.Rules.Width);
            output = output[answer.Length..];
        }
    }

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("grid-path");

    /// <inheritdoc/>
    public int Count => _paths.Length;

    /// <inheritdoc/>
    public GridPath this[int index] => _paths[index];

    /// <summary>Returns the task that finds the paths. It fails if they have more than 260,000 cells in all.</summary>
    /// <param name="grid">The map.</param>
    /// <param name="ends">The start and the goal of 1 to <see cref="PathGrid.PathsMax"/> paths.</param>
    /// <exception cref="ArgumentException">A cell is outside the grid, or the number of paths is wrong.</exception>
    public static ComputeTask<GridPaths> Find(
        PathGrid grid,
        ReadOnlySpan<((int X, int Y) From, (int X, int Y) To)> ends
    )
    {
        if (ends.Length < 1 || ends.Length > grid.PathsMax)
            throw new ArgumentException($"The task has {ends.Length} paths; this grid allows 1 to {grid.PathsMax}.");
        var (cells, indices, fuel) = (grid.Width * grid.Height, new (int, int)[ends.Length], 0L);
        for (var i = 0; i < ends.Length; i++)
        {
            var (from, to) = ends[i];
            indices[i] = (grid.IndexOf(from), grid.IndexOf(to));
            // A search among obstacles visits about half of the square of its distance.
            var distance = Math.Max(Math.Abs(to.X - from.X), Math.Abs(to.Y - from.Y));
            fuel += (cells / 2) + (CellFuel * Math.Min(cells, distance * (distance + 16) / 2));
        }

        return new(GridPathInput.EncodeEnds(indices)) { Shared = grid.Block, FuelExpected = 1_000 + fuel };
    }

    /// <inheritdoc/>
    public IEnumerator<GridPath> GetEnumerator() => ((IEnumerable<GridPath>)_paths).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    static GridPaths ITaskResult<GridPaths>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    ) => new(block, input, output.Span);
}
