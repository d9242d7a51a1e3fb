using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>How one kind of block treats light. The default value is air.</summary>
/// <param name="IsOpaque">Whether it stops light.</param>
/// <param name="Glow">The light that it emits, 0 to 15.</param>
/// <param name="DimsSky">Whether sky light loses a level as it falls through, as in water.</param>
public readonly record struct BlockLight(bool IsOpaque = false, int Glow = 0, bool DimsSky = false);

/// <summary>Sky light and lamp light in a box of voxels, each from 0 to 15.</summary>
public sealed class LightLevels : ITaskResult<LightLevels>
{
    private const long CellFuel = 225;

    private readonly (int X, int Y, int Z) _size;
    private readonly ReadOnlyMemory<byte> _cells;

    private LightLevels((int, int, int) size, ReadOnlyMemory<byte> cells) => (_size, _cells) = (size, cells);

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("voxel-light");

    /// <summary>Returns the task that spreads the light. The sky is above the box.</summary>
    /// <param name="size">1 to 128 cells along x, y and z, and at most 262,144 in all; y is up.</param>
    /// <param name="cells">At <c>(y * size.Z + z) * size.X + x</c>: the block's kind.</param>
    /// <param name="kinds">By kind, at most 256. Further kinds are air.</param>
    /// <param name="fade">The levels that light loses with each cell, 1 to 15.</param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public static ComputeTask<LightLevels> Spread(
        (int X, int Y, int Z) size,
        ReadOnlySpan<byte> cells,
        ReadOnlySpan<BlockLight> kinds,
        int fade = 1
    )
    {
        var kindFlags = new byte[kinds.Length];
        for (var i = 0; i < kinds.Length; i++)
        {
            var (isOpaque, glow, dimsSky) = kinds[i];
            if (glow is < 0 or > LightInput.LightMax)
                throw Kernel.OutOfRange(nameof(BlockLight.Glow), glow, "0 to 15");
            kindFlags[i] = (byte)(glow | (isOpaque ? LightInput.Opaque : 0) | (dimsSky ? LightInput.Dims : 0));
        }

        var input = LightInput.Encode(size, fade, kindFlags, cells);
        return new(input) { FuelExpected = 5_000 + (CellFuel * cells.Length) };
    }

    /// <summary>The sky light in a cell.</summary>
    public int Sky(int x, int y, int z) => _cells.Span[StandardTasks.IndexOf(x, y, z, _size)] >> 4;

    /// <summary>The light of glowing blocks in a cell.</summary>
    public int Lamp(int x, int y, int z) => _cells.Span[StandardTasks.IndexOf(x, y, z, _size)] & 15;

    static LightLevels ITaskResult<LightLevels>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    ) => new(new LightInput(input).Size, output);
}
