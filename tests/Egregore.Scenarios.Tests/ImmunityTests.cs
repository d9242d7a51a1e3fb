using Egregore.Scenarios.Immunity;

namespace Egregore.Scenarios.Tests;

/// <summary>A short version of <c>egregore simulate immunity</c>.</summary>
public sealed class ImmunityTests
{
    private static readonly Cheat[] Provable = [Cheat.Speed, Cheat.Dash, Cheat.Teleport];

    /// <summary>The server has evidence of its own: a signature, its clock, or the game's judgement.</summary>
    private static readonly Cheat[] Penalised = [.. Provable, Cheat.Equivocate, Cheat.Pace, Cheat.Clairvoyance];

    /// <summary>These leave no proof, so they must have no effect.</summary>
    private static readonly Cheat[] Unprovable = [Cheat.Fly, Cheat.NoClip, Cheat.Withhold, Cheat.Delay];

    /// <summary>One cheater of each kind, and as many honest players.</summary>
    private static readonly ImmunitySettings EachKind = new()
    {
        Peers = 24,
        Seconds = 55,
        Cheats = 0.5,
        Colluders = 0,
    };

    [Fact]
    public void Cheats_are_caught_and_the_honest_left_alone() => RunEachKind(tickRateHz: 20);

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(10)]
    [InlineData(60)]
    public void Cheats_are_caught_and_the_honest_left_alone_at_every_tick_rate(int tickRateHz) =>
        RunEachKind(tickRateHz);

    private static void RunEachKind(int tickRateHz)
    {
        var report = Run(EachKind with { TickRateHz = tickRateHz });
        AssertCaughtOrHarmless(report);
        // At 60 Hz, a server feed often ends the second story before a neighbour has a proof of it.
        if (tickRateHz < 60)
            AssertCaught(report, Penalised);
        Check(report, report.IllegalSteps == 0);
        Assert.All(Of(report, Cheat.Spam, Cheat.Aim), kind => Check(report, kind.Flagged == kind.All));
        Check(report, report is { HonestAccused: 0, HonestPenalised: 0 });
    }

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(60)]
    public void Cheats_are_caught_and_the_honest_left_alone_although_a_third_of_the_weight_lies(int tickRateHz)
    {
        var report = Run(
            new ImmunitySettings
            {
                Peers = 40,
                Cheats = 0.3,
                TickRateHz = tickRateHz,
            },
            runs: 2
        );
        AssertCaughtOrHarmless(report);
        Check(report, report.IllegalSteps == 0);
        Check(report, report is { ProvableP50Ms: >= 20 and <= 400, ProvableP99Ms: <= 2_000 });
        Check(report, report.HonestPenalised == 0);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Slander_penalises_nobody()
    {
        var report = Run(
            new ImmunitySettings
            {
                Peers = 20,
                Seconds = 60,
                Cheats = 0,
                Sybils = 4,
            }
        );
        Check(report, report is { HonestAccused: > 0, HonestPenalised: 0 });
    }

    [Fact]
    public void Cheaters_that_hide_from_honest_players_make_no_illegal_step()
    {
        var report = Run(EachKind with { Seconds = 30, Surrounded = 1 });
        Check(report, report is { IllegalSteps: 0, HonestPenalised: 0 });
    }

    /// <summary>Others draw them at most one block farther from the server's position than honest players.</summary>
    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(10, 0)]
    [InlineData(20, 0)]
    [InlineData(60, 0)]
    [InlineData(20, 1)]
    public void Cheaters_without_a_proof_are_drawn_where_they_are(int tickRateHz, int surrounded)
    {
        // A run has one cheater of each kind, whose percentile depends on a few encounters.
        var report = Run(EachKind with { TickRateHz = tickRateHz, Surrounded = surrounded }, runs: 12);
        Assert.All(Of(report, surrounded == 0 ? Unprovable : [.. Provable, .. Unprovable]), kind =>
            Check(report, kind.ErrorP90Blocks <= report.HonestErrorP90Blocks + 1)
        );
    }

    [Fact]
    public void Bad_links_make_nobody_a_cheat() => RunOnTheWorstLinks(tickRateHz: 60, seconds: 30);

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(60)]
    public void The_worst_links_make_nobody_a_cheat(int tickRateHz) => RunOnTheWorstLinks(tickRateHz, seconds: 300);

    [Fact]
    [Trait("Suite", "Full")]
    public void Without_a_server_all_remove_the_same_cheats_and_nobody_else() =>
        RunWithoutServer(EachKind with { Seconds = 40 }, runs: 1);

    [Fact]
    [Trait("Suite", "Full")]
    public void Without_a_server_a_third_of_the_weight_cannot_change_that() =>
        RunWithoutServer(new ImmunitySettings { Peers = 40, Cheats = 0.3 }, runs: 2);

    [Fact]
    public void The_same_seed_gives_the_same_report()
    {
        var settings = new ImmunitySettings { Peers = 20, Seconds = 22 };
        Assert.Equal(Run(settings).ToJsonLine(), Run(settings).ToJsonLine());
    }

    /// <summary>An equivocator is not always proved. Then it must be harmless.</summary>
    private static void AssertCaughtOrHarmless(ImmunityReport report)
    {
        AssertCaught(report, [.. Penalised.Where(cheat => cheat != Cheat.Equivocate)]);
        var equivocators = Of(report, Cheat.Equivocate)[0];
        Check(report, equivocators.Caught == equivocators.Proved);
        Check(
            report,
            equivocators.Caught == equivocators.All || equivocators.ErrorP90Blocks <= report.HonestErrorP90Blocks + 1
        );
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
        Check(report, report is { HonestAccused: 0, HonestPenalised: 0 });
    }

    private static void RunWithoutServer(ImmunitySettings settings, int runs)
    {
        var report = Run(settings with { Loss = 0.05, JitterMs = 100, Server = 0 }, runs);
        AssertCaught(report, Provable);
        Check(report, report is { HonestPenalised: 0, HonestRemoved: 0 });
    }

    private static void AssertCaught(ImmunityReport report, Cheat[] cheats) =>
        Assert.All(Of(report, cheats), kind => Check(report, kind.Caught == kind.All));

    /// <summary>A failure shows all metrics, and the command that replays the runs.</summary>
    private static void Check(ImmunityReport report, bool holds) => Assert.True(holds, report.ToString());

    private static CheatFigures[] Of(ImmunityReport report, params Cheat[] cheats) =>
        Array.ConvertAll(cheats, cheat => report.Kinds.Single(kind => kind.Cheat == cheat.ToString()));

    private static ImmunityReport Run(ImmunitySettings settings, int runs = 1) =>
        ImmunityResult.Sum(
            [.. Enumerable.Range(1, runs).Select(seed => ImmunityRun.Run(settings with { Seed = (ulong)seed }))],
            $"{settings.ToCommandLine()} --seeds {runs}"
        );
}
