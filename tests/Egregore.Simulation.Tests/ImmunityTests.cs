using Egregore.Simulation.Immunity;

namespace Egregore.Simulation.Tests;

/// <summary>A short version of <c>egregore simulate immunity</c>.</summary>
public sealed class ImmunityTests
{
    [Fact]
    public void Cheats_are_caught_and_the_honest_left_alone_although_a_third_of_the_weight_lies()
    {
        var report = Run(
            new ImmunitySettings
            {
                Peers = 40,
                Seconds = 120,
                Cheats = 0.3,
            },
            runs: 2
        );
        Assert.Equal(1, report.ProvableCaught);
        Assert.InRange(report.ProvableP50Ms!.Value, 20, 300);
        Assert.InRange(report.ProvableP99Ms!.Value, 20, 1_000);
        Assert.InRange(report.OtherCaught!.Value, 0.95, 1);
        Assert.InRange(report.WitnessedP99Ms!.Value, 20, 3_000);
        Assert.Equal((0.0, 0.0), (report.HonestAccused, report.HonestPenalised));
        Assert.True(report.ColluderWeight[1] < report.ColluderWeight[0], "lies cost nothing");
    }

    [Fact]
    public void A_cheat_among_friends_is_proved_by_its_witnesses_within_three_seconds()
    {
        var settings = new ImmunitySettings
        {
            Peers = 24,
            Seconds = 30,
            Cheats = 0.5,
            Colluders = 0,
            Surrounded = 1,
            Truth = 0,
        };
        static CheatFigures[] Proved(ImmunityReport report) =>
            [.. report.Kinds.Where(kind => kind.Cheat is "Speed" or "Dash" or "Teleport")];

        var proved = Proved(Run(settings, runs: 1));
        Assert.Equal([1, 1, 1], proved.Select(kind => kind.Caught));
        Assert.All(proved, kind => Assert.InRange(kind.P50Ms, 20, 3_000));
        Assert.Equal([0, 0, 0], Proved(Run(settings with { Witnesses = 0 }, runs: 1)).Select(kind => kind.Caught));
    }

    [Fact]
    public void Truth_catches_teleports_by_its_places_if_no_witness_tells()
    {
        var settings = new ImmunitySettings
        {
            Peers = 24,
            Seconds = 40,
            Cheats = 0.5,
            Colluders = 0,
            Surrounded = 1,
            Witnesses = 0,
        };
        var teleport = Run(settings, runs: 1).Kinds.Single(kind => kind.Cheat == "Teleport");
        Assert.Equal(1, teleport.Caught);
    }

    [Fact]
    public void The_worst_links_make_nobody_a_cheat()
    {
        var settings = new ImmunitySettings
        {
            Peers = 20,
            Seconds = 300,
            Cheats = 0,
            Colluders = 0,
            Loss = 0.05,
            JitterMs = 100,
        };
        var report = Run(settings, runs: 1);
        Assert.Equal((0.0, 0.0, 0.0), (report.HonestTried, report.HonestAccused, report.HonestPenalised));
    }

    [Fact]
    public void Without_a_server_all_remove_the_same_cheats_and_nobody_else()
    {
        var settings = new ImmunitySettings
        {
            Peers = 40,
            Seconds = 120,
            Cheats = 0.3,
            Loss = 0.05,
            JitterMs = 100,
            Server = 0,
        };
        var report = Run(settings, runs: 2);
        var proved = report.Kinds.Where(kind => kind.Cheat is "Speed" or "Dash" or "Teleport").ToArray();
        Assert.Equal(3, proved.Length);
        Assert.All(proved, kind => Assert.Equal(kind.All, kind.Caught));
        Assert.Equal((0.0, 0), (report.HonestPenalised, report.HonestRemoved));
    }

    [Fact]
    public void The_same_seed_gives_the_same_report()
    {
        var settings = new ImmunitySettings
        {
            Peers = 20,
            Seconds = 30,
            Links = 6,
        };
        Assert.Equal(Run(settings, runs: 1).ToJsonLine(), Run(settings, runs: 1).ToJsonLine());
    }

    private static ImmunityReport Run(ImmunitySettings settings, int runs) =>
        ImmunityResult.Sum(
            [.. Enumerable.Range(1, runs).Select(seed => ImmunityRun.Run(settings with { Seed = (ulong)seed }))],
            settings.ToCommandLine()
        );
}
