using Egregore.Kernels.Work;

namespace Egregore.Tasks;

/// <summary>The type of a task's result. It names the kernel, and decodes its output.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
public interface ITaskResult<TSelf>
    where TSelf : ITaskResult<TSelf>
{
    /// <summary>The kernel that computes it. Always return the same instance.</summary>
    static abstract Kernel Kernel { get; }

    /// <summary>Decodes an output. It runs again in replays, so it must be deterministic.</summary>
    /// <param name="block">The task's shared block; may be empty.</param>
    /// <param name="input">The task's input.</param>
    /// <param name="output">The kernel's output.</param>
    static abstract TSelf Read(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlyMemory<byte> output);
}

/// <summary>
/// Bytes that many tasks have in common, such as a map. A helper receives them once, and caches them.
/// </summary>
/// <param name="bytes">The kernel finds them before the task's input. Do not change them afterwards.</param>
[ServerOnly]
public sealed class SharedBlock(ReadOnlyMemory<byte> bytes)
{
    private readonly Lazy<KernelHash> _hash = new(() => KernelHash.Of(bytes.Span));

    internal ReadOnlyMemory<byte> Bytes => bytes;

    internal KernelHash Hash => _hash.Value;
}

/// <summary>Work for a kernel. Pass it to <c>ctx.Compute</c> or to a <see cref="TaskQueue"/>.</summary>
/// <typeparam name="TResult">The type of its result, which names the kernel.</typeparam>
/// <param name="Input">The kernel's input. With the shared block, it has at most 1 MiB.</param>
public sealed record ComputeTask<TResult>(ReadOnlyMemory<byte> Input)
    where TResult : ITaskResult<TResult>
{
    /// <summary>The bytes that go before the input. Default: null, for none.</summary>
    public SharedBlock? Shared { get; init; }

    /// <summary>
    /// An estimate of its fuel, which decides whether it is worth sending, and to which helper. Default 0: the mean of
    /// the kernel's earlier tasks.
    /// </summary>
    public long FuelExpected
    {
        get;
        init => field = value >= 0 ? value : throw Kernel.OutOfRange(nameof(FuelExpected), value, "0 or more");
    }

    /// <summary>
    /// The time that helpers have for it, 10 to 60,000 milliseconds. Then the server runs it. Default 1,000.
    /// </summary>
    public int DeadlineMs
    {
        get;
        init =>
            field = value is >= 10 and <= 60_000
                ? value
                : throw Kernel.OutOfRange(nameof(DeadlineMs), value, "10 to 60,000");
    } = 1_000;

    /// <summary>
    /// Whether a wrong result must be impossible, as for loot. The server then computes it, unless the operator has set
    /// <c>CriticalQuorum</c>. Default false.
    /// </summary>
    public bool IsCritical { get; init; }

    /// <summary>
    /// Whether its input must stay on trusted machines: the server, and the operator's cloud workers. With the default,
    /// null, a task of <c>ctx.Compute</c> is secret if its reducer has used a table with hidden rows, a position under
    /// fog of war, or the result of a secret task. A task of a <see cref="TaskQueue"/> is always secret by default.
    /// </summary>
    public bool? IsSecret { get; init; }

    /// <summary>Whether it goes before other tasks that wait for a helper. Default false.</summary>
    public bool IsUrgent { get; init; }

    internal ReadOnlySpan<byte> SharedBytes => Shared is null ? default : Shared.Bytes.Span;
}

/// <summary>The outcome of a task: a value or an error.</summary>
/// <typeparam name="TResult">The type of the value.</typeparam>
public readonly struct TaskResult<TResult>
    where TResult : ITaskResult<TResult>
{
    private readonly TResult _value;

    internal TaskResult(ComputeTask<TResult> task, TaskReport report)
    {
        (Error, Fuel) = (report.Error, report.Fuel);
        (IsFromHelper, IsCorrection) = (report.IsFromHelper, report.IsCorrection);
        _value = IsSuccess ? TResult.Read(task.SharedBytes, task.Input.Span, report.Output) : default!;
    }

    /// <summary>Whether there is a value.</summary>
    public bool IsSuccess => Error is null;

    /// <summary>The verified result.</summary>
    /// <exception cref="InvalidOperationException">The task has failed.</exception>
    public TResult Value => IsSuccess ? _value : throw new InvalidOperationException($"The task has failed: {Error}.");

    /// <summary>
    /// Why the task has failed, or null: the payer's allowance is used up, the server is overloaded, or the kernel has
    /// refused the input or exceeded a limit.
    /// </summary>
    public string? Error { get; }

    /// <summary>The fuel that the kernel has used.</summary>
    public long Fuel { get; }

    /// <summary>Whether a helper has computed it, and not the server.</summary>
    public bool IsFromHelper { get; }

    /// <summary>
    /// Whether a helper's earlier answer was wrong. This matters only to code that uses early results.
    /// </summary>
    public bool IsCorrection { get; }
}
