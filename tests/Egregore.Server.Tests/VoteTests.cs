using System.Net;
using System.Net.Http.Json;
using Egregore.Authority;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Server.Api;
using Egregore.Server.Hosting;
using Egregore.Server.Tests.Support;
using Egregore.Storage.Sqlite;
using Egregore.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Neighbours say that somebody breaks the rules.</summary>
public sealed class VoteTests
{
    private const int Block = 256;
    private const string Secret = "a-secret-of-24-characters";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public async Task Slander_makes_truth_look_and_the_player_loses_nothing()
    {
        await using var server = await TestServer.StartAsync(o => o with { Authority = AuthorityMode.Hybrid });
        await using var ada = await JoinAsync(server, 0);
        await using var bob = await JoinAsync(server, 5);
        await using var eve = await JoinAsync(server, 10);
        await using var far = await JoinAsync(server, 5_000);

        // Truth knows where they are.
        await server.WaitAsync(report => report.Stats.StatesAccepted == 4);

        // Truth looks at newcomers by itself, for ten seconds.
        server.Time.Advance(TimeSpan.FromSeconds(11));
        foreach (var accuser in (TestClient[])[far, bob, eve])
        {
            await accuser.SendAsync(Kind.Vote, new Vote { Peer = ada.Key.Id, Offence = 0 });
            await accuser.PingAsync(2);
        }

        // Each of its steps, for ten seconds.
        await ada.ReceiveAsync(Kind.Attend, message => message.As<Attend>().Every == 1);

        var report = await server.WaitAsync(report => report.Incidents is [{ Steps.Count: 2 }]);
        Assert.All(report.Incidents[0].Steps, step => Assert.Equal(IncidentType.Seen, step.Type));
        Assert.Contains("2 of 2 who are near", report.Incidents[0].Steps[1].Text, StringComparison.Ordinal);

        // It walks on as the rules allow, and nothing follows.
        for (var tick = 222u; tick < 250; tick++)
        {
            server.Time.Advance(TimeSpan.FromMilliseconds(50));
            await ada.SendAsync(Kind.Reflex, LineGame.State((int)(tick - 221) * 10, 0), sequence: tick);
        }

        await ada.PingAsync(3);
        report = await server.WaitAsync(report => report.Stats.StatesAccepted >= 30);
        Assert.Equal(2, Assert.Single(report.Incidents).Steps.Count);
        Assert.Equal(4, report.Stats.Sessions);
    }

    [Fact]
    public async Task The_only_one_who_sees_a_player_convicts_nobody_however_long_it_goes_on()
    {
        await using var server = await TestServer.StartAsync();
        await using var ada = await JoinAsync(server, 0);
        await using var eve = await JoinAsync(server, 5);
        await server.WaitAsync(report => report.Stats.StatesAccepted == 2);
        for (var round = 1u; round <= 5; round++)
        {
            await eve.SendAsync(Kind.Vote, new Vote { Peer = ada.Key.Id });
            await eve.ActAsync(round, "none", []);
            await eve.ReceiveAsync(Kind.ActionResult);
            server.Time.Advance(TimeSpan.FromSeconds(11));
            await ada.PingAsync(round + 1);
        }

        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        Assert.Equal(5, conduct.Incidents.Sum(incident => incident.Steps.Count));
        Assert.Null(conduct.PenaltyOf(ada.Key.Id, server.Time.GetUtcNow().ToUnixTimeMilliseconds()));
    }

    [Fact]
    public async Task Votes_and_relayed_times_are_not_held_against_the_sender()
    {
        await using var server = await TestServer.StartAsync(o => o with { ActionsPerSecond = 1, OffencesMax = 1 });
        await using var ada = await JoinAsync(server, 0);
        await using var eve = await JoinAsync(server, 5);
        var ahead = (ulong)(server.Time.GetUtcNow().ToUnixTimeMilliseconds() + 25_000) << 16;
        for (var i = 0; i < 20; i++)
        {
            await ada.SendAsync(Kind.Vote, new Vote { Peer = eve.Key.Id });
            await ada.SendAsync(Kind.Gossip, new Ping(), target: eve.Key.Id, time: ahead);
        }

        await ada.ActAsync(1, "set-mark", new SetMark { Id = 1 }.ToArray());
        Assert.Equal(RefusalCode.None, (await ada.ReceiveAsync(Kind.ActionResult)).As<ActionResult>().Code);
    }

    [Fact]
    public async Task Praise_for_invented_players_is_not_kept()
    {
        await using var server = await TestServer.StartAsync();
        await using var eve = await TestClient.JoinAsync(server);
        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        var before = conduct.Export();
        await eve.SendAsync(Kind.MeshReport, new MeshReport { Links = [new(new PeerId(1, 2), 0, 0, LinkType.Direct)] });
        await eve.PingAsync(1);
        Assert.Equal(before, conduct.Export());
    }

    [Theory]
    [InlineData("hit", 400, null, false)]
    [InlineData("hit", 40, "truth suspects aim beyond human ability", false)]
    [InlineData("dig", 1, null, false)]
    [InlineData("dig", 0, "truth sees it (acting on what it cannot see)", true)]
    public async Task Reducers_feed_the_detectors_and_aim_stays_a_suspicion(
        string reducer,
        uint noted,
        string? incident,
        bool isPenalised
    )
    {
        await using var server = await TestServer.StartAsync();
        await using var ada = await JoinAsync(server, 0);
        for (var request = 1u; request <= 20; request++)
        {
            // Everybody is lucky once in five times.
            await ada.ActAsync(request, reducer, new SetMark { Id = request % 5 == 0 ? 0 : noted }.ToArray());
            await ada.ReceiveAsync(Kind.ActionResult);
        }

        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        Assert.Equal(incident, conduct.Incidents.SingleOrDefault()?.Steps[0].Text);
        Assert.Equal(
            isPenalised,
            conduct.PenaltyOf(ada.Key.Id, server.Time.GetUtcNow().ToUnixTimeMilliseconds()) is not null
        );
    }

    [Fact]
    public async Task Truth_signs_whom_it_trusts_and_sends_each_snapshot_once()
    {
        await using var server = await TestServer.StartAsync();
        await using var ada = await JoinAsync(server, 0);
        await using var veteran = await JoinAsync(server, 5);
        var (old, nowMs) = (veteran.Key.Id, server.Time.GetUtcNow().ToUnixTimeMilliseconds());
        for (var minutesAgo = 600; minutesAgo > 0; minutesAgo--)
            server.Server.Services.GetRequiredService<Conduct>().Saw(old, nowMs - (minutesAgo * 60_000));
        for (var i = 0; i < 10; i++)
            await ada.SendAsync(Kind.Trust, new TrustSnapshot());
        List<Received> received = [];
        await ada.PingAsync(2, received.Add);

        var snapshot = Assert
            .Single(received.Where(one => one.Kind == Kind.Trust).GroupBy(one => one.As<TrustSnapshot>().Time).First())
            .As<TrustSnapshot>();
        Assert.True(EcdsaP256.Verify(snapshot.PublicKey.Span, snapshot.SigningBytes(), snapshot.Signature.Span));
        Assert.InRange(snapshot.WeightOf(old), 2_800, 2_900);
        Assert.Equal(1, snapshot.WeightOf(ada.Key.Id));

        // A peer's own book begins with it.
        var book = new TrustBook(new TrustOptions()) { Vouched = snapshot };
        Assert.InRange(book.WeightOf(old, nowMs), 560_000, 580_000);
        book.Lose(old, 1, nowMs);
        Assert.Equal(0, book.WeightOf(old, nowMs));

        Convict(server, old, times: 1);
        var next = server.Server.Services.GetRequiredService<TrustSigner>().Current(snapshot.Time + 600_000);
        Assert.Equal(1, next.WeightOf(old));
    }

    [Fact]
    public async Task Truth_looks_at_all_whose_movement_a_witness_does_not_hear()
    {
        await using var server = await TestServer.StartAsync(o => o with { Authority = AuthorityMode.Hybrid });
        await using var witness = await JoinAsync(server, 0);
        List<TestClient> silent = [];
        for (var i = 1; i <= 4; i++)
            silent.Add(await JoinAsync(server, i));
        await server.WaitAsync(report => report.Stats.StatesAccepted == 5);
        var links = silent.Select(player => new MeshLink(player.Key.Id, 0, 0, LinkType.Silent));
        await witness.SendAsync(Kind.MeshReport, new MeshReport { Links = [.. links] });
        await witness.PingAsync(3);

        // Once in ten seconds, when truth draws one of five by lot.
        server.Time.Advance(TimeSpan.FromSeconds(11));
        foreach (var player in silent)
        {
            await player.ReceiveAsync(Kind.Attend, message => message.As<Attend>().Every == 1);
            await player.DisposeAsync();
        }
    }

    [Fact]
    public async Task What_truth_sees_before_any_neighbour_begins_with_that()
    {
        await using var server = await TestServer.StartAsync();
        await using var dora = await JoinAsync(server, 0);
        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        for (var tick = 2u; conduct.Incidents.Count == 0; tick++)
        {
            Assert.True(tick < 2_000, "truth saw nothing in 50 s at twice the pace");
            server.Time.Advance(TimeSpan.FromMilliseconds(25));
            await dora.SendAsync(Kind.Reflex, LineGame.State(0, 0), sequence: tick);
            await dora.PingAsync(tick);
        }

        var steps = Assert.Single(conduct.Incidents).Steps;
        Assert.Equal((IncidentType.Seen, "truth sees it (more movement than time)"), (steps[0].Type, steps[0].Text));
        Assert.Equal(IncidentType.Penalty, steps[1].Type);
    }

    [Fact]
    public async Task Whoever_was_convicted_has_no_say_also_when_the_server_comes_back()
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using (var server = await StartAsync(folder.Path))
        {
            await using var bob = await JoinAsync(server, 5, key);
            Convict(server, key.Id, times: 1);
        }

        await using var again = await StartAsync(folder.Path);
        await using var accused = await JoinAsync(again, 0);
        await using var liar = await JoinAsync(again, 5, key);
        await using var eve = await JoinAsync(again, 10, name: "Eve");
        await again.WaitAsync(report => report.Stats.StatesAccepted == 3);
        foreach (var accuser in (TestClient[])[liar, eve])
        {
            await accuser.SendAsync(Kind.Vote, new Vote { Peer = accused.Key.Id, Offence = 0 });
            await accuser.PingAsync(2);
        }

        var report = await again.WaitAsync(report => report.Incidents.Count > 0);
        var step = Assert.Single(Assert.Single(report.Incidents).Steps);
        Assert.StartsWith("Eve sees it", step.Text, Ordinal);
        Assert.Contains("1 of 1 who are near say so", step.Text, Ordinal);
    }

    [Fact]
    public async Task Whoever_was_removed_stays_out_when_the_server_comes_back()
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using (var server = await StartAsync(folder.Path))
        {
            await using var bob = await JoinAsync(server, 5, key);
            Convict(server, key.Id, times: 4);
        }

        await using var again = await StartAsync(folder.Path);
        await using var back = new TestClient(key);
        await back.ConnectAsync(again);
        await back.SendAsync(Kind.Hello, new Hello { Ticket = await back.TicketAsync(again), Protocol = 1 });
        var refusal = await back.ReceiveUntilClosedAsync();
        Assert.Equal(RefusalCode.Removed, refusal.Code);
        Assert.Contains("You can come back in", refusal.Text, Ordinal);
    }

    [Fact]
    public async Task Whoever_was_removed_on_another_node_has_to_leave_this_one()
    {
        using var key = new TestKey();
        await using var here = await TestServer.StartAsync();
        await using var bob = await JoinAsync(here, 5, key);
        await using var there = await TestServer.StartAsync();
        var conduct = there.Server.Services.GetRequiredService<Conduct>();
        conduct.TakeNews(all: true);
        await using (await JoinAsync(there, 5, key))
            Convict(there, key.Id, times: 4);
        Assert.Null(here.Server.Services.GetRequiredService<Conduct>().Import(conduct.TakeNews(all: false)!));
        here.Time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(RefusalCode.Removed, (await bob.ReceiveUntilClosedAsync()).Code);
    }

    [Fact]
    public async Task A_line_that_was_seconds_behind_for_long_and_catches_up_is_no_fast_clock()
    {
        await using var server = await TestServer.StartAsync(options => options with { ActionsPerSecond = 100 });
        await using var ada = await JoinAsync(server, 0);
        for (var tick = 2u; tick < 700; tick++)
        {
            // Three seconds build up, stay for twenty, and drain.
            server.Time.Advance(
                TimeSpan.FromMilliseconds(
                    tick < 62 ? 100
                    : tick is >= 500 and < 620 ? 25
                    : 50
                )
            );
            await ada.SendAsync(Kind.Reflex, LineGame.State(0, 0), sequence: tick);
            // Truth takes the state before it answers.
            await ada.ActAsync(tick, "none", []);
            await ada.ReceiveAsync(Kind.ActionResult);
        }

        Assert.Empty(server.Server.Services.GetRequiredService<Conduct>().Incidents);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_player_appeals_once_and_only_the_operator_decides_also_after_a_restart(bool isGranted)
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using var player = new TestClient(key);
        await using (var before = await StartAsync(folder.Path))
        {
            await using var bob = await JoinAsync(before, 5, key, "Bob");
            Assert.Equal(HttpStatusCode.Conflict, await AppealAsync(before, "Nothing has happened yet."));
            Convict(before, key.Id, times: 4);
            Assert.Equal(HttpStatusCode.Unauthorized, await AppealAsync(before, "For somebody else.", "forged"));
            Assert.Equal(HttpStatusCode.BadRequest, await AppealAsync(before, new string('x', 501)));
            Assert.Equal(HttpStatusCode.OK, await AppealAsync(before, "It was my cat."));
            Assert.DoesNotContain("my cat", await before.Http.GetStringAsync("api/incidents"), Ordinal);
        }

        await using var server = await StartAsync(folder.Path);
        Assert.Equal(HttpStatusCode.Conflict, await AppealAsync(server, "It really was."));
        server.Http.DefaultRequestHeaders.Authorization = new("Bearer", Secret);
        var appeal = Assert.Single((await server.Http.GetFromJsonAsync<AppealInfo[]>("api/appeals"))!);
        Assert.Equal(("Bob", "It was my cat."), (appeal.Name, appeal.Text));
        var conduct = server.Server.Services.GetRequiredService<Conduct>();
        var stale = conduct.Export();

        using var stranger = new HttpClient { BaseAddress = server.Http.BaseAddress };
        Assert.Equal(HttpStatusCode.Unauthorized, await DecideAsync(stranger));
        Assert.Equal(HttpStatusCode.NoContent, await DecideAsync(server.Http));
        Assert.Equal(HttpStatusCode.NotFound, await DecideAsync(server.Http));

        // Nodes come to the same end, in whatever order they hear of it.
        var other = new Conduct(new ServerOptions(), new SystemRandom());
        Assert.Null(other.Import(stale) ?? other.Import(conduct.Export()) ?? conduct.Import(stale));
        var nowMs = server.Time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var node in (Conduct[])[conduct, other])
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
        Assert.Contains($"{path}: it is damaged; move the file away", problem.Message, Ordinal);
        using var kept = new SqliteValueStore(path);
        Assert.Equal(22, kept.Read()!.Length);
    }

    private static Task<TestServer> StartAsync(string folder) =>
        TestServer.StartAsync(
            options => options with { Authority = AuthorityMode.Hybrid, ApiKeys = [new("operator", Secret)] },
            folder
        );

    private static void Convict(TestServer server, PeerId peer, int times)
    {
        var services = server.Server.Services;
        var session = services.GetRequiredService<WorldAuthority>().Sessions.Find(peer)!;
        for (var i = 0; i < times; i++)
        {
            server.Time.Advance(TimeSpan.FromSeconds(3));
            var nowMs = server.Time.GetUtcNow().ToUnixTimeMilliseconds();
            services.GetRequiredService<Conduct>().Convict(session, Offence.Movement, nowMs);
        }
    }

    private static async Task<TestClient> JoinAsync(
        TestServer server,
        int blocks,
        TestKey? key = null,
        string name = ""
    )
    {
        var client = await TestClient.JoinAsync(server, key, name: name);
        await client.SendAsync(Kind.Reflex, LineGame.State(blocks * Block, 0), sequence: 1);
        await client.PingAsync(1);
        return client;
    }
}
