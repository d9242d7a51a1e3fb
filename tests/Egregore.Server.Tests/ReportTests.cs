using System.Globalization;
using Egregore.Authority;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Server.Tests.Support;
using Egregore.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>People report players.</summary>
public sealed class ReportTests
{
    private const byte Reported = 8;
    private const int ReportsPerHour = 20;
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public async Task Reports_cost_the_player_nothing_and_a_flood_of_them_costs_its_sender()
    {
        await using var server = await StartAsync();
        // Reports are counted by the hours of the clock.
        server.Time.Advance(TimeSpan.FromMinutes(60 - server.Time.GetUtcNow().Minute));
        await using var ada = await JoinAsync(server, "Ada");
        await using var eve = await JoinAsync(server, "Eve");
        await server.WaitAsync(report => report.Stats.StatesAccepted == 2);
        Praise(server, ada, eve);
        for (var i = 0; i <= ReportsPerHour; i++)
        {
            server.Time.Advance(TimeSpan.FromSeconds(1));
            await ReportAsync(eve, ada, "flies");
            // Waiting for a pong would swallow the refusal.
            if (i < ReportsPerHour)
                await eve.PingAsync((uint)i + 2);
        }

        var refusal = (await eve.ReceiveAsync(Kind.Refusal)).As<Refusal>();
        Assert.Contains("too many in this hour", refusal.Text, Ordinal);
        // Truth looks at each step of hers, and that is all.
        await ada.ReceiveAsync(Kind.Attend, message => message.As<Attend>().Every == 1);
        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        Assert.Null(conduct.PenaltyOf(ada.Key.Id, NowMs(server)));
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
    public async Task Those_who_see_the_player_are_asked_and_two_thirds_of_them_decide(bool isInnocent)
    {
        await using var server = await StartAsync();
        await using var dora = await JoinAsync(server, "Dora");
        await using var ada = await JoinAsync(server, "Ada");
        var jurors = await Task.WhenAll(Enumerable.Range(0, 18).Select(i => JoinAsync(server, $"Juror {i}")));
        await server.WaitAsync(report => report.Stats.StatesAccepted == 20);
        Praise(server, [dora, ada, .. jurors]);

        await ReportAsync(ada, dora, "flies");
        foreach (var juror in jurors)
        {
            var question = (await juror.ReceiveAsync(Kind.Vote)).As<Vote>();
            Assert.Equal(dora.Key.Id, question.Peer);
            await juror.SendAsync(Kind.Vote, question with { IsInnocent = isInnocent });
        }

        var report = await server.WaitAsync(report => report.Incidents is [{ Steps.Count: >= 3 }]);
        var steps = Assert.Single(report.Incidents).Steps;
        Assert.Equal("18 who see it are asked", steps[1].Text);
        Assert.Contains("% say so", steps[2].Text, Ordinal);
        var penalty = server.Server.Services.GetRequiredService<Conduct>().PenaltyOf(dora.Key.Id, NowMs(server));
        Assert.Equal(isInnocent, penalty is null);
        foreach (var juror in jurors)
            await juror.DisposeAsync();
    }

    [Fact]
    public async Task Each_report_gets_jurors_of_its_own_unless_truth_watches_the_player_for_a_penalty()
    {
        await using var server = await StartAsync();
        var players = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => JoinAsync(server, $"Player {i}")));
        Praise(server, players);
        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        var all = server.Server.Services.GetRequiredService<WorldAuthority>().Sessions.All.ToArray();
        for (var minute = 0; minute < 3; minute++)
        {
            var nowMs = NowMs(server) + (minute * 60_000);
            Assert.Equal(18, conduct.Report(all[0], all[1], "flies", all.Select(one => one.Peer), nowMs)?.Count);
            Assert.Null(conduct.PenaltyOf(all[1].Peer, nowMs));
        }

        conduct.Convict(all[2], Immunity.Offence.Reported, NowMs(server));
        Assert.Equal([], conduct.Report(all[0], all[2], "flies", all.Select(one => one.Peer), NowMs(server)));
        foreach (var player in players)
            await player.DisposeAsync();
    }

    private static Task<TestServer> StartAsync() =>
        TestServer.StartAsync(options => options with { Authority = AuthorityMode.Hybrid });

    private static long NowMs(TestServer server) => server.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>They have played for twelve hours, and broken no rule.</summary>
    private static void Praise(TestServer server, params TestClient[] players)
    {
        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        for (var minute = 12 * 60; minute > 0; minute--)
        {
            foreach (var player in players)
                conduct.Saw(player.Key.Id, NowMs(server) - (minute * 60_000L));
        }
    }

    private static Task ReportAsync(TestClient reporter, TestClient player, string reason) =>
        reporter.SendAsync(
            Kind.Vote,
            new Vote
            {
                Peer = player.Key.Id,
                Offence = Reported,
                Reason = reason,
            }
        );

    private static async Task<TestClient> JoinAsync(TestServer server, string name)
    {
        var client = await TestClient.JoinAsync(server, name: name);
        await client.SendAsync(Kind.Reflex, LineGame.State(0, 0), sequence: 1);
        await client.PingAsync(1);
        return client;
    }
}
