using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>
/// The input of <c>flow-field</c>, which finds each cell's cheapest path to the nearest goal. Cells are numbered
/// <c>z * width + x</c>.
/// </summary>
public readonly ref struct FlowFieldInput
{
    private const int SideMax = 256;
    private const int GoalsMax = 1024;
    private const int AgentsMax = 16_384;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public FlowFieldInput(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        (Width, Depth) = (reader.U16("width", 1, SideMax), reader.U16("depth", 1, SideMax));
        var goals = reader.U16("number of goals", 0, GoalsMax);
        var agents = reader.U16("number of agents", 0, AgentsMax);
        reader.Reserved(4);
        Goals = reader.Array<int>(goals);
        Agents = reader.Array<Vector2>(agents);
        Weights = reader.Array<byte>(Width * Depth);
        reader.End();
        foreach (var goal in Goals)
            LayoutReader.InRange("goal", goal, 0, Weights.Length - 1);
        foreach (var at in Agents)
            LayoutReader.Require(at.X >= 0 && at.X < Width && at.Y >= 0 && at.Y < Depth, "An agent is off the grid.");
    }

    public int Width { get; }

    public int Depth { get; }

    /// <summary>At most 1,024 cells.</summary>
    public ReadOnlySpan<int> Goals { get; }

    /// <summary>At most 16,384 positions (x, z), in cells from the grid's corner.</summary>
    public ReadOnlySpan<Vector2> Agents { get; }

    /// <summary>
    /// For each cell: 0 for a wall, or the cost of entering it, multiplied by 10 (straight) or 14 (diagonal).
    /// </summary>
    public ReadOnlySpan<byte> Weights { get; }

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax => FuelOf(Weights.Length, Agents.Length);

    /// <summary>Encodes an input for a grid of 1 to 256 cells a side.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode(
        int width,
        int depth,
        ReadOnlySpan<byte> weights,
        ReadOnlySpan<int> goals,
        ReadOnlySpan<Vector2> agents
    ) =>
        new LayoutWriter()
            .U16(width, depth, goals.Length, agents.Length, 0, 0)
            .Write(goals)
            .Write(agents)
            .Write(weights)
            .ToArray(bytes => new FlowFieldInput(bytes));

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("flow-field", Check, salt) with
        {
            FuelMax = FuelOf(SideMax * SideMax, AgentsMax),
            InputBytesMax = 12 + (4 * GoalsMax) + (8 * AgentsMax) + (SideMax * SideMax),
            OutputBytesMax = FlowFieldOutput.SizeOf(SideMax * SideMax, AgentsMax),
            MemoryPagesMax = 64,
        };

    private static ulong FuelOf(int cells, int agents) => 50_000 + ((ulong)cells * 4_500) + ((ulong)agents * 300);

    /// <summary>
    /// A field is correct if its goals cost 0 and every other cell satisfies the Bellman equation, so this tests the
    /// equation on a sample of cells. Sampled agents are recomputed bit for bit.
    /// </summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new FlowFieldInput(input);
        var (cells, agents) = (task.Weights.Length, task.Agents.Length);
        if (output.Length != FlowFieldOutput.SizeOf(cells, agents))
            return StandardKernels.MalformedOutput;
        var field = new FlowFieldOutput(output, cells);
        foreach (var goal in task.Goals)
        {
            if (task.Weights[goal] != 0 && (field.Costs[goal] != 0 || field.Directions[goal] != FlowFieldOutput.AtGoal))
                return "a goal has a non-zero cost";
        }

        var sample = Sample.Of(shared, input, salt);
        for (var i = 0; i < 24 + (cells / 64); i++)
        {
            var cell = sample.Next(cells);
            if (task.BestStep(field, cell) != (field.Costs[cell], field.Directions[cell]))
                return "a cell's cost or direction does not follow from its neighbours";
        }

        for (var i = 0; i < 16 + (agents / 32) && agents > 0; i++)
        {
            var agent = sample.Next(agents);
            if (!Sample.HasSameBits(task.Steer(field, task.Agents[agent]), field.Agents[agent]))
                return "an agent's direction is wrong";
        }

        return null;
    }

    private (ulong Cost, byte Direction) BestStep(FlowFieldOutput field, int cell)
    {
        (ulong Cost, byte Direction) best = (FlowFieldOutput.Unreachable, FlowFieldOutput.Nowhere);
        if (Weights[cell] == 0)
            return best;
        if (Goals.Contains(cell))
            return (0, FlowFieldOutput.AtGoal);
        var (z, x) = Math.DivRem(cell, Width);
        for (byte direction = 0; direction < 8; direction++)
        {
            var (dx, dz) = FlowFieldOutput.StepOf(direction);
            // A diagonal step may not cut a corner.
            if (!IsOpen(x + dx, z + dz) || !IsOpen(x + dx, z) || !IsOpen(x, z + dz))
                continue;
            var next = cell + dx + (dz * Width);
            var cost = field.Costs[next] + (ulong)(Weights[next] * (direction < 4 ? 10 : 14));
            if (cost < best.Cost)
                best = (cost, direction);
        }

        return best;
    }

    private bool IsInside(int x, int z) => (uint)x < (uint)Width && (uint)z < (uint)Depth;

    private bool IsOpen(int x, int z) => IsInside(x, z) && Weights[(z * Width) + x] != 0;

    // Bilinear interpolation with the kernel's operations in the kernel's order, so that the bits agree.
    private Vector2 Steer(FlowFieldOutput field, Vector2 at)
    {
        var (left, top) = (MathF.Floor(at.X - 0.5f), MathF.Floor(at.Y - 0.5f));
        var (fx, fz, x, z) = (at.X - 0.5f - left, at.Y - 0.5f - top, (int)left, (int)top);
        var sum =
            Vector2.Zero
            + (DirectionAt(field, x, z) * ((1 - fx) * (1 - fz)))
            + (DirectionAt(field, x + 1, z) * (fx * (1 - fz)))
            + (DirectionAt(field, x, z + 1) * ((1 - fx) * fz))
            + (DirectionAt(field, x + 1, z + 1) * (fx * fz));
        if (Square(sum) < 0.01f)
            sum = DirectionAt(field, (int)at.X, (int)at.Y);
        return Square(sum) > 0 ? sum / MathF.Sqrt(Square(sum)) : default;

        static float Square(Vector2 v) => (v.X * v.X) + (v.Y * v.Y);
    }

    private Vector2 DirectionAt(FlowFieldOutput field, int x, int z)
    {
        var (dx, dz) = IsInside(x, z) ? FlowFieldOutput.StepOf(field.Directions[(z * Width) + x]) : default;
        return new Vector2(dx, dz) * (dx != 0 && dz != 0 ? 0.70710677f : 1);
    }
}

/// <summary>An output of <c>flow-field</c> that has passed its invariant.</summary>
public readonly ref struct FlowFieldOutput(ReadOnlySpan<byte> bytes, int cells)
{
    /// <summary>The cost of a cell from which no goal can be reached.</summary>
    public const uint Unreachable = uint.MaxValue;

    /// <summary>The direction of a goal.</summary>
    public const byte AtGoal = 8;

    /// <summary>The direction of a cell from which no goal can be reached.</summary>
    public const byte Nowhere = 255;

    private static readonly (int, int)[] Steps = [(1, 0), (-1, 0), (0, 1), (0, -1), (1, 1), (-1, 1), (1, -1), (-1, -1)];

    /// <summary>For each cell, the cost of its cheapest path to a goal.</summary>
    public ReadOnlySpan<uint> Costs { get; } = MemoryMarshal.Cast<byte, uint>(bytes[..(4 * cells)]);

    /// <summary>For each cell, the first step of that path; see <see cref="StepOf"/>.</summary>
    public ReadOnlySpan<byte> Directions { get; } = bytes.Slice(4 * cells, cells);

    /// <summary>For each agent, a unit vector towards the goal, or zero.</summary>
    public ReadOnlySpan<Vector2> Agents { get; } = MemoryMarshal.Cast<byte, Vector2>(bytes[SizeOf(cells, 0)..]);

    /// <summary>The offset to the next cell; (0, 0) for <see cref="AtGoal"/> and <see cref="Nowhere"/>.</summary>
    public static (int X, int Z) StepOf(byte direction) => direction < Steps.Length ? Steps[direction] : default;

    internal static int SizeOf(int cells, int agents) => (4 * cells) + ((cells + 3) & ~3) + (8 * agents);
}
