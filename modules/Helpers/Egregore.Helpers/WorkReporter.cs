using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>Makes a <see cref="WorkReport"/>. Thread-safe.</summary>
internal sealed class WorkReporter(WorkService host, HelpersOptions options)
{
    private const int HelpersMax = 200;

    // Rates are computed from this many samples, which are at least half a second apart.
    private const int SamplesMax = 60;
    private const long SampleEveryUs = 500_000;

    // The assumed price of a server core for an hour, in credits. As a helper, such a core earns about 21,600.
    private const double CoreHourCredits = 40_000;
    private const double HourUs = 3_600e6;

    private readonly List<(long AtUs, long Submitted, ulong FuelPaid, long Paid)> _samples = [default];
    private double _submittedPerSecond;

    public WorkReport Report() =>
        host.Read(
            (coordinator, nowUs) =>
                new WorkReport(
                    options.Enabled,
                    Stats(coordinator, nowUs),
                    [.. coordinator.Kernels.Select(Describe).OrderBy(kernel => kernel.Name, StringComparer.Ordinal)],
                    [
                        .. host
                            .Sessions.OrderBy(session => session.SinceMs)
                            .Take(HelpersMax)
                            .Select(one => Describe(one, coordinator.StandingOf(one.Entry!.Profile.Owner, nowUs)!)),
                    ],
                    [.. host.Refusals]
                )
        );

    private WorkStats Stats(WorkCoordinator coordinator, long nowUs)
    {
        var counters = coordinator.Counters;
        if (nowUs - _samples[^1].AtUs >= SampleEveryUs)
        {
            _submittedPerSecond = (counters.Submitted - _samples[^1].Submitted) * 1e6 / (nowUs - _samples[^1].AtUs);
            _samples.Add((nowUs, counters.Submitted, counters.FuelPaid, counters.Paid));
            if (_samples.Count > SamplesMax)
                _samples.RemoveAt(0);
        }

        var hours = Math.Max(1, nowUs - _samples[0].AtUs) / HourUs;
        // Until it has run a task, the server is assumed to compute 6,000 fuel a microsecond.
        var serverUsPerFuel = counters.ServerFuel == 0 ? 1 / 6_000.0 : counters.ServerUs / (double)counters.ServerFuel;
        return new WorkStats(
            coordinator.HelperCount,
            coordinator.ParkedCount,
            coordinator.TaskCount,
            counters.Submitted,
            _submittedPerSecond,
            counters.ByLevel[(int)FailoverLevel.Peer],
            counters.ByLevel[(int)FailoverLevel.AnotherPeer],
            counters.ByLevel[(int)FailoverLevel.Cloud],
            counters.ByLevel[(int)FailoverLevel.Server],
            counters.Hedges,
            counters.HelperAudits + counters.ServerAudits,
            (counters.Hedges + counters.HelperAudits) / Math.Max(1.0, counters.Leases),
            counters.Late,
            counters.Wrong,
            counters.Forged,
            counters.Bans,
            counters.RolledBack,
            counters.Failed,
            (counters.Paid - _samples[0].Paid) / 1e6 / hours,
            (counters.FuelPaid - _samples[0].FuelPaid) * serverUsPerFuel / HourUs * CoreHourCredits / hours
        );
    }

    private static KernelInfo Describe(KernelEntry kernel) =>
        new(
            kernel.Manifest.Name,
            kernel.Manifest.Hash.ToString(),
            kernel.Manifest.Class.ToString().ToLowerInvariant(),
            [.. kernel.ByLevel],
            kernel.Failed,
            Math.Round(kernel.ElapsedUs / 1_000.0 / Math.Max(1, kernel.ByLevel.Sum()), 3)
        );

    private static HelperInfo Describe(HelperSession session, WorkStanding standing)
    {
        var (profile, speeds) = (session.Entry!.Profile, session.Entry.Speeds.ToList());
        return new HelperInfo(
            profile.Owner.ToString(),
            session.Name,
            profile.Tier == HelperTier.Cloud ? "cloud" : "peer",
            profile.Slots,
            session.SinceMs,
            Mean(standing.Kernels.Select(kernel => kernel.Trust / 1_000.0)),
            Mean(speeds.Select(speed => speed.FuelPerUs ?? 0)),
            Mean(speeds.Select(speed => speed.LatencyUs / 1_000)),
            Mean(speeds.Select(speed => speed.JitterUs / 1_000)),
            standing.Kernels.Sum(kernel => kernel.Accepted),
            standing.Kernels.Sum(kernel => kernel.Late),
            standing.Kernels.Sum(kernel => kernel.Wrong),
            standing.Balance / 1e6,
            standing.BannedMs / 1e3,
            standing.Reason
        );

        static double Mean(IEnumerable<double> values) => Math.Round(values.DefaultIfEmpty().Average(), 3);
    }
}
