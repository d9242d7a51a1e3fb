using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>Which viewers see which targets through a box of voxels.</summary>
/// <remarks>
/// Its kernel is critical, because a hidden player must never be revealed by a false result from a helper.
/// </remarks>
public sealed class LinesOfSight : ITaskResult<LinesOfSight>
{
    private readonly ReadOnlyMemory<byte> _output;
    private readonly int _viewers;
    private readonly int _targets;

    private LinesOfSight(int viewers, int targets, ReadOnlyMemory<byte> output) =>
        (_viewers, _targets, _output) = (viewers, targets, output);

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("sight");

    /// <summary>Returns the task that tests the line from every viewer to every target.</summary>
    /// <param name="size">1 to 128 cells along x, y and z. For a 2D game, z is 1.</param>
    /// <param name="walls">For each cell, at <c>(y * size.Z + z) * size.X + x</c>: whether it blocks sight.</param>
    /// <param name="viewers">At most 1,024 positions, relative to the box's corner.</param>
    /// <param name="targets">At most 16,384 positions, and at most 65,536 pairs with the viewers.</param>
    /// <param name="range">How far a viewer sees, 0 to 255 units.</param>
    /// <exception cref="ArgumentException">A number is out of range, or a position is outside the box.</exception>
    public static ComputeTask<LinesOfSight> Between(
        (int X, int Y, int Z) size,
        ReadOnlySpan<bool> walls,
        ReadOnlySpan<Position> viewers,
        ReadOnlySpan<Position> targets,
        double range = 255
    )
    {
        if (walls.Length != size.X * size.Y * size.Z)
            throw new ArgumentException($"There are {walls.Length} values for a box of {size} cells.", nameof(walls));
        if (range is not (>= 0 and <= 255))
            throw Kernel.OutOfRange(nameof(range), range, "0 to 255");
        var bits = new byte[(walls.Length + 7) >> 3];
        for (var cell = 0; cell < walls.Length; cell++)
            bits[cell >> 3] |= (byte)(walls[cell] ? 1 << (cell & 7) : 0);
        var input = SightInput.Encode(size, isPaired: false, Points(viewers), Points(targets), bits);
        return new(input)
        {
            FuelExpected = 5_000 + (20L * viewers.Length * targets.Length * (size.X + size.Y + size.Z)),
        };

        SightPoint[] Points(ReadOnlySpan<Position> positions) => Array.ConvertAll(positions.ToArray(), at =>
            {
                StandardTasks.IndexOf(at.RawX >> 8, at.RawY >> 8, at.RawZ >> 8, size);
                return new SightPoint((ushort)at.RawX, (ushort)at.RawY, (ushort)at.RawZ, (ushort)(range * 256));
            });
    }

    /// <summary>Whether a target is in range, with no wall between its cell and the viewer's.</summary>
    /// <param name="viewer">An index into the task's viewers.</param>
    /// <param name="target">An index into its targets.</param>
    public bool Sees(int viewer, int target)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)viewer, (uint)_viewers, nameof(viewer));
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)target, (uint)_targets, nameof(target));
        return ((_output.Span[(viewer * ((_targets + 7) >> 3)) + (target >> 3)] >> (target & 7)) & 1) != 0;
    }

    static LinesOfSight ITaskResult<LinesOfSight>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    )
    {
        var task = new SightInput(input);
        return task.IsPaired
            ? throw new InvalidOperationException("The result of a paired task needs a type of its own.")
            : new(task.Viewers.Length, task.Targets.Length, output);
    }
}
