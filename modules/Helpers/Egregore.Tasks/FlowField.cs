using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>
/// For every cell of a grid, the first step towards the nearest goal. One field can steer any number of agents.
/// </summary>
public sealed class FlowField : ITaskResult<FlowField>
{
    private const long CellFuel = 1_000;

    private readonly ReadOnlyMemory<byte> _output;
    private readonly int _width;
    private readonly int _height;

    private FlowField(int width, int height, ReadOnlyMemory<byte> output) =>
        (_width, _height, _output) = (width, height, output);

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("flow-field");

    /// <summary>
    /// A byte for each cell, at <c>y * width + x</c>, to store in a row. <see cref="StepOf"/> decodes one.
    /// </summary>
    public ReadOnlyMemory<byte> Directions => _output.Slice(4 * _width * _height, _width * _height);

    /// <summary>Returns the task that computes a field. It steps diagonally, and ignores the grid's heights.</summary>
    /// <param name="grid">At most 256 cells a side.</param>
    /// <param name="goals">At most 1,024 cells.</param>
    /// <exception cref="ArgumentException">The grid is too large, or the goals are too many or outside it.</exception>
    public static ComputeTask<FlowField> Towards(PathGrid grid, params ReadOnlySpan<(int X, int Y)> goals)
    {
        int[] cells = [.. goals.ToArray().Select(grid.IndexOf)];
        var input = FlowFieldInput.Encode(grid.Width, grid.Height, grid.Weights, cells, []);
        return new(input) { FuelExpected = CellFuel * grid.Width * grid.Height };
    }

    /// <summary>
    /// The offset to the next cell, each part -1, 0 or 1. It is (0, 0) at a goal, and if no goal can be reached.
    /// </summary>
    /// <param name="direction">A byte of <see cref="Directions"/>.</param>
    public static (int X, int Y) StepOf(byte direction) => FlowFieldOutput.StepOf(direction);

    /// <summary>
    /// The cost from a cell to the nearest goal, as for a <see cref="GridPath"/>; null if there is none.
    /// </summary>
    /// <exception cref="ArgumentException">The cell is outside the grid.</exception>
    public long? CostAt(int x, int y)
    {
        var cost = new FlowFieldOutput(_output.Span, _width * _height).Costs[PathGrid.IndexOf((x, y), _width, _height)];
        return cost == FlowFieldOutput.Unreachable ? null : cost;
    }

    static FlowField ITaskResult<FlowField>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    )
    {
        var task = new FlowFieldInput(input);
        return new(task.Width, task.Depth, output);
    }
}
