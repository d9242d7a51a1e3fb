namespace Egregore.Kernels.Paths;

/// <summary>
/// A task of <c>grid-path</c>. The shared block: u16 width, u16 depth, u8 flags (1 diagonal, 2 clustered), u8 climb, u8
/// drop, u8 cluster shift (0 unless clustered), a u8 weight for each cell (0 is a wall) and a u8 height for each. The
/// input: u32 paths, and u32 from and u32 goal for each.
/// </summary>
public readonly ref struct GridPathInput
{
    /// <summary>Bytes before the cells.</summary>
    public const int HeaderBytes = 8;

    /// <summary>Cells along a side at most.</summary>
    public const int SideMax = 1024;

    /// <summary>Cells at most.</summary>
    public const int CellsMax = 262_144;

    /// <summary>Paths of a task at most.</summary>
    public const int PathsMax = 256;

    /// <summary>Paths times cells at most.</summary>
    public const int WorkMax = 4_194_304;

    /// <summary>Cost of a straight step on weight 1; a slanted one costs <see cref="Across"/>.</summary>
    public const int Straight = 10;

    /// <summary>Cost of a slanted step on weight 1.</summary>
    public const int Across = 14;

    private readonly ReadOnlySpan<byte> _input;

    private GridPathInput(GridPathRules rules, ReadOnlySpan<byte> cells, ReadOnlySpan<byte> input)
    {
        Rules = rules;
        Weights = cells[..(cells.Length / 2)];
        Heights = cells[(cells.Length / 2)..];
        _input = input;
    }

    /// <summary>The grid's size, and how to walk on it.</summary>
    public GridPathRules Rules { get; }

    /// <summary>The number of paths that are asked for.</summary>
    public int Paths => (int)_input.U32(0);

    /// <summary>0 is a wall; else what a step on the cell costs, times 10 or 14.</summary>
    public ReadOnlySpan<byte> Weights { get; }

    /// <summary>Heights, compared only with each other.</summary>
    public ReadOnlySpan<byte> Heights { get; }

    /// <summary>Cells.</summary>
    public int Cells => Weights.Length;

    /// <summary>Fuel that the task needs at most.</summary>
    public ulong FuelMax => Math.Min(StandardKernels.FuelMost, 100_000 + ((ulong)Paths * (ulong)Cells * 6_000));

    /// <summary>The cells of a path's start and goal.</summary>
    public (int From, int Goal) Ends(int path) => ((int)_input.U32(4 + (8 * path)), (int)_input.U32(8 + (8 * path)));

    /// <summary>Writes the shared block.</summary>
    /// <param name="rules">The grid's size, and how to walk on it.</param>
    /// <param name="weights">One for each cell.</param>
    /// <param name="heights">One for each cell; empty for level ground.</param>
    /// <exception cref="ArgumentException">The rules are out of bounds, or the spans do not fit them.</exception>
    public static byte[] WriteGrid(in GridPathRules rules, ReadOnlySpan<byte> weights, ReadOnlySpan<byte> heights)
    {
        if (weights.Length != (long)rules.Width * rules.Depth || (!heights.IsEmpty && heights.Length != weights.Length))
            throw new ArgumentException("One weight and one height for each cell", nameof(weights));
        Bytes.Accepted(rules is { Width: >= 1 and <= SideMax, Depth: >= 1 and <= SideMax }, nameof(rules));
        var grid = new byte[HeaderBytes + (2 * weights.Length)];
        grid.AsSpan().U16(0, rules.Width);
        grid.AsSpan().U16(2, rules.Depth);
        grid[4] = (byte)((rules.Diagonal ? 1 : 0) | (rules.ClusterShift != 0 ? 2 : 0));
        (grid[5], grid[6], grid[7]) = (rules.ClimbMax, rules.DropMax, rules.ClusterShift);
        weights.CopyTo(grid.AsSpan(HeaderBytes));
        heights.CopyTo(grid.AsSpan(HeaderBytes + weights.Length));
        Bytes.Accepted(TryRead(grid, WriteEnds([(0, 0)]), out _), nameof(rules));
        return grid;
    }

    /// <summary>Writes the input.</summary>
    /// <param name="ends">The cells of each path's start and goal.</param>
    public static byte[] WriteEnds(ReadOnlySpan<(int From, int Goal)> ends)
    {
        var input = new byte[4 + (8 * ends.Length)];
        input.AsSpan().U32(0, (uint)ends.Length);
        for (var i = 0; i < ends.Length; i++)
        {
            input.AsSpan().U32(4 + (8 * i), (uint)ends[i].From);
            input.AsSpan().U32(8 + (8 * i), (uint)ends[i].Goal);
        }
        return input;
    }

    /// <summary>Reads a task.</summary>
    /// <returns>False where the kernel refuses it.</returns>
    public static bool TryRead(ReadOnlySpan<byte> grid, ReadOnlySpan<byte> input, out GridPathInput task)
    {
        task = default;
        if (grid.Length < HeaderBytes || input.Length < 4)
            return false;
        (var width, var depth, int flags, int shift) = (grid.U16(0), grid.U16(2), grid[4], grid[7]);
        (var cells, long paths) = (width * depth, input.U32(0));
        if (
            width is < 1 or > SideMax
            || depth is < 1 or > SideMax
            || cells > CellsMax
            || grid.Length != HeaderBytes + (2 * cells)
            || flags > 3
            || ((flags & 2) != 0 ? shift is < 3 or > 6 : shift != 0)
            || paths is < 1 or > PathsMax
            || paths * cells > WorkMax
            || input.Length != 4 + (8 * paths)
        )
        {
            return false;
        }

        for (var at = 4; at < input.Length; at += 4)
        {
            if (input.U32(at) >= cells)
                return false;
        }
        var rules = new GridPathRules(width, depth)
        {
            ClimbMax = grid[5],
            DropMax = grid[6],
            Diagonal = (flags & 1) != 0,
            ClusterShift = (byte)shift,
        };
        task = new GridPathInput(rules, grid[HeaderBytes..], input);
        return true;
    }

    /// <summary>
    /// Whether one may step from a cell to another one beside it, walls and heights considered; not whether it is
    /// beside it.
    /// </summary>
    public bool Steps(int from, int to)
    {
        var rise = Heights[to] - Heights[from];
        return Weights[to] != 0 && rise <= Rules.ClimbMax && -rise <= Rules.DropMax;
    }

    /// <summary>The cost of a step, or 0 where it is not allowed.</summary>
    public int StepCost(int from, int to)
    {
        var width = Rules.Width;
        (var dx, var dz) = ((to % width) - (from % width), (to / width) - (from / width));
        return Math.Abs(dx) > 1 || Math.Abs(dz) > 1 || from == to ? 0 : StepCost(from, dx, dz);
    }

    /// <summary>The same for a step of -1, 0 or 1 along each axis that stays within the grid.</summary>
    internal int StepCost(int from, int dx, int dz)
    {
        var width = Rules.Width;
        var to = from + dx + (dz * width);
        if (!Steps(from, to))
            return 0;
        if (dx == 0 || dz == 0)
            return Weights[to] * Straight;
        return Rules.Diagonal && Steps(from, from + dx) && Steps(from, from + (dz * width)) ? Weights[to] * Across : 0;
    }
}
