using Egregore.Tools.Scenarios.Immunity;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary>A short version of <c>egregore simulate immunity</c>.</summary>
public sealed class ImmunityTests
{
    /// <summary>The server has evidence of its own: its clock, a signature, or the game's judgement.</summary>
    private static readonly Cheat[] Sanctioned = [Cheat.Speed, Cheat.Forge, Cheat.Clairvoyance];

    /// <summary>Neighbours find their streams false, and fall back to the server's copies.</summary>
    private static readonly Cheat[] Isolated = [Cheat.Speed, Cheat.Forge, Cheat.Withhold];

    /// <summary>One cheater of each kind.</summary>
    private static readonly ImmunitySettings EachKind = new()
    {
        Peers = 20,
        Seconds = 55,
        Cheats = 0.31,
        Colluders = 0,
    };

    [Fact]
    public void Cheaters_are_caught_and_honest_players_are_not() => RunEachKind(EachKind);

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(10)]
    [InlineData(60)]
    public void Only_cheaters_are_caught_at_every_tick_rate(int tickRateHz) =>
        RunEachKind(EachKind with { TickRateHz = tickRateHz });

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(10)]
    [InlineData(60)]
    public void A_third_of_liars_fails_at_other_tick_rates_too(int tickRateHz) =>
        Only_cheaters_are_caught_although_a_third_of_the_voting_weight_lies(tickRateHz);

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(20)]
    public void Only_cheaters_are_caught_although_a_third_of_the_voting_weight_lies(int tickRateHz)
    {
        var report = Run(
            new ImmunitySettings
            {
                Peers = 40,
                Cheats = 0.3,
                TickRateHz = tickRateHz,
            }
        );
        AssertAll(report, Sanctioned, kind => kind.Sanctioned == kind.All);
        AssertAll(report, Isolated, kind => kind.Direct <= 0.1);
        AssertAll(report, [Cheat.None], kind => kind is { Sanctioned: 0, LostWeight: 0 });
    }

    [Fact]
    public void Slander_costs_its_victims_no_reputation()
    {
        var report = Run(
            new ImmunitySettings
            {
                Peers = 20,
                Seconds = 25,
                Cheats = 0,
                Sybils = 4,
            }
        );
        AssertAll(report, [Cheat.None], kind => kind is { Flagged: > 0, Sanctioned: 0, LostWeight: 0 });
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Bad_links_cause_no_false_convictions() => RunOnTheWorstLinks(tickRateHz: 60, seconds: 30);

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(60)]
    public void The_worst_links_convict_nobody(int tickRateHz) => RunOnTheWorstLinks(tickRateHz, seconds: 300);

    [Fact]
    [Trait("Suite", "Full")]
    public void Without_a_server_neighbours_vote_a_speed_hacker_out_and_report_it_later() =>
        RunWithoutServer(EachKind with { Seconds = 40 });

    [Fact]
    [Trait("Suite", "Full")]
    public void Without_a_server_a_third_of_the_weight_cannot_change_that() =>
        RunWithoutServer(
            new ImmunitySettings
            {
                Peers = 40,
                Seconds = 60,
                Cheats = 0.3,
            }
        );

    [Fact]
    [Trait("Suite", "Full")]
    public void The_same_seed_gives_the_same_report()
    {
        var settings = new ImmunitySettings { Peers = 20, Seconds = 22 };
        Assert.Equal(Run(settings).ToJsonLine(), Run(settings).ToJsonLine());
    }

    private static void RunEachKind(ImmunitySettings settings)
    {
        var report = Run(settings);
        AssertAll(report, Sanctioned, kind => kind.Sanctioned == kind.All && kind.LostWeight == kind.All);
        AssertAll(report, Isolated, kind => kind.Direct <= 0.1);
        AssertAll(report, [Cheat.Speed, Cheat.Withhold], kind => kind.Reported == kind.All);
        AssertAll(report, [Cheat.Forge], kind => kind.Proved == kind.All);
        AssertAll(report, [Cheat.Spam, Cheat.Aim], kind => kind.Flagged == kind.All);
        AssertAll(report, [Cheat.None], kind => kind is { Direct: > 0.2, Flagged: 0, Sanctioned: 0, LostWeight: 0 });
    }

    private static void RunOnTheWorstLinks(int tickRateHz, int seconds)
    {
        var report = Run(
            new ImmunitySettings
            {
                Peers = 20,
                Seconds = seconds,
                TickRateHz = tickRateHz,
                Cheats = 0,
                Colluders = 0,
                Loss = 0.05,
                JitterMs = 100,
            }
        );
        AssertAll(report, [Cheat.None], kind => kind is { Flagged: 0, Sanctioned: 0, LostWeight: 0 });
    }

    private static void RunWithoutServer(ImmunitySettings settings)
    {
        var report = Run(settings with { Loss = 0.05, JitterMs = 100, Server = 0 });
        AssertAll(report, [Cheat.Speed], kind =>
            kind.Direct == 0 && kind.VotedOut == kind.All && kind.Reported == kind.All && kind.Sanctioned == kind.All
        );
        AssertAll(report, [Cheat.None], kind => kind is { VotedOut: 0, Sanctioned: 0, LostWeight: 0 });
    }

    /// <summary>A failure shows all metrics, and the command that replays the run.</summary>
    private static void AssertAll(ImmunityReport report, Cheat[] cheats, Func<PlayerFigures, bool> holds)
    {
        foreach (var cheat in cheats)
            Assert.True(holds(report.Kinds.Single(kind => kind.Cheat == cheat.ToString())), $"{cheat}\n{report}");
    }

    private static ImmunityReport Run(ImmunitySettings settings) =>
        ImmunityResult.Sum([ImmunityRun.Run(settings)], $"{settings.ToCommandLine()} --seeds 1");
}
