using System.Globalization;
using Egregore.Authority.Telemetry;
using Egregore.Authority.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests;

/// <summary>People report players.</summary>
public sealed class ReportTests
{
    private const byte Reported = 8;
    private const int ReportsPerHour = 20;
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public void Reports_cost_the_player_nothing_and_a_flood_of_them_costs_its_sender()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var ada = Join(world, "Ada");
        var eve = Join(world, "Eve");
        world.AdvanceUntil(() => world.StatesAccepted() == 2);
        Praise(world, ada, eve);
        for (var i = 0; i <= ReportsPerHour; i++)
        {
            world.Advance(seconds: 1);
            Report(eve, ada, "flies");
            // Waiting for a pong would swallow the refusal.
            if (i < ReportsPerHour)
                eve.Ping((uint)i + 2);
        }

        var refusal = eve.Receive(Kind.Refusal).As<Refusal>();
        Assert.Contains("too many in this hour", refusal.Text, Ordinal);
        // Truth looks at each step of hers, and that is all.
        ada.Receive(Kind.Attend, message => message.As<Attend>().Every == 1);
        var conduct = world.Conduct();
        Assert.Null(conduct.PenaltyOf(ada.Id, world.NowMs));
        var steps = Assert.Single(conduct.Incidents).Steps;
        Assert.All(steps, step => Assert.Equal(IncidentType.Reported, step.Type));
        Assert.DoesNotContain(steps, step => step.Text.Contains("Eve", Ordinal));
        var weights = steps
            .Where(step => step.Text.StartsWith("a player whose word weighs ", Ordinal))
            .Select(step => int.Parse(step.Text.Split(' ')[5], CultureInfo.InvariantCulture))
            .ToArray();
        Assert.InRange(weights[0], 60, 65);
        Assert.InRange(weights[^1], 20, 30);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Those_who_see_the_player_are_asked_and_two_thirds_of_them_decide(bool isInnocent)
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var dora = Join(world, "Dora");
        var ada = Join(world, "Ada");
        var jurors = Enumerable.Range(0, 18).Select(i => Join(world, $"Juror {i}")).ToArray();
        world.AdvanceUntil(() => world.StatesAccepted() == 20);
        Praise(world, [dora, ada, .. jurors]);

        Report(ada, dora, "flies");
        foreach (var juror in jurors)
        {
            var question = juror.Receive(Kind.Vote).As<Vote>();
            Assert.Equal(dora.Id, question.Peer);
            juror.Send(Kind.Vote, question with { IsInnocent = isInnocent });
        }

        world.AdvanceUntil(() => world.Conduct().Incidents is [{ Steps.Count: >= 3 }]);
        var steps = Assert.Single(world.Conduct().Incidents).Steps;
        Assert.Equal("18 who see it are asked", steps[1].Text);
        Assert.Contains("% say so", steps[2].Text, Ordinal);
        var penalty = world.Conduct().PenaltyOf(dora.Id, world.NowMs);
        Assert.Equal(isInnocent, penalty is null);
    }

    [Fact]
    public void Each_report_gets_jurors_of_its_own_unless_truth_watches_the_player_for_a_penalty()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var players = Enumerable.Range(0, 20).Select(i => Join(world, $"Player {i}")).ToArray();
        Praise(world, players);
        var conduct = world.Conduct();
        var all = world.Sessions().All.ToArray();
        for (var minute = 0; minute < 3; minute++)
        {
            var nowMs = world.NowMs + (minute * 60_000);
            Assert.Equal(18, conduct.Report(all[0], all[1], "flies", all.Select(one => one.Peer), nowMs)?.Count);
            Assert.Null(conduct.PenaltyOf(all[1].Peer, nowMs));
        }

        conduct.Convict(all[2], Immunity.Offence.Reported, world.NowMs);
        Assert.Equal([], conduct.Report(all[0], all[2], "flies", all.Select(one => one.Peer), world.NowMs));
    }

    /// <summary>They have played for twelve hours, and broken no rule.</summary>
    private static void Praise(TestWorld world, params RawClient[] players)
    {
        var conduct = world.Conduct();
        for (var minute = 12 * 60; minute > 0; minute--)
        {
            foreach (var player in players)
                conduct.Saw(player.Id, world.NowMs - (minute * 60_000L));
        }
    }

    private static void Report(RawClient reporter, RawClient player, string reason) =>
        reporter.Send(
            Kind.Vote,
            new Vote
            {
                Peer = player.Id,
                Offence = Reported,
                Reason = reason,
            }
        );

    private static RawClient Join(TestWorld world, string name)
    {
        var client = RawClient.Join(world, name: name);
        client.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        client.Ping(1);
        return client;
    }
}
