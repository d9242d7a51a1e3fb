using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>Water in a box of voxels after some steps. It falls and spreads, and none is created or lost.</summary>
public sealed class FluidLevels : ITaskResult<FluidLevels>
{
    /// <summary>The level of a full cell; 0 is a dry one.</summary>
    public const byte Full = FluidInput.Full;

    /// <summary>Marks a cell that holds no water.</summary>
    public const byte Solid = FluidInput.Solid;

    private const long StepFuel = 170;

    private readonly (int X, int Y, int Z) _size;

    private FluidLevels((int, int, int) size, ReadOnlyMemory<byte> cells) => (_size, Cells) = (size, cells);

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("fluid");

    /// <summary>All cells in the layout of the task, so they can be the input of the next one.</summary>
    public ReadOnlyMemory<byte> Cells { get; }

    /// <summary>The level of a cell, or <see cref="Solid"/>.</summary>
    public byte this[int x, int y, int z] => Cells.Span[StandardTasks.IndexOf(x, y, z, _size)];

    /// <summary>Returns the task that lets the water flow.</summary>
    /// <param name="size">1 to 64 cells along x, y and z; y is up.</param>
    /// <param name="cells">
    /// At <c>(y * size.Z + z) * size.X + x</c>: 0 to <see cref="Full"/>, or <see cref="Solid"/>.
    /// </param>
    /// <param name="steps">0 to 16. In each, water falls by one cell.</param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public static ComputeTask<FluidLevels> Flow((int X, int Y, int Z) size, ReadOnlySpan<byte> cells, int steps = 1) =>
        new(FluidInput.Encode(size, steps, cells)) { FuelExpected = 1_000 + (StepFuel * cells.Length * steps) };

    static FluidLevels ITaskResult<FluidLevels>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    ) => new(new FluidInput(input).Size, output);
}
