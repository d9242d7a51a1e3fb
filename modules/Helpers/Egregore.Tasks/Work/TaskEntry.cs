using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>
/// <code>
/// Open ──first result──┬─► Unsampled ──500 ms──────────────────────┐
///  │                   │       │ its helper is caught              │
///  │                   │       ▼                                   ▼
///  │                   └─► Auditing ──server, agreement or 1 s──► Settled
///  └──the server's result, a trusted cosmetic one, or a failure────▲
/// </code>
/// </summary>
internal enum TaskState : byte
{
    /// <summary>It has no usable result. <see cref="Dispatcher"/> looks for a helper, or asks the server.</summary>
    Open,

    /// <summary>A trusted helper's result is provisional, and is audited only if that helper is caught.</summary>
    Unsampled,

    /// <summary><see cref="Verifier"/> waits for the server or for other helpers to confirm the first result.</summary>
    Auditing,

    /// <summary>It tests one helper against a known result, and has no submitter.</summary>
    Ringer,

    Settled,
}

/// <summary>The state of the server's own run of a task.</summary>
internal enum ServerRunState : byte
{
    None,
    Queued,
    Running,

    /// <summary>It has failed for a reason outside the kernel, and is not repeated.</summary>
    Unavailable,
}

/// <summary>The result of one run. It comes from the server if it has no lease.</summary>
internal sealed record Answer(byte[] Output, KernelHash Hash, ulong Fuel, Lease? Lease = null)
{
    /// <summary>A kernel is deterministic, so a trap is a result too, which can be right or wrong.</summary>
    public static Answer Trap { get; } = new([], default, 0);

    public bool HasTrapped => Hash.IsNone;

    /// <summary>The invariant that it violates without being proved wrong.</summary>
    public string? Doubt { get; init; }

    public bool IsUsable => !HasTrapped && Doubt is null;

    public FailoverLevel Level => Lease?.Level ?? FailoverLevel.Server;

    public static bool IsTrap(WorkFault fault) =>
        fault is WorkFault.Trapped or WorkFault.OutOfFuel or WorkFault.TooLarge;

    public bool Matches(Answer other) => Hash == other.Hash && Fuel == other.Fuel;
}

/// <summary>A task in the coordinator.</summary>
internal sealed class TaskEntry
{
    private const long DeadlineMsMax = 60_000;

    // The first share of a task's time is for finding a helper. The last is reserved for checking the result.
    private const int FindPercent = 15;
    private const int CheckPercent = 10;

    public TaskEntry(WorkTask work, KernelEntry kernel, Block? block, int criticalQuorum, long nowUs)
    {
        Work = work;
        Kernel = kernel;
        Block = block;
        SubmittedUs = nowUs;
        Class = work.Class is { } requested && requested < kernel.Manifest.Class ? requested : kernel.Manifest.Class;
        OnlyServerVerifies = Class == VerificationClass.Critical && criticalQuorum == 0;
        Quorum = Math.Max(work.IsAlwaysAudited ? 2 : 1, Class == VerificationClass.Critical ? criticalQuorum : 1);
        FuelExpected = work.FuelExpected > 0 ? Math.Min(work.FuelExpected, kernel.Manifest.FuelMax) : kernel.FuelMean;
        var timeUs = Math.Clamp(work.DeadlineMs, 1, DeadlineMsMax) * 1_000;
        DeadlineUs = nowUs + timeUs;
        FindByUs = nowUs + (timeUs * FindPercent / 100);
        LeasesEndUs = DeadlineUs - (timeUs * CheckPercent / 100);
    }

    public WorkTask Work { get; }
    public KernelEntry Kernel { get; }
    public Block? Block { get; }
    public VerificationClass Class { get; }
    public bool OnlyServerVerifies { get; }

    /// <summary>How many helpers compute it from the start, and must agree.</summary>
    public int Quorum { get; }
    public double FuelExpected { get; }
    public long SubmittedUs { get; }
    public long FindByUs { get; }
    public long DeadlineUs { get; }

    /// <summary>When a lease that is granted now expires.</summary>
    public long LeasesEndUs { get; set; }

    public TaskId Id { get; set; }
    public TaskState State { get; set; }
    public ServerRunState ServerRun { get; set; }
    public bool SkipsHelpers { get; set; }

    /// <summary>Its key in the table's timers. Only <see cref="TaskTable"/> sets it.</summary>
    public long DueUs { get; set; }

    /// <summary>Every helper that has had a lease on it.</summary>
    public List<HelperProfile> TriedHelpers { get; } = [];
    public List<Lease> Leases { get; } = [];
    public int Hedges { get; set; }
    public List<Answer> Answers { get; } = [];

    /// <summary>The first usable result of a helper. For a ringer, the known result.</summary>
    public Answer? First { get; set; }
    public long AnsweredUs { get; set; }

    /// <summary>Whether its submitter has got that result as a provisional one.</summary>
    public bool WasReported { get; set; }

    /// <summary>Whether the audit should run on the server, and not on another helper.</summary>
    public bool WantsServerAudit { get; set; }

    /// <summary>Whether the helper of its first result has been caught since.</summary>
    public bool IsSuspect { get; set; }

    public bool IsDisputed => Answers.Exists(answer => !answer.IsUsable || !answer.Matches(Answers[0]));
    public bool IsOnServer => ServerRun is ServerRunState.Queued or ServerRunState.Running;
    public ReadOnlyMemory<byte> Input => Work.Input;
    public ReadOnlyMemory<byte> Shared => Block?.Bytes ?? default;
}
