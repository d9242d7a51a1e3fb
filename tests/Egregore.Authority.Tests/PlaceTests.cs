using Egregore.Authority.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests;

/// <summary>An action says where its sender is, and truth believes what the rules allow.</summary>
public sealed class PlaceTests
{
    private const int Block = 256;

    [Theory]
    [InlineData(AuthorityMode.Server)]
    [InlineData(AuthorityMode.Hybrid)]
    [InlineData(AuthorityMode.Mesh)]
    public void An_action_finds_its_sender_where_they_are_and_a_cheat_where_they_were(AuthorityMode authority)
    {
        var world = LineWorld.Start(new() { Authority = authority });
        var client = RawClient.Join(world);
        client.Send(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        Assert.Equal("", Ask(client, 1, null, 0));

        client.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        Assert.Equal("1280", Ask(client, 2, LineGame.State(5 * Block, 0), 11));
        // A place that no walk of that time leads to, and a time that has not passed.
        Assert.Equal("1280", Ask(client, 3, LineGame.State(500 * Block, 0), 12));
        Assert.Equal("1280", Ask(client, 4, LineGame.State(500 * Block, 0), 100_000));
        Assert.Equal("1536", Ask(client, 5, LineGame.State(6 * Block, 0), 100_001));
        // Bytes that are no state change nothing.
        Assert.Equal("1536", Ask(client, 6, [1, 2, 3], 100_002));
    }

    [Fact]
    public void In_a_mesh_world_whoever_was_silent_may_have_walked_all_that_time()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Mesh });
        var client = RawClient.Join(world);
        client.Send(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        client.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        client.Ping(1);
        Ask(client, 1, null, 0);
        world.Advance(seconds: 30);
        Assert.Equal($"{500 * Block}", Ask(client, 2, LineGame.State(500 * Block, 0), 601));
        Assert.Equal($"{500 * Block}", Ask(client, 3, LineGame.State(1000 * Block, 0), 1201));
    }

    [Fact]
    public void A_session_that_goes_on_acts_where_it_did_before_it_walked_on()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var first = RawClient.Join(world);
        first.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        first.Ping(1);
        first.Abort();
        world.AdvanceUntil(() => world.Sessions().ConnectionCount == 0);
        world.Advance(seconds: 20);

        var second = RawClient.Join(world, first.Key, first.Welcome.Session);
        Assert.Equal(LineGame.State(0, 0), second.Welcome.State.ToArray());
        second.Send(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        Assert.Equal($"{100 * Block}", Ask(second, 1, LineGame.State(100 * Block, 0), 101));
        second.Send(Kind.Motion, LineGame.State(300 * Block, 0), sequence: 401);
        Assert.Equal($"{300 * Block}", Ask(second, 2, null, 0));
    }

    [Fact]
    public void Whoever_rules_ask_for_tells_truth_more_often_where_it_is()
    {
        // Under hybrid, truth's lot could ask Bob for each step first.
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Mesh });
        var ada = RawClient.Join(world);
        var bob = RawClient.Join(world);
        bob.Send(Kind.Motion, LineGame.State(Block, 0), sequence: 1);
        bob.Receive(Kind.Attend, message => message.As<Attend>().Every > 1);

        // By then nobody looks at a newcomer any more.
        world.Advance(seconds: 11);
        var here = LineGame.State(0, 0);
        ada.Act(1, "mark-near", new SetMark { Id = 1 }.ToArray(), here, 1);
        bob.Receive(Kind.Attend, message => message.As<Attend>().Every > 1);
    }

    [Fact]
    public void In_a_calm_world_an_action_finds_others_where_they_have_just_said_they_are()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Mesh });
        var ada = RawClient.Join(world);
        var bob = RawClient.Join(world);
        ada.Send(Kind.Subscribe, new Subscribe { Id = 1, TableName = "marks" });
        for (uint round = 1; round <= 6; round++)
        {
            // Bob comes and goes. Truth refuses what he sends next, so his place has arrived, too.
            var isNear = round % 2 == 1;
            bob.Send(Kind.Motion, LineGame.State((isNear ? 5 : 15) * Block, 0), sequence: 20 * round);
            bob.Send(Kind.Motion, [1, 2, 3], sequence: 0);
            bob.Receive(Kind.Refusal);
            world.Advance(seconds: 1);
            Assert.Equal(isNear ? "2" : "1", Ask(ada, round, LineGame.State(0, 0), round, "mark-near"));
        }
    }

    [Fact]
    public void A_server_that_stops_in_order_keeps_the_newest_places()
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada");
        var start = ada.Position;
        ada.Move(new TopDownInput((sbyte)(start.X < 20 * Block ? 127 : -127), 0));
        world.Advance(seconds: 0.5);
        ada.Stop();
        // A call carries the player's position.
        ada.Call(Dice.Calls.Roll(6));
        world.StopServer();
        ada.Leave();

        world.StartServer();
        var back = world.Add("Ada", "", null, ada.Client.Key).WaitUntilJoined();
        Assert.InRange(Math.Abs(ada.Position.X - start.X), 3 * Block, 5 * Block);
        Assert.Equal(ada.Position, back.Position);
    }

    /// <summary>What the reducer wrote: by default where it found the client. Empty: it refused.</summary>
    private static string Ask(RawClient client, uint request, byte[]? state, uint tick, string reducer = "mark-here")
    {
        client.Act(request, reducer, new SetMark { Id = request }.ToArray(), state, tick);
        var text = "";
        var result = client
            .Receive(Kind.ActionResult, received => received.As<ActionResult>().Request == request)
            .As<ActionResult>();
        if (result.Code != RefusalCode.None)
            return text;
        client.Receive(Kind.Delta, received =>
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
