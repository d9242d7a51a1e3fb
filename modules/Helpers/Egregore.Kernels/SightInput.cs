using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>A viewer or a target, in 1/256 of a cell from the corner of the box.</summary>
/// <param name="X">Its x.</param>
/// <param name="Y">Its y.</param>
/// <param name="Z">Its z.</param>
/// <param name="Range">How far a viewer sees. It is ignored for a target.</param>
public readonly record struct SightPoint(ushort X, ushort Y, ushort Z, ushort Range);

/// <summary>The input of <c>sight</c>, which tests lines of sight through voxels.</summary>
public readonly ref struct SightInput
{
    private const int SideMax = 128;
    private const int ViewersMax = 1024;
    private const int TargetsMax = 16_384;
    private const int PairsMax = 65_536;

    private readonly ReadOnlySpan<byte> _walls;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public SightInput(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        Size = reader.Size(SideMax);
        IsPaired = reader.U8("flag", 0, 1) == 1;
        var viewers = reader.U16("number of viewers", 0, IsPaired ? TargetsMax : ViewersMax);
        var targets = reader.U16("number of targets", IsPaired ? viewers : 0, IsPaired ? viewers : TargetsMax);
        reader.Reserved(4);
        var points = reader.Array<SightPoint>(viewers + targets);
        Viewers = points[..viewers];
        Targets = points[viewers..];
        _walls = reader.Array<byte>(((Size.X * Size.Y * Size.Z) + 7) >> 3);
        reader.End();
        LayoutReader.InRange("number of pairs", Pairs, 0, PairsMax);
        foreach (var (x, y, z, _) in points)
            LayoutReader.Require(x >> 8 < Size.X && y >> 8 < Size.Y && z >> 8 < Size.Z, "A point is outside the box.");
    }

    /// <summary>1 to 128 cells along each axis.</summary>
    public (int X, int Y, int Z) Size { get; }

    /// <summary>Whether each viewer looks only at the target with its own index, and not at all targets.</summary>
    public bool IsPaired { get; }

    /// <summary>The viewers: at most 1,024, or as many as there are targets if they are paired.</summary>
    public ReadOnlySpan<SightPoint> Viewers { get; }

    /// <summary>The targets, at most 16,384.</summary>
    public ReadOnlySpan<SightPoint> Targets { get; }

    /// <summary>The number of lines, at most 65,536.</summary>
    public int Pairs => IsPaired ? Viewers.Length : Viewers.Length * Targets.Length;

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax => FuelOf(Pairs, Size.X + Size.Y + Size.Z, Viewers.Length + Targets.Length);

    private int RowBytes => (Targets.Length + 7) >> 3;

    /// <summary>Encodes an input. The walls are a bit for each cell, x within z within y, lowest bit first.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode(
        (int X, int Y, int Z) size,
        bool isPaired,
        ReadOnlySpan<SightPoint> viewers,
        ReadOnlySpan<SightPoint> targets,
        ReadOnlySpan<byte> walls
    ) =>
        new LayoutWriter()
            .U8(size.X, size.Y, size.Z, isPaired ? 1 : 0)
            .U16(viewers.Length, targets.Length, 0, 0)
            .Write(viewers)
            .Write(targets)
            .Write(walls)
            .ToArray(bytes => new SightInput(bytes));

    /// <summary>Reads from the task's output whether a viewer sees a target.</summary>
    public bool Sees(ReadOnlySpan<byte> output, int viewer, int target) =>
        Bit(IsPaired ? output : output[(viewer * RowBytes)..], target);

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("sight", Check, salt) with
        {
            Class = VerificationClass.Critical,
            FuelMax = FuelOf(PairsMax, 3 * SideMax, 2 * TargetsMax),
            InputBytesMax = 12 + (8 * 2 * TargetsMax) + (SideMax * SideMax * SideMax / 8),
            OutputBytesMax = (PairsMax / 8) + ViewersMax,
            MemoryPagesMax = 16,
        };

    internal bool IsWall(int x, int y, int z) => Bit(_walls, (((y * Size.Z) + z) * Size.X) + x);

    private static bool Bit(ReadOnlySpan<byte> bits, int index) => ((bits[index >> 3] >> (index & 7)) & 1) != 0;

    private static ulong FuelOf(int pairs, int sides, int points) =>
        5_000 + ((ulong)points * 60) + ((ulong)pairs * (300 + ((ulong)sides * 140)));

    /// <summary>The unused bits of each row are zero. Sampled lines are recomputed.</summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new SightInput(input);
        var (row, targets) = (task.RowBytes, task.Targets.Length);
        if (output.Length != (task.IsPaired ? 1 : task.Viewers.Length) * row)
            return StandardKernels.MalformedOutput;
        for (var end = row; (targets & 7) != 0 && end <= output.Length; end += row)
        {
            if (output[end - 1] >> (targets & 7) != 0)
                return StandardKernels.MalformedOutput;
        }

        var sample = Sample.Of(shared, input, salt);
        for (var i = 0; i < 8 + (task.Pairs / 32) && task.Pairs > 0; i++)
        {
            var pair = sample.Next(task.Pairs);
            var (viewer, target) = task.IsPaired ? (pair, pair) : (pair / targets, pair % targets);
            if (task.IsClear(task.Viewers[viewer], task.Targets[target]) != task.Sees(output, viewer, target))
                return "a line of sight is wrong";
        }

        return null;
    }

    /// <summary>
    /// Voxel traversal after Amanatides and Woo, in integers. The next border that the line crosses is the one whose
    /// distance is the smallest fraction of the line's length along that axis.
    /// </summary>
    private bool IsClear(SightPoint from, SightPoint to)
    {
        var (dx, dy, dz) = (Math.Abs(to.X - from.X), Math.Abs(to.Y - from.Y), Math.Abs(to.Z - from.Z));
        if (((long)dx * dx) + ((long)dy * dy) + ((long)dz * dz) > (long)from.Range * from.Range)
            return false;
        var (x, y, z) = (from.X >> 8, from.Y >> 8, from.Z >> 8);
        var (nx, ny, nz) = (ToBorder(from.X, to.X), ToBorder(from.Y, to.Y), ToBorder(from.Z, to.Z));
        while (nx < dx || ny < dy || nz < dz)
        {
            var crossesX = nx < dx && (ny >= dy || nx * dy <= ny * dx) && (nz >= dz || nx * dz <= nz * dx);
            var crossesY = ny < dy && (nx >= dx || ny * dx <= nx * dy) && (nz >= dz || ny * dz <= nz * dy);
            var crossesZ = nz < dz && (nx >= dx || nz * dx <= nx * dz) && (ny >= dy || nz * dy <= ny * dz);
            if (crossesX)
                (x, nx) = (x + Math.Sign(to.X - from.X), nx + 256);
            if (crossesY)
                (y, ny) = (y + Math.Sign(to.Y - from.Y), ny + 256);
            if (crossesZ)
                (z, nz) = (z + Math.Sign(to.Z - from.Z), nz + 256);
            if (x == to.X >> 8 && y == to.Y >> 8 && z == to.Z >> 8)
                return true;
            if (IsWall(x, y, z))
                return false;
        }

        return true;

        static int ToBorder(int start, int end) => end > start ? 256 - (start & 255) : start & 255;
    }
}
