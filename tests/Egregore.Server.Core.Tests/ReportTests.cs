using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Tests;

/// <summary>Reports that players file against other players.</summary>
public sealed class ReportTests
{
    private const int ReportsPerHour = 20;
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public void Reports_are_anonymous_and_limited_and_cost_the_player_nothing()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var (ada, eve) = (RawClient.Join(world, name: "Ada"), RawClient.Join(world, name: "Eve"));
        world.Praise(hours: 12, [ada.Id, eve.Id]);
        eve.Receive(Kind.Neighbours);
        Assert.False(IsRefused());
        Assert.True(IsRefused());
        for (var i = 1; i <= ReportsPerHour; i++)
        {
            // A report's round lasts ten seconds.
            world.Advance(seconds: 10);
            ada.Ping((uint)i);
            Assert.Equal(i == ReportsPerHour, IsRefused());
        }

        Assert.Null(world.Reputation().PenaltyOf(ada.Id, world.NowMs));
        var steps = Assert.Single(world.Reputation().Incidents).Steps;
        Assert.Equal(ReportsPerHour, steps.Count(step => step.Type == IncidentType.Reported));
        Assert.Equal(IncidentType.Corrected, Assert.Single(steps, step => step.Type != IncidentType.Reported).Type);
        Assert.Contains("flies", steps[0].Text, Ordinal);
        Assert.DoesNotContain(steps, step => step.Text.Contains("Eve", Ordinal));

        bool IsRefused()
        {
            Report(eve, ada);
            world.Advance(seconds: 1);
            return eve.Drain()
                .Any(one => one.Kind == Kind.Refusal && one.As<Refusal>().Text.Contains("hourly report", Ordinal));
        }
    }

    [Fact]
    public void Reports_warn_nobody_until_a_third_of_the_weight_agrees()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var dora = RawClient.Join(world);
        var others = Enumerable.Range(0, 8).Select(_ => RawClient.Join(world)).ToArray();
        world.Praise(hours: 12, others.Select(one => one.Id));
        world.Advance(seconds: 7);

        Report(others[0], dora);
        Report(others[1], dora);
        Assert.Empty(Warned());
        Report(others[2], dora);
        Assert.Equal(others, Warned());
        Assert.Null(world.Reputation().PenaltyOf(dora.Id, world.NowMs));

        RawClient[] Warned()
        {
            world.Advance(seconds: 1);
            return Array.FindAll(others, one => one.WasWarnedOf(dora));
        }
    }

    private static void Report(RawClient reporter, RawClient player) =>
        reporter.Send(
            Kind.Vote,
            new Vote
            {
                Peer = player.Id,
                Offence = (byte)Offence.Reported,
                Reason = "flies",
            }
        );
}
