using Egregore.Tools.Scenarios.Sharing;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary>A short version of <c>egregore simulate content</c>.</summary>
public sealed class SharingTests
{
    private static readonly SharingSettings Village = new()
    {
        Peers = 40,
        Assets = 8,
        WarmupMs = 8_000,
    };

    [Fact]
    [Trait("Suite", "Full")]
    public void Shared_assets_soon_reach_every_library()
    {
        var report = Run(Village, runs: 2);
        Assert.True(report.Passed, report.ToString());
        Assert.InRange(report.ContentConsensusP50Ms, 40, 350);
        Assert.InRange(report.ContentConsensusP99Ms, 40, 500);
        Assert.InRange(report.ContentStateP50Ms, 20, 150);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void A_third_of_liars_gets_nothing_accepted_and_blocks_nothing() => RunWithLiars(runs: 1);

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_third_of_liars_fails_with_other_seeds_too() => RunWithLiars(runs: 3);

    [Fact]
    [Trait("Suite", "Full")]
    public void Players_find_assets_that_their_libraries_have_evicted()
    {
        var report = Run(Village with { Assets = 1, Old = 40, Room = 10, Seeks = 10, ChurnMs = 2_000 }, runs: 1);
        Assert.True(report.Passed, report.ToString());
        Assert.InRange(report.Seeks, 5, 10);
        Assert.Equal(report.Seeks, report.Found);
    }

    [Fact]
    public void The_same_seed_gives_the_same_report()
    {
        var settings = Village with { Peers = 12, Malicious = 0.3, Assets = 3 };
        Assert.Equal(Run(settings, runs: 1).ToJsonLine(), Run(settings, runs: 1).ToJsonLine());
    }

    [Fact]
    public void Specialists_get_only_their_kind_and_super_peers_store_more() =>
        RunWithRoles(peers: 20, seeks: 4, specialists: 0.1);

    [Fact]
    [Trait("Suite", "Soak")]
    public void In_a_large_network_super_peers_take_most_of_the_hash_tables_load()
    {
        var (peer, superPeer) = RunWithRoles(peers: 300, seeks: 40, specialists: 0.5);
        Assert.InRange(peer.Kept, 1, superPeer.Kept / 4);
        Assert.True(superPeer.Queries > 4 * peer.Queries);
    }

    private static (SharingRole Peer, SharingRole SuperPeer) RunWithRoles(int peers, int seeks, double specialists)
    {
        var settings = Village with { Peers = peers, Assets = 5, IntervalMs = 100, Old = 30, Room = 3, Seeks = seeks };
        var report = Run(settings with { SuperPeers = 0.05, Specialists = specialists }, runs: 1);
        Assert.True(report.Passed && report.Found == seeks, report.ToString());
        var (peer, specialist, superPeer) = (report.Roles[0], report.Roles[1], report.Roles[2]);
        Assert.Equal((5, 1, 0), (peer.Accepted, specialist.Accepted, specialist.Foreign));
        Assert.True(specialist.Kept < peer.Kept && peer.Kept < superPeer.Kept, report.ToString());
        return (peer, superPeer);
    }

    private static void RunWithLiars(int runs)
    {
        var report = Run(Village with { Malicious = 0.33, Loss = 0.02 }, runs);
        Assert.True(report.Passed, report.ToString());
        Assert.Equal((8 * runs, 8 * runs), (report.Assets, report.Attacks));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void A_contest_ranks_by_quality_whatever_a_thousand_fresh_keys_do()
    {
        var report = Run(Village with { Entries = 16, Fresh = 1_000 }, runs: 1);
        Assert.True(report.Passed, report.ToString());
        Assert.InRange(report.ContestCorrelation!.Value, 0.9, 1);
    }

    private static SharingReport Run(SharingSettings settings, int runs) =>
        SharingResult.Sum(
            [.. Enumerable.Range(1, runs).Select(seed => SharingRun.Run(settings with { Seed = (ulong)seed }))],
            settings.ToCommandLine()
        );
}
