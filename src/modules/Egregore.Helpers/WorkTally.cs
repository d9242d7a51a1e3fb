using Egregore.Work;

namespace Egregore.Helpers;

/// <summary>
/// What became of tasks, by kernel, and what was refused of late: for the dashboard. Used under the coordinator's lock.
/// </summary>
internal sealed class WorkTally(KernelLibrary library)
{
    private readonly Dictionary<KernelHash, KernelCount> _counts = [];
    private readonly Queue<WorkRefusal> _refusals = new();

    public IReadOnlyList<WorkRefusal> Refusals => [.. _refusals];

    public IReadOnlyList<KernelInfo> Kernels =>
        [
            .. library.All.Select(manifest =>
            {
                var count = _counts.GetValueOrDefault(manifest.Hash) ?? new KernelCount();
                var answered = count.ByLevel.Sum();
                return new KernelInfo(
                    manifest.Name,
                    manifest.Hash.ToString(),
                    manifest.Class.ToString().ToLowerInvariant(),
                    [.. count.ByLevel],
                    count.Failed,
                    answered == 0 ? 0 : Math.Round(count.ElapsedUs / 1000.0 / answered, 3)
                );
            }),
        ];

    /// <summary>Counts a task once: the first word on it says who answered it.</summary>
    public void Count(in Settlement settlement)
    {
        if (settlement.Output.IsEmpty && settlement.Outcome == TaskOutcome.Verified)
            return;
        if (!_counts.TryGetValue(settlement.Kernel, out var count))
            _counts.Add(settlement.Kernel, count = new KernelCount());
        if (settlement.Outcome == TaskOutcome.Failed)
        {
            count.Failed++;
        }
        else if (
            settlement.Outcome == TaskOutcome.Verified
            || (settlement.Outcome == TaskOutcome.Provisional && settlement.Class != VerificationClass.Critical)
        )
        {
            count.ByLevel[(int)settlement.Level & 3]++;
            count.ElapsedUs += settlement.ElapsedUs;
        }
    }

    public void Refused(HelperSession session, KernelHash kernel, string verdict, string reason, long nowMs)
    {
        if (_refusals.Count >= WorkRefusal.KeptMax)
            _refusals.Dequeue();
        _refusals.Enqueue(
            new WorkRefusal(
                nowMs,
                session.Owner.ToString(),
                session.Name,
                kernel.IsNone ? "" : library.NameOf(kernel),
                verdict,
                reason
            )
        );
    }

    private sealed class KernelCount
    {
        public long[] ByLevel { get; } = new long[4];

        public long Failed { get; set; }

        public long ElapsedUs { get; set; }
    }
}
