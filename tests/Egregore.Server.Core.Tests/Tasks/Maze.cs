using Egregore.Modules;
using Egregore.Tasks;

namespace Egregore.Server.Core.Tests.Tasks;

/// <summary>A game that computes paths, fields and a kernel of its own.</summary>
public sealed partial class Maze : Game
{
    [Table]
    public partial record Note([Key(Auto = true)] int Id, int Number, string Text, PeerId Sender, bool IsFromHelper);

    public Scout Scout { get; } = new();

    public override IReadOnlyList<Module> Modules => [Scout];

    [Reducer]
    private void Route(ReducerContext ctx, int number, int toX = 127, bool isCritical = false)
    {
        ctx.Compute(GridPath.Find(Level.Grid, (0, 0), (toX, 0)) with { IsCritical = isCritical }, Calls.Routed(number));
        if (number == 0)
            throw ctx.Reject("No.");
    }

    [Reducer]
    private void Routed(ReducerContext ctx, int number, TaskResult<GridPath> result)
    {
        Write(ctx, number, result, path => $"cost {path.Cost}");
        if (number < 0)
            throw new InvalidOperationException("a bug");
    }

    /// <summary>Its input is larger than a row, and its result larger than a message.</summary>
    [Reducer]
    private void Flood(ReducerContext ctx)
    {
        byte[] weights = [.. Enumerable.Range(0, 256 * 256).Select(cell => (byte)(1 + (cell % 3)))];
        ctx.Compute(FlowField.Towards(new PathGrid(256, 256, weights), (0, 0)), Calls.Flooded);
    }

    [Reducer]
    private void Flooded(ReducerContext ctx, TaskResult<FlowField> result) =>
        Write(ctx, 0, result, field => $"cost {field.CostAt(3, 0)}");

    [Reducer]
    private void Heat(ReducerContext ctx, int width, int cells = 3) =>
        ctx.Compute(Heatmap.Of((ushort)width, [0, 100, .. new byte[cells - 2]], steps: 1), Calls.Heated);

    [Reducer]
    private void Heated(ReducerContext ctx, TaskResult<Heatmap> result) =>
        Write(ctx, 0, result, heat => string.Join(' ', heat.Cells.ToArray()));

    [Reducer]
    private void Guess(ReducerContext ctx) =>
        ctx.Compute(
            new ComputeTask<Unchecked>(Heatmap.Of(3, [0, 100, 0], 1).Input) { FuelExpected = 9_000_000 },
            Calls.Guessed
        );

    [Reducer]
    private void Guessed(ReducerContext ctx, TaskResult<Unchecked> result) => Write(ctx, 0, result, heat => heat.Text);

    [Reducer]
    private void Miss(ReducerContext ctx) => ctx.Compute(new ComputeTask<Missing>(new byte[1]), Calls.Missed);

    [Reducer]
    private void Missed(ReducerContext ctx, TaskResult<Missing> result) => Write(ctx, 0, result, _ => "");

    private void Write<T>(ReducerContext ctx, int number, TaskResult<T> result, Func<T, string> describe)
        where T : ITaskResult<T> =>
        Notes.Insert(new(0, number, result.Error ?? describe(result.Value), ctx.Sender, result.IsFromHelper));

    internal sealed record Unchecked(string Text) : ITaskResult<Unchecked>
    {
        public static Kernel Kernel { get; } = new(typeof(Maze).Assembly, "Heatmap");

        public static Unchecked Read(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlyMemory<byte> output) =>
            new(string.Join(' ', output.ToArray()));
    }

    internal sealed class Missing : ITaskResult<Missing>
    {
        public static Kernel Kernel { get; } = new(typeof(Maze).Assembly, "Nothing");

        public static Missing Read(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlyMemory<byte> output) =>
            new();
    }
}

[ServerOnly]
internal static class Level
{
    /// <summary>A wall across the map, with a gap at the bottom.</summary>
    public static readonly PathGrid Grid = new(
        128,
        128,
        [.. Enumerable.Range(0, 128 * 128).Select(cell => (byte)(cell % 128 == 64 && cell < 126 * 128 ? 0 : 1))]
    );
}

/// <summary>A module that exposes its task queue to the test.</summary>
public sealed class Scout : Module
{
    public TaskQueue? Tasks { get; private set; }

    public override WorldModule CreateWorld(IWorldModuleContext world) => new ServerSide(Tasks = new TaskQueue(world));

    private sealed class ServerSide(TaskQueue tasks) : WorldModule
    {
        public override void Poll(long nowMs) => tasks.Poll();

        public override void Stop() => tasks.Dispose();
    }
}
