using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Games.Parlour;

namespace Egregore.Server.Core.Tests;

public sealed class SpectatorTests : ParlourTest
{
    private readonly TestPlayer _ada;

    public SpectatorTests() => _ada = World.Join("Ada", Room);

    [Fact]
    public void A_spectator_takes_no_seat_and_visibility_methods_know_it()
    {
        var (sam, bob) = (World.Spectate("Sam", Room), World.Join("Bob", Room));
        World.Spectate("Sue", Room);
        Assert.Contains("SpectatorsMax is 2", Refusal(() => World.Spectate("Sid", Room)), StringComparison.Ordinal);
        World.Advance(seconds: 2);

        Assert.Equal((2, 1), (sam.Rows<Hand>().Count, bob.Rows<Hand>().Count));
        Assert.Equal(["Sam", "Sue"], bob.Rows<KeptSpectator>().Select(row => row.Name).Order());
        Assert.Null(bob.PositionOf(sam));
        Assert.Empty(sam.Notices);
        sam.Drop();
        World.Advance(seconds: 0.1);
        Assert.Equal("watch unwatch", Story(sam.Id));
        World.Spectate("Sid", Room);
        AssertReplays();
    }

    [Fact]
    public void It_calls_only_the_reducers_that_allow_it()
    {
        var sam = World.Spectate("Sam", Room);
        var error = Assert.Throws<ReducerRejectedException>(() => sam.Call(Calls.Finish()));
        Assert.Equal("Spectators cannot call finish.", error.Message);
        sam.Call(Calls.Cheer());
        Assert.Equal("watch cheer", Story(sam.Id));
    }

    [Fact]
    public void It_follows_the_players_and_events_around_its_camera()
    {
        var sam = World.Spectate("Sam", Room);
        var bob = World.Join("Bob", Room);
        sam.LookAt(Position.At(10, 20));
        World.Advance(seconds: 10);
        _ada.Move(new TopDownInput(127, 0));
        for (var i = 0; i < 10; i++)
        {
            World.Advance(seconds: 0.3);
            Assert.InRange(sam.Draws(_ada)!.Value.DistanceTo(_ada.Position), 0, 1.5);
        }

        bob.Call(Calls.Go(350));
        World.Advance(seconds: 2);
        Assert.Null(sam.PositionOf(bob));
        sam.LookAt(Position.At(340, 20));
        World.Advance(seconds: 2);
        bob.Call(Calls.Go(351));
        World.Advance(seconds: 1);
        Assert.Equal(351, sam.PositionOf(bob)?.X);
        Assert.Equal([new Bang(351)], sam.Events<Bang>());
        Assert.Empty(sam.Notices);
        Assert.Throws<InvalidOperationException>(() => bob.LookAt(default));
    }

    [Fact]
    public void It_stays_a_spectator_over_a_restart_and_holds_no_seat()
    {
        var sam = World.Spectate("Sam", Room);
        World.Restart();
        World.Join("Bob", Room);
        World.AdvanceUntil(() => sam.IsConnected);
        Assert.Throws<ReducerRejectedException>(() => sam.Call(Calls.Finish()));
        Assert.Equal("watch", Story(sam.Id));
    }

    [Fact]
    public void It_cannot_resume_its_session_as_a_player_nor_a_player_as_a_spectator()
    {
        var sam = SendHello(Hello with { IsSpectator = true });
        var session = sam.Receive(Kind.Welcome).As<Welcome>().Session;
        World.Advance(seconds: 1);
        World.Restart();
        var seated = SendHello(Hello with { Session = session }, sam.Key).Receive(Kind.Welcome).As<Welcome>().Session;
        Assert.NotEqual(session, seated);

        var refusal = SendHello(Hello with { Session = seated, IsSpectator = true }, sam.Key).ReceiveUntilClosed();
        Assert.StartsWith("You have a seat here.", refusal.Text, StringComparison.Ordinal);
        Assert.Equal("watch unwatch join", Story(sam.Id));
    }

    [Theory]
    [InlineData(Kind.Inputs)]
    [InlineData(Kind.Vote)]
    [InlineData(Kind.Introductions)]
    [InlineData(Kind.Module)]
    [InlineData(Kind.Signal)]
    public void It_cannot_move_vote_or_reach_a_player(Kind kind)
    {
        var sam = SendHello(Hello with { IsSpectator = true });
        Assert.Equal(LinkPolicy.None, sam.Receive(Kind.Welcome).As<Welcome>().Links);
        sam.Send(Kind.Camera, new Camera { X = int.MaxValue, Y = int.MinValue });
        sam.Send(kind, [], target: kind == Kind.Signal ? _ada.Id : default);
        Assert.Equal(RefusalCode.Forbidden, sam.Receive(Kind.Refusal).As<Refusal>().Code);
        World.Advance(seconds: 2);
    }

    [Fact]
    public void A_game_has_to_allow_spectators_and_can_reject_each()
    {
        Assert.EndsWith("This world does not allow spectators.", Refusal(() => new TestWorld<Dice>().Spectate("Sam")));
        World.Join("Bob", "red", options: new Rules(Title: "secret"));
        Assert.EndsWith("Nobody may watch.", Refusal(() => World.Spectate("Sam", "red")));
        Assert.Empty(World.Rows<KeptSpectator>("red"));
    }

    [Fact]
    public void It_can_neither_be_accused_nor_dilute_a_vote()
    {
        var (sam, bob) = (World.Spectate("Sam", Room), World.Join("Bob", Room));
        sam.LookAt(_ada.Position);
        World.Advance(seconds: 7);

        foreach (var accused in (PeerId[])[sam.Id, bob.Id])
            _ada.Client.Batch(Envelopes.Write(Kind.Vote, 0, new Vote { Peer = accused }.ToArray()));
        World.Advance(seconds: 1);

        var incident = Assert.Single(World.Reputation().Incidents);
        Assert.Contains("1 of 1 nearby players", incident.Steps[0].Text, StringComparison.Ordinal);
    }
}
