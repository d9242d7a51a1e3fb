using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>The order in which waiting tasks get a helper.</summary>
public enum TaskPriority : byte
{
    /// <summary>Assigned before all other tasks.</summary>
    Urgent,

    /// <summary>The default.</summary>
    Normal,

    /// <summary>Assigned after all other tasks.</summary>
    Background,
}

/// <summary>Identifies a task within its coordinator. Helpers never see it.</summary>
/// <param name="Number">Counts from 1.</param>
public readonly record struct TaskId(long Number)
{
    /// <summary>Whether it is the default value, which names no task.</summary>
    public bool IsNone => Number == 0;
}

/// <summary>Whether a task was accepted.</summary>
/// <param name="Task">Its id; none if it was refused.</param>
/// <param name="Refusal">Why it was refused.</param>
public readonly record struct SubmitResult(TaskId Task, TaskFailure Refusal)
{
    /// <summary>Whether it was accepted, and so will be settled.</summary>
    public bool Taken => Refusal == TaskFailure.None;
}

/// <summary>
/// A task for the coordinator. A helper sees only its kernel, shared block and input, which should therefore contain no
/// names and no absolute coordinates. The bytes are not copied, and must not change afterwards.
/// </summary>
public sealed record WorkTask
{
    /// <summary>A registered kernel.</summary>
    public required KernelHash Kernel { get; init; }

    /// <summary>The kernel's input, without the shared block.</summary>
    public required ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>Bytes that go before the input and that helpers cache, with their hash. Default: none.</summary>
    public (KernelHash Hash, ReadOnlyMemory<byte> Bytes) Shared { get; init; }

    /// <summary>
    /// Gets each settlement, on any thread and possibly before the call to submit returns. It runs under the host's
    /// lock, so it must be short, and must not throw.
    /// </summary>
    public Action<Settlement>? OnSettled { get; init; }

    /// <summary>
    /// The time that helpers have, clamped to 1 to 60,000 milliseconds. After it, the task waits for the server's own
    /// run, or fails if the server cannot run it. Default 200.
    /// </summary>
    public long DeadlineMs { get; init; } = 200;

    /// <summary>
    /// A delay that is acceptable, in milliseconds. While proven helpers work on the task, the server starts its own
    /// run up to this much later. Default 0.
    /// </summary>
    public int LateMs { get; init; }

    /// <summary>Its rank among waiting tasks.</summary>
    public TaskPriority Priority { get; init; } = TaskPriority.Normal;

    /// <summary>Overrides the kernel's class if it is stricter.</summary>
    public VerificationClass? Class { get; init; }

    /// <summary>Whether a second helper or the server must agree even with a trusted helper.</summary>
    public bool IsAlwaysAudited { get; init; }

    /// <summary>Whether a result that is audited is withheld until the verdict. Others are still provisional.</summary>
    public bool WaitsForAudit { get; init; }

    /// <summary>The only helpers that may get it, from <see cref="WorkCoordinator.FindHelpers"/>. Null: any.</summary>
    public IReadOnlyList<HelperEntry>? Helpers { get; init; }

    /// <summary>The player whose allowance pays for it, and whose helpers never get it. Default: the world.</summary>
    public PeerId Payer { get; init; }

    /// <summary>The name of the room that submits it, for statistics.</summary>
    public string? Origin { get; init; }

    /// <summary>
    /// Whether the server runs it at once if a helper would save nothing: none is connected, the task is cheaper to run
    /// than to send, or only the server can verify it. The server never answers cosmetic tasks.
    /// </summary>
    public bool IsLocalIfCheaper { get; init; }

    /// <summary>Whether only the server may run it or, if the server's queue is full, a cloud worker.</summary>
    public bool IsSecret { get; init; }

    /// <summary>An estimate of its fuel. Default 0: the mean of the kernel's earlier tasks.</summary>
    public ulong FuelExpected { get; init; }
}
