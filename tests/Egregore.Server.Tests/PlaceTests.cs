using Egregore.Server.Tests.Support;
using Egregore.Wire;

namespace Egregore.Server.Tests;

/// <summary>An action says where its sender is, and truth believes what the rules allow.</summary>
public sealed class PlaceTests
{
    private const int Block = 256;

    [Theory]
    [InlineData(AuthorityMode.Server)]
    [InlineData(AuthorityMode.Hybrid)]
    [InlineData(AuthorityMode.Mesh)]
    public async Task An_action_finds_its_sender_where_they_are_and_a_cheat_where_they_were(AuthorityMode authority)
    {
        await using var server = await TestServer.StartAsync(o => o with { Authority = authority });
        await using var client = await TestClient.JoinAsync(server);
        await client.SendAsync(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        Assert.Equal("", await MarkAsync(client, 1, null, 0));

        await client.SendAsync(Kind.Reflex, LineGame.State(0, 0), sequence: 1);
        Assert.Equal("1280", await MarkAsync(client, 2, LineGame.State(5 * Block, 0), 11));
        // A place that no walk of that time leads to, and a time that has not passed.
        Assert.Equal("1280", await MarkAsync(client, 3, LineGame.State(500 * Block, 0), 12));
        Assert.Equal("1280", await MarkAsync(client, 4, LineGame.State(500 * Block, 0), 100_000));
        Assert.Equal("1536", await MarkAsync(client, 5, LineGame.State(6 * Block, 0), 100_001));
        // Bytes that are no state change nothing.
        Assert.Equal("1536", await MarkAsync(client, 6, [1, 2, 3], 100_002));
    }

    [Fact]
    public async Task In_a_mesh_world_whoever_was_silent_may_have_walked_all_that_time()
    {
        await using var server = await TestServer.StartAsync(o => o with { Authority = AuthorityMode.Mesh });
        await using var client = await TestClient.JoinAsync(server);
        await client.SendAsync(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        await client.SendAsync(Kind.Reflex, LineGame.State(0, 0), sequence: 1);
        await client.PingAsync(1);
        await MarkAsync(client, 1, null, 0);
        server.Time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal($"{500 * Block}", await MarkAsync(client, 2, LineGame.State(500 * Block, 0), 601));
        Assert.Equal($"{500 * Block}", await MarkAsync(client, 3, LineGame.State(1000 * Block, 0), 1201));
    }

    [Fact]
    public async Task A_session_that_goes_on_acts_where_it_did_before_it_walked_on()
    {
        await using var server = await TestServer.StartAsync(o => o with { Authority = AuthorityMode.Hybrid });
        var first = await TestClient.JoinAsync(server);
        await first.SendAsync(Kind.Reflex, LineGame.State(0, 0), sequence: 1);
        await first.PingAsync(1);
        first.Abort();
        await server.WaitAsync(report => report.Stats.Connections == 0);
        server.Time.Advance(TimeSpan.FromSeconds(20));

        await using var second = await TestClient.JoinAsync(server, first.Key, first.Welcome.Session);
        Assert.Equal(LineGame.State(0, 0), second.Welcome.State.ToArray());
        await second.SendAsync(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        Assert.Equal($"{100 * Block}", await MarkAsync(second, 1, LineGame.State(100 * Block, 0), 101));
        await second.SendAsync(Kind.Reflex, LineGame.State(300 * Block, 0), sequence: 401);
        Assert.Equal($"{300 * Block}", await MarkAsync(second, 2, null, 0));
        await first.DisposeAsync();
    }

    [Fact]
    public async Task Whoever_rules_ask_for_tells_truth_more_often_where_it_is()
    {
        // Under hybrid, truth's lot could ask Bob for each step first.
        await using var server = await TestServer.StartAsync(o => o with { Authority = AuthorityMode.Mesh });
        await using var ada = await TestClient.JoinAsync(server);
        await using var bob = await TestClient.JoinAsync(server);
        await bob.SendAsync(Kind.Reflex, LineGame.State(Block, 0), sequence: 1);
        await bob.ReceiveAsync(Kind.Attend, message => message.As<Attend>().Every > 1);

        // By then nobody looks at a newcomer any more.
        server.Time.Advance(TimeSpan.FromSeconds(11));
        var here = LineGame.State(0, 0);
        await ada.ActAsync(1, "mark-near", new SetMark { Id = 1 }.ToArray(), here, 1);
        await bob.ReceiveAsync(Kind.Attend, message => message.As<Attend>().Every > 1);
    }

    [Fact]
    public async Task In_a_calm_world_an_action_finds_others_where_they_have_just_said_they_are()
    {
        await using var server = await TestServer.StartAsync(o => o with { Authority = AuthorityMode.Mesh });
        await using var ada = await TestClient.JoinAsync(server);
        await using var bob = await TestClient.JoinAsync(server);
        await ada.SendAsync(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        for (uint round = 1; round <= 6; round++)
        {
            // Bob comes and goes. Truth refuses what he sends next, so his place has arrived, too.
            var isNear = round % 2 == 1;
            await bob.SendAsync(Kind.Reflex, LineGame.State((isNear ? 5 : 15) * Block, 0), sequence: 20 * round);
            await bob.SendAsync(Kind.Reflex, [1, 2, 3], sequence: 0);
            await bob.ReceiveAsync(Kind.Refusal);
            server.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(isNear ? "2" : "1", await MarkAsync(ada, round, LineGame.State(0, 0), round, "mark-near"));
        }
    }

    /// <summary>What the reducer wrote: by default where it found the client. Empty: it refused.</summary>
    private static async Task<string> MarkAsync(
        TestClient client,
        uint request,
        byte[]? state,
        uint tick,
        string reducer = "mark-here"
    )
    {
        await client.ActAsync(request, reducer, new SetMark { Id = request }.ToArray(), state, tick);
        var text = "";
        var result = (
            await client.ReceiveAsync(Kind.ActionResult, received => received.As<ActionResult>().Request == request)
        ).As<ActionResult>();
        if (result.Code != RefusalCode.None)
            return text;
        await client.ReceiveAsync(Kind.Delta, received =>
            received
                .As<Delta>()
                .Tables.Any(table =>
                    table.Upserts.Any(row =>
                        Mark.TryRead(row.Bytes.Span, out var mark) == VerifyError.None
                        && mark!.Id == request
                        && (text = mark.Text).Length > 0
                    )
                )
        );
        return text;
    }
}
