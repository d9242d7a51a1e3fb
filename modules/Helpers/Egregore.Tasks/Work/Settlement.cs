namespace Egregore.Tasks.Work;

/// <summary>What a settlement reports. All but <see cref="Provisional"/> are final.</summary>
public enum TaskOutcome : byte
{
    /// <summary>A result that has passed its invariant. Critical tasks never get one.</summary>
    Provisional,

    /// <summary>A final result, without a provisional one before it.</summary>
    Verified,

    /// <summary>The provisional result is confirmed.</summary>
    Confirmed,

    /// <summary>The provisional result was wrong, and this one replaces it.</summary>
    RolledBack,

    /// <summary>There is no result. A provisional one must be discarded.</summary>
    Failed,
}

/// <summary>Why a task was refused or has failed.</summary>
public enum TaskFailure : byte
{
    /// <summary>The task has not failed.</summary>
    None,

    /// <summary>Its kernel is not registered.</summary>
    UnknownKernel,

    /// <summary>Its shared block and input exceed the kernel's limit.</summary>
    TooLarge,

    /// <summary>The payer's allowance or the world's budget is used up.</summary>
    NoCredit,

    /// <summary>A limit on tasks or their memory is reached.</summary>
    Overloaded,

    /// <summary>No helper answered in time, and the server could not run it.</summary>
    DeadlineMissed,

    /// <summary>A critical or disputed result could not be verified in time.</summary>
    Undecided,

    /// <summary>The kernel trapped on the server, or exceeded its fuel or output.</summary>
    KernelRefused,

    /// <summary>The submitter has cancelled it.</summary>
    Cancelled,
}

/// <summary>The evidence for a result.</summary>
public enum VerifiedBy : byte
{
    /// <summary>Only the invariant has been checked so far.</summary>
    None,

    /// <summary>The server has computed it.</summary>
    Server,

    /// <summary>Independent helpers agree.</summary>
    Replication,

    /// <summary>Its invariant and its helper's reputation.</summary>
    Trust,
}

/// <summary>The source of a result, in the order of failover.</summary>
public enum FailoverLevel : byte
{
    /// <summary>The first helper that got the task.</summary>
    Peer,

    /// <summary>A later helper.</summary>
    AnotherPeer,

    /// <summary>One of the operator's workers.</summary>
    Cloud,

    /// <summary>The server.</summary>
    Server,
}

/// <summary>A task's result or failure.</summary>
/// <param name="Outcome">What it reports.</param>
/// <param name="Output">The kernel's output; empty if the task has failed.</param>
/// <param name="Fuel">The fuel of the run. It is a helper's claim unless the server has verified it.</param>
/// <param name="By">The evidence for the result.</param>
/// <param name="Level">The source of the result.</param>
/// <param name="Failure">Why the task has failed.</param>
/// <param name="ElapsedUs">The time since submission, in microseconds.</param>
public sealed record Settlement(
    TaskOutcome Outcome,
    ReadOnlyMemory<byte> Output,
    ulong Fuel,
    VerifiedBy By,
    FailoverLevel Level,
    TaskFailure Failure,
    long ElapsedUs
)
{
    /// <summary>The owner of the helper that has computed it; null if the server has, or if it failed.</summary>
    public PeerId? Helper { get; init; }

    /// <summary>Whether it is the task's last settlement.</summary>
    public bool IsFinal => Outcome != TaskOutcome.Provisional;

    /// <summary>The failure in words, or null if there is a result.</summary>
    public string? Error =>
        Failure switch
        {
            TaskFailure.None => null,
            TaskFailure.UnknownKernel => "the server does not have its kernel",
            TaskFailure.TooLarge => "the input is larger than the kernel accepts",
            TaskFailure.NoCredit => "the budget for tasks is used up",
            TaskFailure.DeadlineMissed => "no helper answered in time, and the server could not run it",
            TaskFailure.Undecided => "the result could not be verified in time",
            TaskFailure.KernelRefused => "the kernel has refused the input, trapped, or exceeded its fuel or output",
            TaskFailure.Cancelled => "it was cancelled",
            _ => "the server has too many tasks",
        };

    /// <summary>Returns the settlement of a failed task.</summary>
    public static Settlement Of(TaskFailure failure, long elapsedUs = 0) =>
        new(TaskOutcome.Failed, default, 0, VerifiedBy.None, FailoverLevel.Server, failure, elapsedUs);
}
