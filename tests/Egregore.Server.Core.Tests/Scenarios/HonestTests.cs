using Egregore.Tools.Scenarios.Honesty;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary><c>egregore simulate honest</c>.</summary>
public sealed class HonestTests
{
    [Fact]
    public void Loss_stalls_and_accusations_remove_nobody() => Run(firstSeed: 1, seeds: 2, minutes: 2);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Nobody_is_removed_at_any_tick_rate_or_number_of_hostile_keys_with_or_without_links() =>
        Run(Soak.Seed, seeds: 40, minutes: 2);

    private static void Run(int firstSeed, int seeds, int minutes)
    {
        var report = HonestReport.Sum([
            .. Enumerable
                .Range(firstSeed, seeds)
                .AsParallel()
                .AsOrdered()
                .Select(seed => HonestRun.Run((ulong)seed, minutes)),
        ]);
        Assert.True(report is { Sanctioned: 0, Disconnected: 0, Stalls: > 0, Corrections: > 0 }, report.ToString());
    }
}
