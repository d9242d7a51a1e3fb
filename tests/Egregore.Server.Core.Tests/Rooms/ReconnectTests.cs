using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Games.Parlour;

namespace Egregore.Server.Core.Tests;

/// <summary><c>OnDrop</c>, <c>OnReturn</c> and the grace period.</summary>
public sealed partial class ReconnectTests : ParlourTest
{
    public static TheoryData<string, string?> Losses =>
        new()
        {
            { "reload", Room },
            { "reset", Room },
            { "silence", Room },
            { "restart", Room },
            { "reload", null },
            { "restart", null },
        };

    [Theory]
    [MemberData(nameof(Losses))]
    public void Every_loss_runs_OnDrop_and_a_return_within_the_grace_period_runs_OnReturn(string loss, string? room)
    {
        var (key, session) = Lose(loss, room);
        World.Advance(seconds: 19);
        Assert.Equal("join drop", Story(key.Peer, room));

        SendHello(Hello with { Session = session }, key, room).Receive(Kind.Welcome);
        World.Advance(seconds: 10);
        Assert.Equal("join drop return", Story(key.Peer, room));
        AssertReplays(room);
    }

    [Theory]
    [MemberData(nameof(Losses))]
    public void After_the_grace_period_OnLeave_runs_and_the_player_can_join_again(string loss, string? room)
    {
        var (key, session) = Lose(loss, room);
        World.Advance(seconds: 21);
        var notes = World.Rows<Note>(room);
        Assert.InRange(notes[2].AtMs - notes[1].AtMs, 20_000, 20_600);

        SendHello(Hello with { Session = session }, key, room).Receive(Kind.Welcome);
        World.Advance(seconds: 1);
        Assert.Equal("join drop leave join", Story(key.Peer, room));
    }

    [Fact]
    public void Leaving_runs_OnLeave_at_once_and_frees_the_seat_but_a_drop_holds_it()
    {
        var (ada, bob) = (World.Join("Ada", Room), World.Join("Bob", Room));
        ada.Drop();
        World.Advance(seconds: 1);
        Assert.Contains("full", Refusal(() => World.Join("Eve", Room)), StringComparison.Ordinal);
        bob.Leave();
        World.Advance(seconds: 0.1);
        Assert.Equal("join leave", Story(bob.Id));
        World.Join("Eve", Room);
    }

    [Fact]
    public void A_restart_during_a_drop_does_not_repeat_OnDrop_and_its_downtime_does_not_count()
    {
        var ada = World.Join("Ada", Room);
        ada.IsOffline = true;
        World.Advance(seconds: 15);
        World.Restart(downSeconds: 100);
        ada.IsOffline = false;
        World.AdvanceUntil(() => ada.IsConnected);
        Assert.Equal("join drop return", Story(ada.Id));
    }

    [Fact]
    public void A_reload_is_not_an_escape_and_does_not_reenter_areas()
    {
        var (ada, bob) = (World.Join("Ada", Room), World.Join("Bob", Room));
        ada.Call(Calls.Go(30));
        World.Advance(seconds: 1);
        ada = ada.Reload();
        World.Advance(seconds: 2);
        Assert.Equal("join enter drop return", Story(ada.Id));
        Assert.Equal((30, 30), (ada.Position.X, bob.PositionOf(ada)?.X));
        ada.Call(Calls.Cheer());

        ada.Drop();
        World.Advance(seconds: 4);
        Assert.False(World.World(Room).Transactor.Simulation.Avatars.Find(ada.Id).IsEmpty);
    }

    [Fact]
    public void A_drop_that_the_journal_could_not_store_is_reported_again()
    {
        var ada = World.Join("Ada", Room);
        World.IsDiskFull = true;
        ada.IsOffline = true;
        World.Advance(seconds: 2);
        World.IsDiskFull = false;
        World.Advance(seconds: 2);
        Assert.Equal("join drop", Story(ada.Id));
    }

    [Fact]
    public void A_reload_that_the_journal_could_not_store_keeps_the_seat_in_a_locked_room()
    {
        var ada = World.Join("Ada", Room);
        ada.Call(Calls.Play(true));
        World.IsDiskFull = true;
        Assert.Contains("StorageUnavailable", Refusal(ada.Reload), StringComparison.Ordinal);
        World.IsDiskFull = false;
        World.Advance(seconds: 1);
        Assert.Equal(1, World.Rooms()[0].Players);
        ada.Reload();
        Assert.Equal("join drop return", Story(ada.Id));
    }

    [Fact]
    public void Hooks_that_fail_are_logged_once_and_leave_no_mark_behind()
    {
        var world = new TestWorld<Grumpy>();
        var ada = world.Join("Ada").Reload();
        ada.Drop();
        world.Advance(seconds: 31);
        string[] hooks = ["OnDrop", "OnReturn", "OnDrop", "OnLeave"];
        Assert.Equal(hooks, world.Log.Select(line => line.Split(' ')[2]));
        Assert.Empty(world.Rows<KeptDrop>());
    }

    [Fact]
    public void Crossing_a_zone_border_does_not_count_as_a_drop()
    {
        var world = new TestWorld<Grumpy>();
        var ada = world.Join("Ada");
        ada.Move(new TopDownInput(127, 0));
        world.AdvanceUntil(() => ada.Position.X > 300);
        world.Advance(seconds: 10);
        Assert.Empty(world.Sessions().All);
        Assert.Empty(world.Log);
    }

    /// <summary>Joins, and loses the connection. Returns the session that the client would try to resume.</summary>
    private (EcdsaP256 Key, ulong Session) Lose(string loss, string? room)
    {
        var client = SendHello(Hello, room: room);
        var session = client.Receive(Kind.Welcome).As<Welcome>().Session;
        client.Acknowledges = false;
        World.Advance(seconds: 1);
        if (loss == "reload")
            client.Send(Kind.PeerLeave, new PeerLeave { Peer = client.Id, Reason = "reload" });
        else if (loss == "reset")
            client.Abort();
        else if (loss == "restart")
            World.Restart();
        World.AdvanceUntil(() => Story(client.Id, room) == "join drop", secondsMax: loss == "silence" ? 15 : 0.1);
        return (client.Key, loss == "reload" ? 0 : session);
    }

    public sealed partial class Grumpy : Game
    {
        public override int ZoneCells => 32;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 60,
                Width = 512,
                Height = 16,
            };

        protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(200, 8));

        protected override void OnDrop(ReducerContext ctx) => ctx.Reject("No.");

        protected override void OnReturn(ReducerContext ctx) => ctx.Reject("No.");

        protected override void OnLeave(ReducerContext ctx) => ctx.Reject("No.");
    }
}
