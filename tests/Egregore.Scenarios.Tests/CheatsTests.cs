using Egregore.Scenarios.Cheats;

namespace Egregore.Scenarios.Tests;

/// <summary><c>egregore simulate cheats</c>.</summary>
public sealed class CheatsTests
{
    [Fact]
    public void Early_and_late_inputs_reach_a_prize_no_sooner_than_the_window_allows()
    {
        var report = Run("--games prize --authority server --cheaters late-inputs,burst,first-state,silent", seeds: 3);
        Check(report, report.GainMax <= 1.02);
        // The window is a real gain, which shows that the measure can find one.
        Check(report, report.GainWindowRow!.Gain.Mean is > 1.02 and < 1.06);
        AssertLawful(report);
    }

    [Fact]
    public void Decoys_are_drawn_where_they_act_and_stuns_hold()
    {
        var report = Run(
            "--games platformer --authority hybrid --cheaters decoy,masked-decoy,skewed-stream,ignore-stun,reload-stun",
            seeds: 1
        );
        Check(report, report is { GainMax: <= 1.02, DecoyUnitsP99: <= 1, Triggers: > 0 });
        AssertLawful(report);
    }

    [Fact]
    public void Shots_that_hit_on_screen_hit_on_the_server()
    {
        var report = Run("--games shooter --authority hybrid --cheaters honest", seeds: 1);
        // One seed has about 20 different shots, too few for a share of 5 %. The far network has a test of its own.
        Check(report, report.ShotsMissedNear <= 0.02);
        // Swapping the seats of two honest players changes nothing.
        Assert.All(report.Rows, row => Assert.Equal(1, row.Gain.Mean));
    }

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData("coins")]
    [InlineData("platformer")]
    [InlineData("skirmish")]
    [InlineData("arena")]
    [InlineData("shooter")]
    [InlineData("prize")]
    public void All_cheaters_gain_nothing_beyond_the_window(string game)
    {
        var report = Run($"--games {game}", seeds: 4);
        Check(report, report.GainMax <= 1.02);
        // Where players stream under both authorities, the two gains are estimates of the same number.
        var window = report.Rows.Where(row => row.IsWithinWindow).ToLookup(row => row.Authority, row => row.Gain);
        Check(report, window["hybrid"].Max(gain => gain.Low) <= window["server"].Max(gain => gain.High));
        AssertLawful(report);
    }

    // docs/internals/cheats.md lists the cheaters and games that miss this target.
    [Fact]
    [Trait("Suite", "Full")]
    public void A_forged_stream_is_drawn_within_a_unit_of_the_truth()
    {
        var report = Run(
            "--games coins,arena,shooter,prize --authority hybrid --cheaters isolated,decoy,masked-decoy,"
                + "blinking-decoy,sparse-stream,choppy-stream,delayed-stream,skewed-stream,fake-lag",
            seeds: 4
        );
        Check(report, report.DecoyUnitsP99 <= 1);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Few_shots_miss_on_a_far_network_under_either_authority()
    {
        var report = Run("--games shooter --cheaters honest", seeds: 80);
        Check(report, report is { ShotsMissedNear: <= 0.02, ShotsMissedFar: <= 0.05 });
    }

    [Fact]
    public void The_interval_is_that_of_paired_seeds()
    {
        // The differences from a ratio of 1.1 are -1, 0 and 1, and Student's t is 4.30.
        Assert.Equal(new Gain(0.852, 1.1, 1.348), Gain.Of([(10, 10), (11, 10), (12, 10)]));
        Assert.Equal(new Gain(2, 2, 2), Gain.Of([(2, 1), (200, 100)]));
    }

    [Theory]
    [InlineData("--games chess", "--games takes one or more of coins,")]
    [InlineData("--authority", "--authority takes one or more of server,hybrid")]
    [InlineData("--peers 3", "--peers is no option")]
    public void A_wrong_option_is_explained(string arguments, string expected)
    {
        Assert.False(CheatsSettings.TryParse(arguments.Split(' '), out _, out var error));
        Assert.StartsWith(expected, error, StringComparison.Ordinal);
    }

    private static void AssertLawful(CheatsReport report) =>
        Check(report, report is { HonestSanctioned: 0, IllegalSteps: 0, TriggersMissed: 0 });

    private static void Check(CheatsReport report, bool holds) => Assert.True(holds, report.ToString());

    private static CheatsReport Run(string arguments, int seeds)
    {
        Assert.True(CheatsSettings.TryParse(arguments.Split(' '), out var settings, out var error), error);
        return CheatsResult.Sum([.. Enumerable.Range(1, seeds).Select(seed => settings.Run((ulong)seed))]);
    }
}
