using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>The size of a grid for <c>grid-path</c>, and the steps that are allowed on it.</summary>
/// <param name="Width">1 to 1,024 cells along x.</param>
/// <param name="Depth">1 to 1,024 cells along z; at most 262,144 cells in all.</param>
public readonly record struct GridPathRules(int Width, int Depth)
{
    /// <summary>How far a step may go up, 0 to 255.</summary>
    public int ClimbMax { get; init; }

    /// <summary>How far a step may go down, 0 to 255.</summary>
    public int DropMax { get; init; }

    /// <summary>Whether diagonal steps are allowed. They never cut a corner.</summary>
    public bool Diagonal { get; init; }

    /// <summary>
    /// 0 finds the cheapest path. 3 to 6 searches a corridor of clusters of 2^n cells a side, which takes less fuel on
    /// large grids, but may miss the cheapest path.
    /// </summary>
    public int ClusterShift { get; init; }
}

/// <summary>
/// A task of <c>grid-path</c>, an A* search. The grid is its shared block, with cells at <c>z * width + x</c>.
/// </summary>
public readonly ref struct GridPathInput
{
    /// <summary>The size of the grid's header, which the weights follow.</summary>
    public const int HeaderBytes = 8;

    private const int SideMax = 1024;
    private const int CellsMax = 262_144;
    private const int Straight = 10;
    private const int Diagonal = 14;

    private readonly ReadOnlySpan<int> _ends;

    /// <summary>Parses a task.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public GridPathInput(ReadOnlySpan<byte> grid, ReadOnlySpan<byte> input)
    {
        var reader = new LayoutReader(grid);
        var (width, depth) = (reader.U16("width", 1, SideMax), reader.U16("depth", 1, SideMax));
        var flags = reader.U8("flags", 0, 3);
        Rules = new(width, depth)
        {
            Diagonal = (flags & 1) != 0,
            ClimbMax = reader.Read<byte>(),
            DropMax = reader.Read<byte>(),
            ClusterShift = flags >= 2 ? reader.U8("cluster shift", 3, 6) : reader.U8("cluster shift", 0, 0),
        };
        var cells = LayoutReader.InRange("number of cells", width * depth, 1, CellsMax);
        Weights = reader.Array<byte>(cells);
        Heights = reader.Array<byte>(cells);
        reader.End();
        reader = new LayoutReader(input);
        _ends = reader.Array<int>(2 * reader.I32("number of paths", 1, PathsMax(cells)));
        reader.End();
        foreach (var cell in _ends)
            LayoutReader.InRange("end of a path", cell, 0, cells - 1);
    }

    public GridPathRules Rules { get; }

    /// <summary>
    /// For each cell: 0 for a wall, or the cost of entering it, multiplied by 10 (straight) or 14 (diagonal).
    /// </summary>
    public ReadOnlySpan<byte> Weights { get; }

    public ReadOnlySpan<byte> Heights { get; }

    /// <summary>The number of paths to find.</summary>
    public int Paths => _ends.Length / 2;

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax => Math.Min(StandardKernels.FuelMax, 100_000 + ((ulong)(Paths * Weights.Length) * 6_000));

    /// <summary>The maximum number of paths per task on a grid with this many cells.</summary>
    public static int PathsMax(int cells) => Math.Min(256, 4_194_304 / cells);

    /// <summary>Encodes the shared block. Without heights, the ground is level.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] EncodeGrid(GridPathRules rules, ReadOnlySpan<byte> weights, ReadOnlySpan<byte> heights)
    {
        LayoutReader.Require(heights.IsEmpty || heights.Length == weights.Length, "Each cell needs a height.");
        var flags = (rules.Diagonal ? 1 : 0) | (rules.ClusterShift != 0 ? 2 : 0);
        return new LayoutWriter()
            .U16(rules.Width, rules.Depth)
            .U8(flags, rules.ClimbMax, rules.DropMax, rules.ClusterShift)
            .Write(weights)
            .Write(heights.IsEmpty ? new byte[weights.Length] : heights)
            .ToArray(grid => new GridPathInput(grid, EncodeEnds([(0, 0)])));
    }

    /// <summary>Encodes the input: the cells at which each path starts and ends.</summary>
    public static byte[] EncodeEnds(ReadOnlySpan<(int From, int Goal)> ends)
    {
        var writer = new LayoutWriter().Write(ends.Length);
        foreach (var (from, goal) in ends)
            writer.Write(from, goal);
        return writer.ToArray();
    }

    public (int From, int Goal) Ends(int path) => (_ends[2 * path], _ends[(2 * path) + 1]);

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("grid-path", Check, salt, hasShared: true) with
        {
            Version = 2,
            FuelMax = StandardKernels.FuelMax,
            InputBytesMax = HeaderBytes + (2 * CellsMax) + 4 + (8 * PathsMax(1)),
            OutputBytesMax = GridPathOutput.HeaderBytes + (4 * CellsMax),
            MemoryPagesMax = 512,
        };

    /// <summary>
    /// A path has the right ends, legal steps and the claimed cost, and no sampled part of it has a straight shortcut.
    /// "No path" comes with a proof: a set of cells that has the start but not the goal, and that no step leaves.
    /// </summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new GridPathInput(shared, input);
        var sample = Sample.Of([], input, salt);
        for (var i = 0; i < task.Paths; i++)
        {
            if (!GridPathOutput.TryRead(output, task.Weights.Length, out var path))
                return StandardKernels.MalformedOutput;
            output = output[path.Length..];
            var (from, goal) = task.Ends(i);
            var problem = path.Status switch
            {
                _ when (task.Weights[from] == 0 || task.Weights[goal] == 0) != (path.Status == GridPathStatus.Walled) =>
                    "the status contradicts the walls at the ends",
                GridPathStatus.Found when path.Cells[0] != from || path.Cells[^1] != goal => "the path has wrong ends",
                GridPathStatus.Found => task.CheckPath(path, ref sample),
                GridPathStatus.Unreachable when !path.Reaches(from) || path.Reaches(goal) =>
                    "the reachable set lacks the start, or has the goal",
                GridPathStatus.Unreachable => task.CheckReachableSet(path),
                _ => null,
            };
            if (problem is not null)
                return problem;
        }

        return output.IsEmpty ? null : StandardKernels.MalformedOutput;
    }

    private string? CheckPath(GridPathOutput path, ref Sample sample)
    {
        var cells = path.Cells;
        // The cost up to each cell. The longest path at the highest weight stays below 2^30.
        var costs = new int[cells.Length];
        for (var i = 1; i < cells.Length; i++)
        {
            var (dx, dz) = Offset(cells[i - 1], cells[i]);
            var step = Math.Max(Math.Abs(dx), Math.Abs(dz)) == 1 ? StepCost(cells[i - 1], dx, dz) : 0;
            if (step == 0)
                return "a step is not allowed";
            costs[i] = costs[i - 1] + step;
        }

        if (costs[^1] != path.Cost)
            return "the path's cost is wrong";
        for (var i = 0; i < 8 && Rules.ClusterShift == 0 && cells.Length > 2; i++)
        {
            var first = i == 0 ? 0 : sample.Next(cells.Length - 1);
            var last = Math.Min(cells.Length - 1, first + 2 + sample.Next(64));
            if (HasShortcut(cells[first], cells[last], costs[last] - costs[first]))
                return "a straight line is cheaper";
        }

        return null;
    }

    // Walks diagonally while both coordinates differ, and then straight.
    private bool HasShortcut(int at, int to, int cost)
    {
        var (x, z) = Offset(at, to);
        var (shorter, longer) = (Math.Min(Math.Abs(x), Math.Abs(z)), Math.Max(Math.Abs(x), Math.Abs(z)));
        if (cost <= (Diagonal * shorter) + (Straight * (longer - shorter)))
            return false;
        while (x != 0 || z != 0)
        {
            var (dx, dz) = (Math.Sign(x), Rules.Diagonal || x == 0 ? Math.Sign(z) : 0);
            var step = StepCost(at, dx, dz);
            cost -= step;
            if (step == 0 || cost <= 0)
                return false;
            (at, x, z) = (at + dx + (dz * Rules.Width), x - dx, z - dz);
        }

        return true;
    }

    // A step that leaves the set has one end inside and one outside, so only the smaller side is searched.
    private string? CheckReachableSet(GridPathOutput set)
    {
        var (width, count) = (Rules.Width, set.CountReached(Weights.Length));
        var isSmall = 2 * count < Weights.Length;
        for (var cell = 0; cell < Weights.Length; cell++)
        {
            if (set.Reaches(cell) != isSmall)
                continue;
            var (z, x) = Math.DivRem(cell, width);
            for (var dz = z > 0 ? -1 : 0; dz <= (z + 1 < Rules.Depth ? 1 : 0); dz++)
            {
                for (var dx = x > 0 ? -1 : 0; dx <= (x + 1 < width ? 1 : 0); dx++)
                {
                    var other = cell + dx + (dz * width);
                    if (
                        set.Reaches(other) != isSmall
                        && (isSmall ? StepCost(cell, dx, dz) : StepCost(other, -dx, -dz)) != 0
                    )
                    {
                        return "a step leaves the reachable set";
                    }
                }
            }
        }

        return count == set.Count ? null : "the reachable set's count is wrong";
    }

    private (int X, int Z) Offset(int from, int to) =>
        ((to % Rules.Width) - (from % Rules.Width), (to / Rules.Width) - (from / Rules.Width));

    /// <summary>The cost of a step to a neighbour within the grid; 0 if it is not allowed.</summary>
    private int StepCost(int from, int dx, int dz)
    {
        var to = from + dx + (dz * Rules.Width);
        if (!CanStep(from, to))
            return 0;
        if (dx == 0 || dz == 0)
            return Weights[to] * Straight;
        return Rules.Diagonal && CanStep(from, from + dx) && CanStep(from, to - dx) ? Weights[to] * Diagonal : 0;
    }

    private bool CanStep(int from, int to) =>
        Weights[to] != 0
        && Heights[to] - Heights[from] <= Rules.ClimbMax
        && Heights[from] - Heights[to] <= Rules.DropMax;
}

public enum GridPathStatus
{
    Found = 0,

    /// <summary>There is no path. The set of reachable cells proves it.</summary>
    Unreachable = 1,

    /// <summary>The start or the goal is a wall.</summary>
    Walled = 2,
}

/// <summary>One path in the output of <c>grid-path</c>. The next follows after <see cref="Length"/> bytes.</summary>
public readonly ref struct GridPathOutput
{
    internal const int HeaderBytes = 12;

    private readonly ReadOnlySpan<byte> _bytes;

    private GridPathOutput(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    public int Length => _bytes.Length;

    public GridPathStatus Status => MemoryMarshal.Read<GridPathStatus>(_bytes);

    /// <summary>The weights of the entered cells, times 10 for a straight step and 14 for a diagonal one.</summary>
    public uint Cost => MemoryMarshal.Read<uint>(_bytes[4..]);

    /// <summary>The number of cells in the path, or in the reachable set.</summary>
    public int Count => MemoryMarshal.Read<int>(_bytes[8..]);

    /// <summary>The cells from the start to the goal; empty unless a path was found.</summary>
    public ReadOnlySpan<int> Cells =>
        Status == GridPathStatus.Found ? MemoryMarshal.Cast<byte, int>(_bytes[HeaderBytes..]) : [];

    /// <summary>Reads the first path of untrusted bytes, on a grid with this many cells.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, int cells, out GridPathOutput output)
    {
        output = new(bytes);
        if (bytes.Length < HeaderBytes)
            return false;
        var body = output switch
        {
            { Status: GridPathStatus.Found, Count: > 0 } when output.Count <= cells => 4 * output.Count,
            { Status: GridPathStatus.Unreachable, Cost: 0 } => (cells + 7) >> 3,
            { Status: GridPathStatus.Walled, Cost: 0, Count: 0 } => 0,
            _ => -1,
        };
        if (body < 0 || bytes.Length < HeaderBytes + body)
            return false;
        output = new(bytes[..(HeaderBytes + body)]);
        return !output.Cells.ContainsAnyExceptInRange(0, cells - 1);
    }

    internal bool Reaches(int cell) => ((_bytes[HeaderBytes + (cell >> 3)] >> (cell & 7)) & 1) != 0;

    internal int CountReached(int cells)
    {
        var count = 0;
        for (var at = 0; at < cells; at += 8)
            count += BitOperations.PopCount(_bytes[HeaderBytes + (at >> 3)] & ((1u << Math.Min(8, cells - at)) - 1));
        return count;
    }
}
