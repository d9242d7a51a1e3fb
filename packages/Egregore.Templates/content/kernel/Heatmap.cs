using System.Buffers.Binary;
using Egregore.Tasks;

/// <summary>
/// The result of Heatmap.kernel.ts. A reducer starts it with <c>ctx.Compute(Heatmap.Of(…), Calls.Done)</c>, and
/// <c>[Reducer] void Done(ReducerContext ctx, TaskResult&lt;Heatmap&gt; result)</c> takes it.
/// </summary>
internal sealed record Heatmap(ReadOnlyMemory<byte> Cells) : ITaskResult<Heatmap>
{
    private const int HeaderBytes = 4;

    public static Kernel Kernel { get; } = new(typeof(Heatmap).Assembly, "Heatmap") { Check = IsPlausible };

    public static ComputeTask<Heatmap> Of(ushort width, ReadOnlySpan<byte> cells, ushort steps)
    {
        var input = new byte[HeaderBytes + cells.Length];
        BinaryPrimitives.WriteUInt16LittleEndian(input, width);
        BinaryPrimitives.WriteUInt16LittleEndian(input.AsSpan(2), steps);
        cells.CopyTo(input.AsSpan(HeaderBytes));
        return new(input) { FuelExpected = 80L * cells.Length * steps };
    }

    public static Heatmap Read(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlyMemory<byte> output) =>
        new(output);

    // The server checks every answer of a helper, so check all that the game relies on.
    private static bool IsPlausible(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output) =>
        output.Length == input.Length - HeaderBytes;
}
