using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>
/// The input of <c>fluid</c>, a cellular automaton for water in voxels. The output has the layout of
/// <see cref="Cells"/>.
/// </summary>
public readonly ref struct FluidInput
{
    public const int StepsMax = 16;

    /// <summary>The level of a full cell.</summary>
    public const byte Full = 240;

    /// <summary>Marks a cell that holds no water.</summary>
    public const byte Solid = 255;

    private const int SideMax = 64;
    private const int CellsMax = SideMax * SideMax * SideMax;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public FluidInput(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        Size = reader.Size(SideMax);
        Steps = reader.U8("number of steps", 0, StepsMax);
        Cells = reader.Array<byte>(Size.X * Size.Y * Size.Z);
        reader.End();
        LayoutReader.Require(AreLevels(Cells), "A cell must be 0 to 240, or 255.");
    }

    /// <summary>1 to 64 cells along each axis; y is up.</summary>
    public (int X, int Y, int Z) Size { get; }

    public int Steps { get; }

    /// <summary>At <c>(y * Size.Z + z) * Size.X + x</c>: 0 to <see cref="Full"/>, or <see cref="Solid"/>.</summary>
    public ReadOnlySpan<byte> Cells { get; }

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax => FuelOf(Cells.Length, Steps);

    /// <summary>Encodes an input.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode((int X, int Y, int Z) size, int steps, ReadOnlySpan<byte> cells) =>
        new LayoutWriter().U8(size.X, size.Y, size.Z, steps).Write(cells).ToArray(bytes => new FluidInput(bytes));

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("fluid", Check, salt) with
        {
            FuelMax = FuelOf(CellsMax, StepsMax),
            InputBytesMax = 4 + CellsMax,
            OutputBytesMax = CellsMax,
            MemoryPagesMax = 16,
        };

    /// <summary>The kernel's steps, in place: water falls, and then evens out in pairs along x and along z.</summary>
    internal static void Simulate(Span<byte> cells, int width, int depth, int steps)
    {
        var layer = width * depth;
        for (var step = 0; step < steps; step++)
        {
            for (var cell = layer; cell < cells.Length; cell++)
                Fall(cells, cell, cell - layer);
            for (var parity = 0; parity < 2; parity++)
            {
                for (var row = 0; row < cells.Length; row += width)
                {
                    for (var x = parity; x + 1 < width; x += 2)
                        EvenOut(cells, layer, row + x, row + x + 1);
                }
            }

            for (var parity = 0; parity < 2; parity++)
            {
                for (var row = 0; row < cells.Length; row += width)
                {
                    var z = row / width % depth;
                    for (var x = 0; x < width && (z & 1) == parity && z + 1 < depth; x++)
                        EvenOut(cells, layer, row + x, row + x + width);
                }
            }
        }
    }

    private static void Fall(Span<byte> cells, int cell, int below)
    {
        if (cells[cell] is 0 or Solid || cells[below] >= Full)
            return;
        var moved = (byte)Math.Min(cells[cell], Full - cells[below]);
        cells[cell] -= moved;
        cells[below] += moved;
    }

    private static void EvenOut(Span<byte> cells, int layer, int a, int b)
    {
        (int x, int y) = (cells[a], cells[b]);
        var high = x > y ? a : b;
        if (x == y || x == Solid || y == Solid || (high >= layer && cells[high - layer] < Full))
            return;
        (cells[a], cells[b]) = ((byte)(x - ((x - y) / 2)), (byte)(y + ((x - y) / 2)));
    }

    private static bool AreLevels(ReadOnlySpan<byte> cells) =>
        !cells.ContainsAnyInRange((byte)(Full + 1), (byte)(Solid - 1));

    private static ulong FuelOf(int cells, int steps) => 5_000 + ((ulong)cells * (40 + ((ulong)steps * 260)));

    /// <summary>Solids stay, water is conserved, and it only sinks, by at most one layer in each step.</summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new FluidInput(input);
        if (output.Length != task.Cells.Length || !AreLevels(output))
            return StandardKernels.MalformedOutput;
        var cells = task.Cells;
        var (height, layer) = (task.Size.Y, task.Size.X * task.Size.Z);
        // The water up to and including each layer.
        var (before, after) = (new int[height], new int[height]);
        for (int y = 0, sumBefore = 0, sumAfter = 0; y < height; y++)
        {
            for (var cell = y * layer; cell < (y + 1) * layer; cell++)
            {
                if ((cells[cell] == Solid) != (output[cell] == Solid))
                    return "a solid has moved";
                var mask = cells[cell] == Solid ? 0 : -1;
                sumBefore += cells[cell] & mask;
                sumAfter += output[cell] & mask;
            }

            (before[y], after[y]) = (sumBefore, sumAfter);
        }

        if (before[^1] != after[^1])
            return "water was created or lost";
        for (var y = 0; y < height; y++)
        {
            if (after[y] < before[y] || after[y] > before[Math.Min(y + task.Steps, height - 1)])
                return "water has risen, or fallen too far";
        }

        var sample = Sample.Of(shared, input, salt);
        return task.ColumnAgrees(sample.Next(task.Size.X), sample.Next(task.Size.Z), output)
            ? null
            : "a column is wrong";
    }

    /// <summary>
    /// Simulates the box that a column depends on, unless that is a large part of the task. A step's influence reaches
    /// four cells along x and z.
    /// </summary>
    private bool ColumnAgrees(int x, int z, ReadOnlySpan<byte> output)
    {
        var reach = 4 * Steps;
        var (x0, z0) = (Math.Max(0, x - reach) & ~1, Math.Max(0, z - reach) & ~1);
        var (width, depth) = (Math.Min(Size.X, x + reach + 1) - x0, Math.Min(Size.Z, z + reach + 1) - z0);
        if (width * depth * Size.Y > Math.Max(Cells.Length / 8, 4096))
            return true;
        var box = new byte[width * depth * Size.Y];
        for (var row = 0; row < depth * Size.Y; row++)
            Cells.Slice(IndexOf(x0, row / depth, z0 + (row % depth)), width).CopyTo(box.AsSpan(row * width));
        Simulate(box, width, depth, Steps);
        for (var y = 0; y < Size.Y; y++)
        {
            if (box[(((y * depth) + z - z0) * width) + x - x0] != output[IndexOf(x, y, z)])
                return false;
        }

        return true;
    }

    private int IndexOf(int x, int y, int z) => (((y * Size.Z) + z) * Size.X) + x;
}
