using Egregore.Protocol;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Tests.Support;

namespace Egregore.Server.Core.Tests;

public sealed class SessionTests
{
    [Theory]
    [InlineData("")]
    [InlineData("not-a-ticket")]
    [InlineData("AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    public void An_invalid_ticket_is_refused(string ticket)
    {
        var world = LineWorld.Start();
        var client = new RawClient(world);
        client.Send(Kind.Hello, new Hello { Ticket = ticket });
        Assert.NotEqual(RefusalCode.None, client.ReceiveUntilClosed().Code);
    }

    [Fact]
    public void Nothing_is_accepted_before_the_hello_and_a_missing_hello_times_out()
    {
        var world = LineWorld.Start();
        var early = new RawClient(world);
        early.SendCall(1, "set-mark", []);
        Assert.Equal(RefusalCode.Unauthenticated, early.ReceiveUntilClosed().Code);

        var silent = new RawClient(world);
        world.Advance(seconds: 5);
        Assert.False(silent.Connection.IsClosing);
        world.Advance(seconds: 0.6);
        Assert.True(silent.Connection.IsClosing);
        Assert.Equal(RefusalCode.Unauthenticated, silent.ReceiveUntilClosed().Code);
    }

    [Fact]
    public void A_client_with_another_game_version_is_told_so()
    {
        var world = LineWorld.Start();
        var client = new RawClient(world);
        client.Send(Kind.Hello, new Hello { Ticket = client.Ticket(), Game = "line/2" });
        var refusal = client.ReceiveUntilClosed();
        Assert.Equal(RefusalCode.VersionMismatch, refusal.Code);
        Assert.Contains("line/1", refusal.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_session_is_resumed_by_its_peer_and_by_nobody_else()
    {
        var world = LineWorld.Start();
        var watcher = RawClient.Join(world);
        var first = RawClient.Join(world);
        first.Receive(Kind.Delta);
        first.Abort();

        watcher.SendCall(1, "set-mark", new SetMark { Id = 5, Text = "while away" }.ToArray());
        Assert.Equal(RefusalCode.None, watcher.Receive(Kind.CallResult).As<CallResult>().Code);

        var thief = RawClient.Join(world, session: first.Welcome.Session);
        Assert.NotEqual(first.Welcome.Session, thief.Welcome.Session);

        var second = RawClient.Join(world, first.Key, first.Welcome.Session);
        Assert.Equal(first.Welcome.Session, second.Welcome.Session);
        second.Receive(Kind.Delta);
        Assert.Equal("while away", Assert.Single(second.Marks).Text);
    }

    [Fact]
    public void A_replaced_connection_is_notified()
    {
        var world = LineWorld.Start();
        var older = RawClient.Join(world);
        var newer = RawClient.Join(world, older.Key);
        Assert.Equal(RefusalCode.Replaced, older.ReceiveUntilClosed().Code);
    }

    [Fact]
    public void A_session_that_nobody_resumes_ends()
    {
        var world = LineWorld.Start();
        var first = RawClient.Join(world);
        first.Abort();
        world.AdvanceUntil(() => world.Sessions().ConnectionCount == 0);
        world.Advance(seconds: 30);
        Assert.Equal(1, world.Sessions().Count);
        world.Advance(seconds: 0.6);
        Assert.Equal(0, world.Sessions().Count);
        var second = RawClient.Join(world, first.Key, first.Welcome.Session);
        Assert.NotEqual(first.Welcome.Session, second.Welcome.Session);
    }

    [Fact]
    public void A_peers_new_session_replaces_its_previous_one()
    {
        var world = LineWorld.Start(game: () => new PresenceGame());
        var watcher = RawClient.Join(world);
        var first = RawClient.Join(world);
        world.AdvanceUntil(() => PresenceGame.HasRecord(watcher, first.Id, "+"));
        first.Abort();
        world.AdvanceUntil(() => world.Sessions().ConnectionCount == 1);
        var second = RawClient.Join(world, first.Key);
        Assert.NotEqual(first.Welcome.Session, second.Welcome.Session);

        // The first session's resume window expires, and the player is not removed.
        world.Advance(seconds: 31);
        Assert.Equal(2, world.Sessions().Count);
        Assert.All(world.Rows<Mark>(), mark => Assert.Equal("+", mark.Text));
    }

    [Fact]
    public void A_goodbye_ends_the_session_at_once()
    {
        var world = LineWorld.Start(game: () => new PresenceGame());
        var watcher = RawClient.Join(world);
        var first = RawClient.Join(world);
        first.Send(Kind.PeerLeave, new PeerLeave { Peer = watcher.Id });
        Assert.Equal(RefusalCode.Malformed, first.Receive(Kind.Refusal).As<Refusal>().Code);
        first.Send(Kind.PeerLeave, new PeerLeave { Peer = first.Id });
        first.ReceiveUntilClosed();
        Assert.Equal(CloseStatus.Normal, first.Connection.Status);
        world.AdvanceUntil(() => PresenceGame.HasRecord(watcher, first.Id, "+-"));
        var second = RawClient.Join(world, first.Key, first.Welcome.Session);
        Assert.NotEqual(first.Welcome.Session, second.Welcome.Session);
        world.AdvanceUntil(() => PresenceGame.HasRecord(watcher, first.Id, "+-+"));
    }
}
