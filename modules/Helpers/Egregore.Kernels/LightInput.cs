using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>
/// The input of <c>voxel-light</c>. The output has a byte for each cell: sky light in the high four bits, and lamp
/// light in the low four.
/// </summary>
public readonly ref struct LightInput
{
    /// <summary>
    /// The brightest level. The low four bits of a kind's flags (its "look") are the level that the block emits.
    /// </summary>
    public const int LightMax = 15;

    /// <summary>A flag of a kind: the block stops light.</summary>
    public const byte Opaque = 16;

    /// <summary>A flag of a kind: sky light loses a level as it falls through the block.</summary>
    public const byte Dims = 32;

    private const int CellsMax = 262_144;

    private readonly ReadOnlySpan<byte> _kindFlags;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public LightInput(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        Size = reader.Size(128, CellsMax);
        Fade = reader.U8("fade", 1, LightMax);
        _kindFlags = reader.Array<byte>(256);
        Cells = reader.Array<byte>(Size.X * Size.Y * Size.Z);
        reader.End();
        LayoutReader.Require(!_kindFlags.ContainsAnyInRange((byte)64, byte.MaxValue), "A look must be below 64.");
    }

    /// <summary>1 to 128 cells along each axis, and at most 262,144 in all. The sky is above the highest y.</summary>
    public (int X, int Y, int Z) Size { get; }

    /// <summary>The levels that light loses with each cell, 1 to 15.</summary>
    public int Fade { get; }

    /// <summary>The kind of each cell, at <c>(y * Size.Z + z) * Size.X + x</c>.</summary>
    public ReadOnlySpan<byte> Cells { get; }

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax => FuelOf(Cells.Length);

    /// <summary>Encodes an input, with the flags of at most 256 kinds.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode(
        (int X, int Y, int Z) size,
        int fade,
        ReadOnlySpan<byte> looks,
        ReadOnlySpan<byte> cells
    ) =>
        new LayoutWriter()
            .U8(size.X, size.Y, size.Z, fade)
            .KindTable(looks)
            .Write(cells)
            .ToArray(bytes => new LightInput(bytes));

    /// <summary>The lighting flags of a cell's kind.</summary>
    public int Look(int cell) => _kindFlags[Cells[cell]];

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("voxel-light", Check, salt) with
        {
            FuelMax = FuelOf(CellsMax),
            InputBytesMax = 4 + 256 + CellsMax,
            OutputBytesMax = CellsMax,
            MemoryPagesMax = 128,
        };

    private static ulong FuelOf(int cells) => 10_000 + ((ulong)cells * 900);

    /// <summary>
    /// Every cell is at least as bright as its own sources. In sampled columns, it is exactly as bright as those or as
    /// its brightest neighbour minus the fade. Only the correct light satisfies that everywhere.
    /// </summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new LightInput(input);
        if (output.Length != task.Cells.Length)
            return StandardKernels.MalformedOutput;
        var layer = task.Size.X * task.Size.Z;
        if (!task.CoversSources(output, layer))
            return "a cell is darker than its own sources";
        var sample = Sample.Of(shared, input, salt);
        for (var i = 0; i < 4 + (layer / 128); i++)
        {
            if (!task.ColumnAgrees(output, sample.Next(layer), layer))
                return "a cell's light does not follow from its neighbours";
        }

        return null;
    }

    /// <summary>The sky light that is left after it has fallen into a block.</summary>
    private static int Fall(int sky, int flags) =>
        (flags & Opaque) != 0 ? 0 : sky - ((flags & Dims) != 0 && sky > 0 ? 1 : 0);

    private bool CoversSources(ReadOnlySpan<byte> output, int layer)
    {
        Span<byte> sky = new byte[layer];
        sky.Fill(LightMax);
        for (var first = Cells.Length - layer; first >= 0; first -= layer)
        {
            var kinds = Cells.Slice(first, layer);
            var levels = output.Slice(first, layer);
            // Many layers are only air under the open sky, which a vectorized search can check.
            if (_kindFlags[0] == 0 && !sky.ContainsAnyExcept((byte)LightMax) && !kinds.ContainsAnyExcept((byte)0))
            {
                if (levels.ContainsAnyInRange((byte)0, (byte)0xEF))
                    return false;
                continue;
            }

            for (var i = 0; i < layer; i++)
            {
                var flags = _kindFlags[kinds[i]];
                sky[i] = (byte)Fall(sky[i], flags);
                if (levels[i] >> 4 < sky[i] || (levels[i] & 15) < (flags & 15))
                    return false;
            }
        }

        return true;
    }

    private bool ColumnAgrees(ReadOnlySpan<byte> output, int column, int layer)
    {
        var (z, x) = Math.DivRem(column, Size.X);
        // At the edge of the box, the offset 0 stands for the missing neighbour. A cell never brightens itself.
        ReadOnlySpan<int> offsets =
        [
            x > 0 ? -1 : 0,
            x + 1 < Size.X ? 1 : 0,
            z > 0 ? -Size.X : 0,
            z + 1 < Size.Z ? Size.X : 0,
            -layer,
            layer,
        ];
        for (int cell = Cells.Length - layer + column, falling = LightMax; cell >= 0; cell -= layer)
        {
            var flags = Look(cell);
            falling = Fall(falling, flags);
            var (sky, lamp) = (falling, flags & LightMax);
            foreach (var offset in (flags & Opaque) == 0 ? offsets : [])
            {
                var light = (uint)(cell + offset) < output.Length ? output[cell + offset] : 0;
                (sky, lamp) = (Math.Max(sky, (light >> 4) - Fade), Math.Max(lamp, (light & 15) - Fade));
            }

            if (output[cell] != ((sky << 4) | lamp))
                return false;
        }

        return true;
    }
}
