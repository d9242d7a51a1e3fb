using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>One owner's reputation and speed with one kernel.</summary>
internal sealed class KernelRecord
{
    private const long HalfLifeUs = 7L * 24 * 3_600 * 1_000_000;
    private const int ProvenAfterAudits = 10;
    private const double AuditShareMin = 0.05;
    private const double AuditsPerDistrust = 3;

    public TrustPosterior Trust;

    public SpeedEstimate Speed { get; } = new();

    /// <summary>The audits that the owner has passed since its last wrong result.</summary>
    public uint AuditsInRow { get; set; }
    public uint Accepted { get; set; }
    public uint Late { get; set; }
    public uint Wrong { get; set; }

    public bool IsProven => AuditsInRow >= ProvenAfterAudits;
    public bool HasHistory => (Accepted | Late | Wrong) != 0 || Trust.Evidence is not { Right: 0, Wrong: 0 };

    public void AddEvidence(double right, double wrong, long nowUs) => Trust.Add(right, wrong, nowUs, HalfLifeUs);

    /// <summary>The probability that its next result is audited.</summary>
    public double AuditShare(long nowUs)
    {
        Trust.Age(nowUs, HalfLifeUs);
        return IsProven ? Math.Clamp(AuditsPerDistrust * (1 - Trust.Mean), AuditShareMin, 1) : 1;
    }
}

/// <summary>
/// The owner of one or more helpers, identified by key. Its reputation persists after they disconnect.
/// </summary>
internal sealed class OwnerEntry(PeerId id)
{
    // After this many timeouts in a row, the owner gets no tasks, with exponential backoff.
    private const int TimeoutsMax = 3;
    private const long BackoffMinUs = 1_000_000;
    private const long BackoffMaxUs = 60_000_000;

    private int _timeouts;
    private long _timedOutUs;

    public PeerId Id => id;
    public Dictionary<KernelHash, KernelRecord> Records { get; } = [];
    public List<HelperEntry> Helpers { get; } = [];

    /// <summary>The tasks in <see cref="TaskState.Unsampled"/> that it has answered.</summary>
    public HashSet<TaskEntry> Unsampled { get; } = [];

    /// <summary>Wrong and forged results since the last ban or the last day without an offence.</summary>
    public uint Offences { get; set; }
    public long LastOffenceUs { get; set; }
    public long? BannedUntilUs { get; set; }

    /// <summary>The reason for its last penalty.</summary>
    public string Reason { get; set; } = "";
    public long BackoffUntilUs { get; private set; }

    /// <summary>Its node in the list of owners without a connection.</summary>
    public LinkedListNode<OwnerEntry> AbsentNode => field ??= new(this);

    public bool IsBanned(long nowUs) => BannedUntilUs > nowUs;

    public bool IsProven(KernelEntry kernel) => Find(kernel) is { IsProven: true };

    public KernelRecord? Find(KernelEntry kernel) => Records.GetValueOrDefault(kernel.Manifest.Hash);

    public KernelRecord RecordOf(KernelEntry kernel) => RecordOf(kernel.Manifest.Hash);

    public KernelRecord RecordOf(KernelHash kernel)
    {
        if (Records.TryGetValue(kernel, out var record))
            return record;
        // Records of revoked and outdated kernels would otherwise accumulate.
        if (Records.Count >= WorkLimits.KernelsMax)
            Records.Remove(Records.MinBy(one => one.Value.Trust.Evidence.AtUs).Key);
        return Records[kernel] = new KernelRecord();
    }

    public void ResetTimeouts() => _timeouts = 0;

    /// <summary>One stall makes all of a helper's leases expire, so overlapping timeouts count once.</summary>
    public void RecordTimeout(long grantedUs, long nowUs)
    {
        if (grantedUs < _timedOutUs)
            return;
        _timedOutUs = nowUs;
        if (++_timeouts >= TimeoutsMax && nowUs >= BackoffUntilUs)
            BackoffUntilUs = nowUs + Math.Min(BackoffMaxUs, BackoffMinUs << Math.Min(6, _timeouts - TimeoutsMax));
    }

    public WorkStanding Describe(IEnumerable<KernelEntry> kernels, long balance, long nowUs)
    {
        List<KernelStanding> standings = [];
        foreach (var kernel in kernels)
        {
            if (Find(kernel) is not { } record || (record.Speed.LeasedAtUs is null && !record.HasHistory))
                continue;
            standings.Add(
                new KernelStanding
                {
                    Kernel = kernel.Manifest.Hash.ToArray(),
                    Name = kernel.Manifest.Name,
                    Sampled = (ushort)(record.AuditShare(nowUs) * 1_000),
                    Trust = (ushort)(record.Trust.Mean * 1_000),
                    Accepted = record.Accepted,
                    Late = record.Late,
                    Wrong = record.Wrong,
                }
            );
        }

        var bannedMs = (uint)Math.Max(0, (BannedUntilUs - nowUs + 999 ?? 0) / 1_000);
        return new WorkStanding
        {
            Balance = balance,
            BannedMs = bannedMs,
            Reason = Reason,
            Kernels = [.. standings],
        };
    }
}
