namespace Egregore.Tools.Scenarios.Tests;

/// <summary>
/// Many peers on one core. It has its own class, so that it runs in parallel with the other scenarios.
/// </summary>
public sealed class CrowdTests
{
    [Fact]
    [Trait("Suite", "Soak")]
    public void A_thousand_peers_run_too()
    {
        var report = SimulationRunner.Run(
            new SimulationSettings
            {
                Seed = 1,
                Peers = 1_000,
                Messages = 5,
                RatePerSecond = 5,
                WarmupMs = 6_000,
                DrainMs = 4_000,
                AreaBlocks = 700,
            }
        );
        Assert.True(report.Passed, report.ToString());
        Assert.Equal(1_000, report.Peers);
    }
}
