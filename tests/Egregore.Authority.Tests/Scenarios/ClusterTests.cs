using Egregore.Scenarios.Clusters;

namespace Egregore.Scenarios.Tests;

public sealed class ClusterTests
{
    private static readonly ClusterSettings s_small = new()
    {
        Nodes = 4,
        Worlds = 4_000,
        Players = 40_000,
        Skew = 0,
    };

    private static readonly ClusterCosts s_light = new() { PlayerCpu = 0.0001, PlayerBytes = 220 };

    [Fact]
    public void An_even_load_adds_up_to_its_expected_cost()
    {
        var costs = new ClusterCosts();
        var day = ClusterRun.Run(s_small, costs, CancellationToken.None);
        var sent = s_small.Players * costs.PlayerBytes * 8 / (s_small.Nodes * s_small.Network * 1e6);
        Assert.InRange(day.Network, sent, 1.1 * sent);
        // Ten players each call once a second, so two calls rarely share a tick.
        Assert.InRange(day.Database * s_small.DatabaseCommits, 0.95 * s_small.Worlds, s_small.Worlds);
        // The number of players online ranges from a quarter at night to all of them.
        Assert.Equal(0.625 * s_small.Players, day.Players, s_small.Players * 0.001);
    }

    [Fact]
    public void A_failed_node_leaves_its_load_to_the_others()
    {
        var calm = ClusterRun.Run(s_small with { FailureDays = 1e6 }, new ClusterCosts(), CancellationToken.None);
        var rough = ClusterRun.Run(s_small with { FailureDays = 0.5 }, new ClusterCosts(), CancellationToken.None);
        Assert.Equal(0, calm.RecoverySeconds);
        Assert.InRange(rough.RecoverySeconds, 4.5, 60);
        Assert.True(rough.Cpu > 1.2 * calm.Cpu);
    }

    [Fact]
    public void The_report_says_what_breaks_first_and_can_be_run_again()
    {
        var day = ClusterRun.Run(s_small, s_light, CancellationToken.None);
        var report = new ClusterReport(s_small, [day]);
        var (bottleneck, players) = report.BreaksFirst();
        Assert.Equal("databases' commits", bottleneck);
        Assert.Equal(s_small.Players / day.Database, players);

        var words = report.Settings.ToCommandLine().Split(' ')[3..];
        Assert.True(ClusterSettings.TryParse(words, out var again, out _));
        Assert.Equal(report.ToJsonLine(), new ClusterReport(again, [day]).ToJsonLine());
        Assert.Equal(day.Cpu, ClusterRun.Run(again, s_light, CancellationToken.None).Cpu);
        Assert.False(ClusterSettings.TryParse(["--nodes", "1"], out _, out var error));
        Assert.Equal("--nodes must be 2 to 10000", error);
    }
}
