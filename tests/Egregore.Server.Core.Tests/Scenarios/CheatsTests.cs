using Egregore.Tools.Scenarios.Cheats;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary><c>egregore simulate cheats</c>.</summary>
public sealed class CheatsTests
{
    public static TheoryData<string> Cheaters => [.. CheatPin.Best.Select(pin => pin.Cheater)];

    [Fact]
    public void Early_and_late_inputs_reach_a_prize_no_sooner()
    {
        var report = Run("--games prize --links off --cheaters late-inputs,backdated,burst,first-state", seeds: 2);
        Check(report, report.GainMax <= 1.02);
    }

    /// <summary>The margin is a real gain, which shows that the measurements can find one.</summary>
    [Fact]
    public void A_client_without_a_margin_gains_little()
    {
        var report = Run("--games prize --links off --cheaters zero-margin", seeds: 13);
        Check(report, report is { GainMax: > 1 and <= 1.02, HeadStartMs: > 0 and <= 30 });
    }

    [Fact]
    public void A_shot_that_is_an_input_hits_a_peeker_where_a_link_has_shown_it()
    {
        // The gain is 0 if either player never hits.
        var row = Assert.Single(Run("--games corner --links on --cheaters zero-margin", seeds: 8).Rows);

        Assert.InRange(row.Gain.Mean, 0.5, 1.5);
    }

    [Fact]
    public void A_peek_within_one_packet_wins_nothing()
    {
        var report = Run("--games corner --links off --cheaters cover", seeds: 1);
        Check(report, report is { GainMax: <= 1, CoverTwinVisible: > 0 });
        // No hit comes from cover.
        Check(report, report.GainMax == 0 || report.CoverVisible >= report.CoverTwinVisible / 2);
    }

    [Fact]
    public void Decoys_are_drawn_where_they_act_and_stuns_hold()
    {
        var report = Run(
            "--games platformer --links on --cheaters decoy,future-decoy,ignore-stun,reload-stun",
            seeds: 1
        );
        Check(report, report is { GainMax: <= 1.02, DecoyUnitsP99: <= 1, Triggers: > 0 });
    }

    [Fact]
    public void Shots_that_hit_on_screen_hit_on_the_server()
    {
        var report = Run("--games shooter --links on --cheaters honest", seeds: 1);
        // One seed has about 20 different shots, too few for a share of 5 %. The far network has a test of its own.
        Check(report, report.ShotsMissedNear <= 0.02);
        // Swapping the seats of two honest players changes nothing.
        Assert.All(report.Rows, row => Assert.Equal(1, row.Gain.Mean));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Forged_digests_change_no_hit_and_cost_the_rival_nothing()
    {
        var report = Run("--games fight --links on --cheaters deaf,wrong-hash,desynchronized,no-acks", seeds: 1);
        Check(report, report.Rows.All(row => row is { Gain.Mean: 1, HeadStartMs: 0, Contradictions: 0 }));
        Check(report, report.Rows.All(row => row.RivalLoad!.ServerBytesPerSecond <= 1_000));
    }

    [Fact]
    public void The_server_covers_for_a_stream_that_leaves_out_its_attacks()
    {
        var report = Run("--games fight --cheaters withhold-decisive", seeds: 1);
        Check(report, report is { VictimDelayMs: <= 5, Rows: [_, { Contradictions: 0 }] });
    }

    [Fact]
    public void A_decoy_between_snapshots_or_in_the_future_hides_no_turn()
    {
        var report = Run("--games reflex --cheaters gapped-decoy,future-decoy", seeds: 1);
        Check(report, report.VictimDelayMs <= 5);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Without_links_a_cheater_gains_only_the_margin()
    {
        var report = Run("--games fight --links off --cheaters zero-margin", CheatPin.Seeds);
        Check(report, report.RatedHeadStartMs is > 0 and <= 6);
    }

    /// <summary>Each feint doubles the rival's distrust. A distrusted cheater still listens.</summary>
    [Fact]
    [Trait("Suite", "Full")]
    public void Few_feints_reach_the_rival()
    {
        var report = Run("--games fight --links on --cheaters listener,feint,feint-redial", seeds: 1);
        Check(report, report.GainFight / report.Rows[0].Gain.Mean is > 1 and <= 1.2);
    }

    [Fact]
    public void In_football_a_wrong_hash_changes_no_kick_and_a_decoy_no_hash()
    {
        var report = Run("--games football --links on --cheaters wrong-hash,decoy-decisive", seeds: 1);
        Check(
            report,
            report.Rows is [{ Cheater: "decoy-decisive", Contradictions: > 0 }, { Gain.Mean: 1, Contradictions: 0 }]
        );
    }

    [Fact]
    public void Every_cheater_has_a_pin()
    {
        // The error ends with all names.
        Assert.False(CheatsSettings.TryParse(["--cheaters"], out _, out var error));
        Assert.Equal(
            error.Split(' ')[^1].Split(',').Order(),
            CheatPin.Best.Select(pin => pin.Cheater).Append("honest").Order()
        );
    }

    [Theory]
    [Trait("Suite", "Full")]
    [MemberData(nameof(Cheaters))]
    public void A_cheater_gains_no_more_than_its_pin_in_its_best_game(string cheater)
    {
        var pin = CheatPin.Best.Single(pin => pin.Cheater == cheater);
        var report = Run($"--cheaters {cheater} --games {pin.Game} --links {pin.Links}", CheatPin.Seeds);
        AssertPinned(Assert.Single(report.Rows));
    }

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData("coins")]
    [InlineData("platformer")]
    [InlineData("arena")]
    [InlineData("shooter")]
    [InlineData("prize")]
    [InlineData("corner")]
    [InlineData("reflex")]
    public void No_gain_has_grown_in_a_replicated_game(string game) => RunAllCheaters(game);

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData("football")]
    [InlineData("fight")]
    [InlineData("skirmish")]
    [InlineData("scramble")]
    public void No_gain_has_grown_in_a_game_with_rollback(string game) => RunAllCheaters(game);

    /// <remarks>With links, <c>backdated</c> also withholds its signatures, and its gain has a pin.</remarks>
    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData("--cheaters deaf,wrong-hash,desynchronized,no-acks,old-acks,server-lag")]
    [InlineData("--cheaters backdated --links off")]
    public void No_forged_digest_and_no_constant_lag_to_the_server_wins_a_fight(string cheaters)
    {
        var report = Run($"--games fight {cheaters}", seeds: 13);
        Check(report, report.GainFight <= 1.02);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_forged_stream_is_drawn_within_a_unit_of_the_server()
    {
        var report = Run(
            "--games coins,arena,shooter --links on --cheaters listener,decoy,gapped-decoy,future-decoy,"
                + "choppy-stream,slow-stream",
            seeds: 4
        );
        Check(report, report.DecoyUnitsP99 <= 1);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public void Few_shots_miss_on_a_far_network_with_or_without_links()
    {
        var report = Run("--games shooter --cheaters honest", seeds: 80);
        Check(report, report is { ShotsMissedNear: <= 0.02, ShotsMissedFar: <= 0.05 });
    }

    [Fact]
    public void The_confidence_interval_is_computed_from_paired_seeds()
    {
        // The differences from a ratio of 1.1 are -1, 0 and 1, and Student's t is 4.30.
        Assert.Equal(new Gain(0.852, 1.1, 1.348), Gain.Of([(10, 10), (11, 10), (12, 10)]));
        Assert.Equal(new Gain(2, 2, 2), Gain.Of([(2, 1), (200, 100)]));
    }

    [Theory]
    [InlineData("--games chess", "--games takes one or more of coins,")]
    [InlineData("--links", "--links takes one or more of off,on")]
    [InlineData("--peers 3", "--peers is not an option")]
    public void An_invalid_option_is_explained(string arguments, string expected)
    {
        Assert.False(CheatsSettings.TryParse(arguments.Split(' '), out _, out var error));
        Assert.StartsWith(expected, error, StringComparison.Ordinal);
    }

    private static void RunAllCheaters(string game) =>
        Assert.All(Run($"--games {game}", CheatPin.Seeds).Rows, AssertPinned);

    private static void AssertPinned(CheatRow row)
    {
        var pin = CheatPin
            .Best.Concat(CheatPin.Others)
            .SingleOrDefault(pin =>
                (pin.Cheater, pin.Game, pin.Links == "on") == (row.Cheater, row.Game, row.HasLinks)
            );
        // The means of so few seeds are noisy, so without a pin only a statistically significant gain fails.
        var hasGrown = pin is null
            ? row.Gain.Low > 1.02 || row.HeadStartMs > 30
            : row.Gain.Mean > pin.Gain || row.HeadStartMs > pin.HeadStartMs;
        Assert.False(
            hasGrown,
            $"{row}\nexceeds {pin?.ToString() ?? "what needs no pin"}. See docs/internals/cheats.md."
        );
    }

    private static void Check(CheatsReport report, bool holds) => Assert.True(holds, report.ToString());

    /// <summary>Plays the matches, and checks before anything else that no honest player was punished.</summary>
    private static CheatsReport Run(string arguments, int seeds)
    {
        Assert.True(CheatsSettings.TryParse(arguments.Split(' '), out var settings, out var error), error);
        var results = new CheatsResult[seeds];
        Parallel.For(0, seeds, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, i =>
            results[i] = settings.Run((ulong)i + 1)
        );
        var report = CheatsResult.Sum(results);
        Check(report, report is { HonestSanctioned: 0, HonestDesynchronized: 0, HonestDistrustedNear: 0 });
        Check(report, report.TriggersMissed == 0);
        return report;
    }
}
