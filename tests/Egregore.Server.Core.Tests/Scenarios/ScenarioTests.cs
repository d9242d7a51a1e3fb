namespace Egregore.Tools.Scenarios.Tests;

/// <summary>
/// The mesh's targets, on the production server and client. A run also fails if the server corrects or penalises an
/// honest player. A failing run prints its metrics and the command that replays it.
/// </summary>
public sealed class ScenarioTests
{
    private static readonly SimulationSettings Small = new()
    {
        Peers = 24,
        AreaBlocks = 100,
        Messages = 60,
        DrainMs = 5_000,
    };

    [Theory]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(60)]
    [Trait("Suite", "Full")]
    public void Gossip_reaches_everyone_at_every_tick_rate(int tickRateHz)
    {
        var report = Run(Small with { Seed = (ulong)tickRateHz, TickRateHz = tickRateHz });
        Assert.Equal((60, 1), (report.Messages, report.Delivered));
    }

    [Fact]
    public void Gossip_survives_messages_that_links_drop() => Run(Small with { Loss = 0, Drop = 0.02 });

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(1, 0, 0, SimulationRunner.P99MaxMs)]
    [InlineData(2, 0, 0.02, SimulationRunner.P99WithLossMaxMs)]
    [InlineData(3, 0.02, 0, SimulationRunner.P99WithLossMaxMs)]
    public void Gossip_reaches_everyone_in_time(ulong seed, double loss, double drop, double p99MaxMs)
    {
        var report = Run(
            new SimulationSettings
            {
                Seed = seed,
                Loss = loss,
                Drop = drop,
            }
        );
        Assert.Equal(200, report.Messages);
        Assert.InRange(report.Delivered!.Value, SimulationRunner.DeliveredMin, 1);
        Assert.InRange(report.P99Ms!.Value, 1, p99MaxMs);
        Assert.InRange(report.CopiesMean!.Value, 1, 10);
    }

    [Fact]
    public void A_newcomer_finds_a_link_although_its_neighbours_are_full() =>
        Assert.Equal(1, SimulationRunner.Run(Small with { Seed = 1_069, Messages = 40 }).Delivered);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Gossip_meets_its_targets_over_two_hundred_seeds()
    {
        var failed = Enumerable
            .Range(1_000, 200)
            .AsParallel()
            .WithDegreeOfParallelism(2)
            .Select(seed => Small with { Seed = (ulong)seed, Messages = 40 })
            .Select(settings => settings.Seed % 2 == 0 ? settings with { Loss = 0, Drop = 0.02 } : settings)
            .Select(settings => SimulationRunner.Run(settings))
            .Where(report => !report.Passed)
            .ToList();
        Assert.True(failed.Count == 0, string.Join('\n', failed));
    }

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(Scenario.Partition)]
    [InlineData(Scenario.Churn)]
    [InlineData(Scenario.Latency)]
    public void A_hundred_peers_meet_the_other_targets(Scenario scenario) =>
        Run(new SimulationSettings { Scenario = scenario });

    [Theory]
    [InlineData(1, 10)]
    [InlineData(2, 20)]
    [InlineData(3, 60)]
    [Trait("Suite", "Full")]
    public void Halves_that_were_partitioned_for_thirty_seconds_converge_within_five(ulong seed, int tickRateHz)
    {
        var report = Run(Small with { Seed = seed, Scenario = Scenario.Partition, TickRateHz = tickRateHz });
        Assert.InRange(report.HealS!.Value, 0, SimulationRunner.HealMaxS);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Suite", "Full")]
    public void Remaining_peers_miss_nothing_during_churn(ulong seed) =>
        Run(Small with { Seed = seed, Scenario = Scenario.Churn, Messages = 160 });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Peer_to_peer_latency_is_lower_than_through_the_server(ulong seed)
    {
        var report = Run(Small with { Seed = seed, Scenario = Scenario.Latency });
        Assert.InRange(report.Ratio!.Value, SimulationRunner.RatioMin, 10);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Suite", "Full")]
    public void Duplicates_reorder_replay_and_liars_break_no_invariant(ulong seed) =>
        Run(Small with { Seed = seed, Duplicate = 0.02, Reorder = 0.1, Replay = 0.02, Liars = 0.1 });

    [Fact]
    public void Pairs_without_a_direct_path_are_relayed() => Run(Small with { Blocked = 0.2, Firewalled = 0.1 });

    [Theory]
    [InlineData(Scenario.Gossip)]
    [InlineData(Scenario.Partition)]
    public void The_mesh_keeps_working_without_the_server(Scenario scenario) =>
        Run(Small with { Seed = 3, Scenario = scenario, ServerGone = true });

    /// <summary>A known limit: the server introduces only players who see each other.</summary>
    [Fact]
    public void Players_far_out_of_sight_do_not_get_each_others_gossip()
    {
        var report = SimulationRunner.Run(Small with { Peers = 8, AreaBlocks = 3_000 });
        Assert.InRange(report.Delivered!.Value, 0, 0.5);
    }

    private static SimulationReport Run(SimulationSettings settings)
    {
        var report = SimulationRunner.Run(settings);
        Assert.True(report.Passed, report.ToString());
        return report;
    }
}
