using System.Net;
using System.Net.Http.Json;
using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Egregore.World.Immunity;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Penalties and appeals are stored in a file, and outlive the server.</summary>
public sealed class VoteTests
{
    private const string Secret = TestServer.OperatorKey;
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public async Task A_convicted_player_has_no_vote_even_after_a_restart()
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using (var server = await StartAsync(folder.Path))
        {
            await using var bob = await TestClient.JoinAsync(server, key);
            Convict(server, key.Id, times: 1);
        }

        await using var again = await StartAsync(folder.Path);
        await using var accused = await TestClient.JoinAsync(again);
        await using var liar = await TestClient.JoinAsync(again, key);
        await using var eve = await TestClient.JoinAsync(again, name: "Eve");
        await again.WaitAsync(report => report.Stats.Bodies == 3);
        foreach (var accuser in (TestClient[])[liar, eve])
        {
            await accuser.SendAsync(Kind.Vote, new Vote { Peer = accused.Key.Id, Offence = 0 });
            await accuser.PingAsync(2);
        }

        var report = await again.WaitAsync(report => report.Incidents.Count > 0);
        var step = Assert.Single(Assert.Single(report.Incidents).Steps, step => step.Type == IncidentType.Seen);
        Assert.StartsWith("Eve observed", step.Text, Ordinal);
        Assert.Contains("1 of 1 nearby players agree", step.Text, Ordinal);
    }

    [Fact]
    public async Task A_removed_player_stays_banned_after_a_restart()
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using (var server = await StartAsync(folder.Path))
        {
            await using var bob = await TestClient.JoinAsync(server, key);
            Convict(server, key.Id, times: 4);
        }

        await using var again = await StartAsync(folder.Path);
        await using var back = new TestClient(key);
        await back.ConnectAsync(again);
        await back.SendAsync(
            Kind.Hello,
            new Hello { Ticket = await back.TicketAsync(again), Protocol = ProtocolLimits.Version }
        );
        var refusal = await back.ReceiveUntilClosedAsync();
        Assert.Equal(RefusalCode.Removed, refusal.Code);
        Assert.Contains("You can come back in", refusal.Text, Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_player_appeals_once_and_only_the_operator_decides_even_after_a_restart(bool isGranted)
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using var player = new TestClient(key);
        await using (var before = await StartAsync(folder.Path))
        {
            await using var bob = await TestClient.JoinAsync(before, key, name: "Bob");
            Assert.Equal(HttpStatusCode.Conflict, await AppealAsync(before, "Nothing has happened yet."));
            Convict(before, key.Id, times: 4);
            Assert.Equal(HttpStatusCode.Unauthorized, await AppealAsync(before, "For somebody else.", "forged"));
            Assert.Equal(HttpStatusCode.BadRequest, await AppealAsync(before, new string('x', 501)));
            Assert.Equal(HttpStatusCode.OK, await AppealAsync(before, "It was my cat."));
            Assert.DoesNotContain("my cat", await before.Operator.GetStringAsync("api/incidents"), Ordinal);
        }

        await using var server = await StartAsync(folder.Path);
        Assert.Equal(HttpStatusCode.Conflict, await AppealAsync(server, "It really was."));
        server.Http.DefaultRequestHeaders.Authorization = new("Bearer", Secret);
        var appeal = Assert.Single((await server.Http.GetFromJsonAsync<AppealInfo[]>("api/appeals"))!);
        Assert.Equal(("Bob", "It was my cat."), (appeal.Name, appeal.Text));
        var reputation = server.Server.Services.GetRequiredService<ReputationService>();
        var stale = reputation.Export();

        using var stranger = new HttpClient { BaseAddress = server.Http.BaseAddress };
        Assert.Equal(HttpStatusCode.Unauthorized, await DecideAsync(stranger));
        Assert.Equal(HttpStatusCode.NoContent, await DecideAsync(server.Http));
        Assert.Equal(HttpStatusCode.NotFound, await DecideAsync(server.Http));

        // Nodes reach the same state, in whatever order they receive the updates.
        var other = new ReputationService(new ServerOptions());
        Assert.Null(other.Import(stale) ?? other.Import(reputation.Export()) ?? reputation.Import(stale));
        var nowMs = server.Time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var node in (ReputationService[])[reputation, other])
        {
            Assert.Equal(isGranted, node.TextFor(key.Id, nowMs) is null);
            Assert.Equal(isGranted ? AppealState.Granted : AppealState.Refused, node.Describe(key.Id, nowMs).Appeal);
        }

        async Task<HttpStatusCode> AppealAsync(TestServer at, string text, string? ticket = null)
        {
            var request = new PenaltyRequest(ticket ?? await player.TicketAsync(at), text);
            using var response = await at.Http.PostAsJsonAsync("api/penalty", request);
            return response.StatusCode;
        }

        async Task<HttpStatusCode> DecideAsync(HttpClient http)
        {
            using var response = await http.PostAsJsonAsync($"api/appeals/{key.Id}", new AppealDecision(isGranted));
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task A_damaged_file_of_penalties_is_named_and_left_alone()
    {
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "players.db");
        using (var store = new SqliteValueStore(path))
            store.Write([18, .. "egregore-conduct-1"u8, 5, 0, 0]);
        var problem = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync(folder.Path));
        Assert.Contains(
            $"{path}: it is damaged, or from an unreleased version; move the file elsewhere",
            problem.Message,
            Ordinal
        );
        using var reopened = new SqliteValueStore(path);
        Assert.Equal(22, reopened.Read()!.Length);
    }

    private static Task<TestServer> StartAsync(string folder) =>
        TestServer.StartAsync(
            options => options with { DirectLinks = true, ApiKeys = [new("operator", Secret)] },
            folder
        );

    private static void Convict(TestServer server, PeerId peer, int times)
    {
        var services = server.Server.Services;
        var session = services.GetRequiredService<WorldSupervisor>().Latest.Sessions.Find(peer)!;
        for (var i = 0; i < times; i++)
        {
            server.Time.Advance(TimeSpan.FromSeconds(3));
            var nowMs = server.Time.GetUtcNow().ToUnixTimeMilliseconds();
            services.GetRequiredService<ReputationService>().Convict(session, Offence.Pace, nowMs);
        }
    }
}
