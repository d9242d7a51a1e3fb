using System.ComponentModel.DataAnnotations;

namespace Egregore.Work;

/// <summary>How the coordinator schedules tasks and verifies their results.</summary>
public sealed record WorkOptions : IValidatableObject
{
    /// <summary>The deadline of a task that names none, in microseconds. At most <see cref="DeadlineMaxUs"/>.</summary>
    [Range(1_000, 3_600_000_000d)]
    public long DeadlineUs { get; init; } = 200_000;

    /// <summary>The longest deadline that is accepted, in microseconds.</summary>
    [Range(1_000, 3_600_000_000d)]
    public long DeadlineMaxUs { get; init; } = 60_000_000;

    /// <summary>
    /// The share of a task's time for finding a helper, in thousandths. The task then fails over to the next level.
    /// </summary>
    [Range(0, 500)]
    public int SchedulePermille { get; init; } = 150;

    /// <summary>
    /// The share of a task's time that is reserved for validation, in thousandths. Leases end before it.
    /// </summary>
    [Range(0, 500)]
    public int ValidatePermille { get; init; } = 100;

    /// <summary>The time within which a provisional result is audited, in microseconds.</summary>
    [Range(1_000, 60_000_000d)]
    public long AuditUs { get; init; } = 1_000_000;

    /// <summary>
    /// How long an unsampled result of the class <c>Simulated</c> stays open, in microseconds. It is audited if its
    /// helper is caught in that time. At most <see cref="AuditUs"/>.
    /// </summary>
    [Range(0, 60_000_000d)]
    public long WindowUs { get; init; } = 500_000;

    /// <summary>The limit of connected helpers.</summary>
    [Range(1, 1 << 20)]
    public int HelpersMax { get; init; } = 16_384;

    /// <summary>The limit of free slots that one helper may offer.</summary>
    [Range(1, 1_024)]
    public int CreditsMax { get; init; } = 64;

    /// <summary>How many shared blocks the coordinator remembers each helper to hold.</summary>
    [Range(0, 256)]
    public int HeldMax { get; init; } = 64;

    /// <summary>The limit of tasks that are waiting, running or provisional.</summary>
    [Range(1, 1 << 20)]
    public int TasksMax { get; init; } = 65_536;

    /// <summary>The limit of tasks that wait for a helper. At most <see cref="TasksMax"/>.</summary>
    [Range(1, 1 << 20)]
    public int WaitingMax { get; init; } = 8_192;

    /// <summary>The memory for tasks' inputs and outputs, in bytes.</summary>
    [Range(1, double.MaxValue)]
    public long BytesMax { get; init; } = 256L << 20;

    /// <summary>The number of idempotency keys that are remembered. The oldest are evicted.</summary>
    [Range(1, 1 << 24)]
    public int ReplaysMax { get; init; } = 65_536;

    /// <summary>The limit of worlds that submit tasks.</summary>
    [Range(1, 65_536)]
    public int WorldsMax { get; init; } = 256;

    /// <summary>The limit of registered kernels.</summary>
    [Range(1, 1_024)]
    public int KernelsMax { get; init; } = 64;

    /// <summary>The limit of shared blocks. Blocks that no task uses are evicted.</summary>
    [Range(1, 1 << 20)]
    public int BlocksMax { get; init; } = 1_024;

    /// <summary>The memory for shared blocks, in bytes.</summary>
    [Range(1, double.MaxValue)]
    public long BlockBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// The number of helpers' owners whose reputation is remembered. The longest absent are evicted first, and banned
    /// ones last. At least <see cref="HelpersMax"/>.
    /// </summary>
    public int OwnersMax { get; init; } = 65_536;

    /// <summary>The limit of accounts in the ledger. When it is reached, new owners are refused.</summary>
    [Range(2, int.MaxValue)]
    public int AccountsMax { get; init; } = 1 << 20;

    /// <summary>
    /// The number of ledger entries that are kept for export. The oldest are evicted; balances are not affected.
    /// </summary>
    [Range(1, 1 << 26)]
    public int LedgerLinesMax { get; init; } = 65_536;

    /// <summary>The limit of replicas of one task.</summary>
    [Range(1, 8)]
    public int ReplicasMax { get; init; } = 6;

    /// <summary>
    /// The limit of concurrent runs on the server itself, each with a thread. With 0, the server never computes. A
    /// server allows at most 64.
    /// </summary>
    /// <value>on a server, half of the processors, 2 to 8</value>
    [Range(0, 1_024)]
    public int LocalRunsMax { get; init; } = 2;

    /// <summary>The length of each of the server's own queues, one for urgent runs and one for audits.</summary>
    [Range(1, 1 << 20)]
    public int LocalWaitingMax { get; init; } = 512;

    /// <summary>The server's assumed speed until it is measured, in fuel per microsecond.</summary>
    [Range(0, double.MaxValue, MinimumIsExclusive = true)]
    public double LocalFuelPerUs { get; init; } = 300;

    /// <summary>
    /// What it costs the server to have a helper run a task, as fuel. A game's task that needs less runs on the server
    /// at once.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long SendFuel { get; init; } = 500_000;

    /// <summary>What each byte of a task's input adds to <see cref="SendFuel"/>.</summary>
    [Range(0, int.MaxValue)]
    public int SendFuelPerByte { get; init; } = 10;

    /// <summary>
    /// The fuel that one player's tasks may use per second, on average. A core runs about 6 billion. Beyond it, the
    /// player pays with credits that it has earned as a helper, or its tasks are refused.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long PlayerFuelPerSecond { get; init; } = 200_000_000;

    /// <summary>The fuel that one player's tasks may use in a burst.</summary>
    [Range(0, double.MaxValue)]
    public long PlayerFuelMax { get; init; } = 10_000_000_000;

    /// <summary>
    /// The fuel that one player's cosmetic tasks, such as photos, may use per second. They never run on the server.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long PlayerCosmeticFuelPerSecond { get; init; } = 2_000_000_000;

    /// <summary>
    /// The fuel that one player's cosmetic tasks may use in a burst. The largest photo takes about 400 billion.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long PlayerCosmeticFuelMax { get; init; } = 1_000_000_000_000;

    /// <summary>The number of players whose allowances are partly used. Further players' tasks are refused.</summary>
    [Range(1, 1 << 24)]
    public int PayersMax { get; init; } = 65_536;

    /// <summary>
    /// The fuel that the server buys from helpers per second, on average. The default costs 100 credits a second.
    /// Beyond it, the server runs tasks itself, and refuses cosmetic ones.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long WorldFuelPerSecond { get; init; } = 100_000_000_000;

    /// <summary>The fuel that the server buys from helpers in a burst. Players' tasks may use half of it.</summary>
    [Range(0, double.MaxValue)]
    public long WorldFuelMax { get; init; } = 60_000_000_000_000;

    /// <summary>How many random helpers are compared for a lease, in each of at most two rounds.</summary>
    [Range(1, 64)]
    public int Candidates { get; init; } = 12;

    /// <summary>How many waiting tasks are considered when a helper has a free slot.</summary>
    [Range(1, 1_024)]
    public int LookAhead { get; init; } = 8;

    /// <summary>The budget for hedged leases, in thousandths of all leases.</summary>
    [Range(0, 1_000)]
    public int HedgePermille { get; init; } = 30;

    /// <summary>A helper's assumed latency until it is measured, in microseconds.</summary>
    [Range(0, double.MaxValue)]
    public long LatencyGuessUs { get; init; } = 60_000;

    /// <summary>
    /// The assumed time to send one byte of a shared block to a helper, in nanoseconds. 400 is 20 Mbit/s.
    /// </summary>
    [Range(0, int.MaxValue)]
    public int SendNsPerByte { get; init; } = 400;

    /// <summary>The smallest share of a trusted helper's results that is audited, in thousandths.</summary>
    [Range(50, 1_000)]
    public int SampleFloorPermille { get; init; } = 50;

    /// <summary>
    /// The audited share of a helper's results, as a multiple of its estimated probability of a wrong result.
    /// </summary>
    [Range(0, double.MaxValue)]
    public double SamplePerDistrust { get; init; } = 3;

    /// <summary>
    /// The number of consecutive verified results after which a helper's tasks for a kernel are no longer computed
    /// twice.
    /// </summary>
    [Range(1, 10_000)]
    public int NewChecks { get; init; } = 10;

    /// <summary>
    /// The share of audits that the server runs itself while it has capacity, in thousandths. The others go to a second
    /// helper.
    /// </summary>
    [Range(0, 1_000)]
    public int TruthAuditPermille { get; init; } = 200;

    /// <summary>
    /// The share of results on which helpers agree that the server recomputes to detect collusion, in thousandths.
    /// </summary>
    [Range(0, 1_000)]
    public int AgreementCheckPermille { get; init; } = 100;

    /// <summary>
    /// How many independent helpers must agree to verify a critical result: 2 to <see cref="ReplicasMax"/>. With 0,
    /// only the server's own run verifies it, so collusion cannot succeed.
    /// </summary>
    public int CriticalQuorum { get; init; }

    /// <summary>
    /// With payments: for how long a helper's results for one player are collected before the server recomputes one and
    /// pays for all, in microseconds.
    /// </summary>
    [Range(0, 3_600_000_000d)]
    public long PayBatchUs { get; init; } = 60_000_000;

    /// <summary>With payments: the number of results at which that audit starts early.</summary>
    [Range(1, 65_536)]
    public int PayBatchSize { get; init; } = 128;

    /// <summary>The share of leases that are ringers (tasks whose result the server knows), in thousandths.</summary>
    [Range(0, 1_000)]
    public int RingerPermille { get; init; } = 5;

    /// <summary>The number of ringers that are kept for each kernel.</summary>
    [Range(0, 65_536)]
    public int RingersMax { get; init; } = 64;

    /// <summary>The half-life of the evidence in a helper's reputation, in microseconds.</summary>
    [Range(1, double.MaxValue)]
    public long TrustHalfLifeUs { get; init; } = 7L * 24 * 3_600 * 1_000_000;

    /// <summary>
    /// The weight of a late result in a helper's reputation, in failures. Less than <see cref="WrongPenalty"/>.
    /// </summary>
    [Range(0, 1_000_000d)]
    public double LatePenalty { get; init; } = 0.1;

    /// <summary>The weight of a wrong result. Less than <see cref="ForgedPenalty"/>.</summary>
    [Range(0, 1_000_000d)]
    public double WrongPenalty { get; init; } = 5;

    /// <summary>The weight of a forgery: another helper's lease, a wrong hash, or an unauthorized request.</summary>
    [Range(0, 1_000_000d)]
    public double ForgedPenalty { get; init; } = 20;

    /// <summary>A helper with more failed validations than this is banned.</summary>
    [Range(0, int.MaxValue)]
    public int FailuresMax { get; init; } = 3;

    /// <summary>The length of a helper's ban, in microseconds.</summary>
    [Range(1, double.MaxValue)]
    public long BanUs { get; init; } = 3_600_000_000;

    /// <summary>
    /// The number of consecutive expired leases after which a helper is paused. The pause doubles from a second to a
    /// minute.
    /// </summary>
    [Range(1, int.MaxValue)]
    public int StallsMax { get; init; } = 3;

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (DeadlineUs > DeadlineMaxUs)
            yield return Invalid(nameof(DeadlineUs), DeadlineUs, $"at most {DeadlineMaxUs} (DeadlineMaxUs)");
        if (WindowUs > AuditUs)
            yield return Invalid(nameof(WindowUs), WindowUs, $"at most {AuditUs} (AuditUs)");
        if (WaitingMax > TasksMax)
            yield return Invalid(nameof(WaitingMax), WaitingMax, $"at most {TasksMax} (TasksMax)");
        if (OwnersMax < HelpersMax)
            yield return Invalid(nameof(OwnersMax), OwnersMax, $"at least {HelpersMax} (HelpersMax)");
        if (CriticalQuorum is < 0 or 1 || CriticalQuorum > ReplicasMax)
            yield return Invalid(nameof(CriticalQuorum), CriticalQuorum, $"0, or 2 to {ReplicasMax} (ReplicasMax)");
        if (LatePenalty >= WrongPenalty)
            yield return Invalid(nameof(LatePenalty), LatePenalty, $"less than {WrongPenalty} (WrongPenalty)");
        if (WrongPenalty >= ForgedPenalty)
            yield return Invalid(nameof(WrongPenalty), WrongPenalty, $"less than {ForgedPenalty} (ForgedPenalty)");

        static ValidationResult Invalid(string name, object value, string rule) =>
            new($"{name} is {value}; it must be {rule}", [name]);
    }

    internal void Check()
    {
        var results = new List<ValidationResult>();
        if (!Validator.TryValidateObject(this, new ValidationContext(this), results, validateAllProperties: true))
            throw new ArgumentOutOfRangeException(results[0].MemberNames.First(), results[0].ErrorMessage);
    }
}
