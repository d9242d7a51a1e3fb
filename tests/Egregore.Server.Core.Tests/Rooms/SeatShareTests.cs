using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>How addresses share the seats of public rooms.</summary>
public sealed partial class SeatShareTests
{
    private const string Crowd = "203.0.113.1";
    private const string Home = "203.0.113.2";
    private const string Full = "the room is full: PlayersMax is 16";

    private readonly TestWorld _world = new(
        () => new Hall(),
        options: new TestWorldOptions { Server = new AuthorityOptions { SilenceSeconds = 3_600 } }
    );

    [Fact]
    public void Keys_without_sockets_yield_their_seats_to_other_addresses()
    {
        foreach (var key in Fill(Crowd, 16))
            key.Abort();
        _world.Advance(seconds: 1);

        Assert.Equal(Full, Refusal(Crowd));
        Fill(Home, 8);
        Assert.Equal(Full, Refusal(Home));
        Assert.Equal(16, _world.Rows<Hall.Seat>("blue").Count);
    }

    [Fact]
    public void The_addresses_of_one_IPv6_site_count_as_one()
    {
        for (var subnet = 0; subnet < 16; subnet++)
            Fill($"2001:0db8:0001:{subnet:x2}00::", 1)[0].Abort();
        _world.Advance(seconds: 1);

        Assert.Equal(Full, Refusal("2001:0db8:0001:ff00::"));
        Assert.Equal(8, Fill("2001:0db8:0002:0000::", 8).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_without_sockets_do_not_fill_the_main_arena_of_Skirmish(bool isReplicated)
    {
        var world = new TestWorld(() => new Skirmish { IsReplicated = isReplicated });
        var keys = Enumerable.Range(0, 16).Select(_ => RawClient.Join(world)).ToArray();
        Assert.Throws<InvalidOperationException>(() => world.Join("Ada"));
        Array.ForEach(keys, key => key.Abort());
        world.Advance(seconds: 1);

        var ada = world.Join("Ada");

        Assert.Contains(world.Rows<Teams.Member>(), member => member.Player == ada.Id);
        Assert.Equal(16, world.Sessions().Count);
    }

    [Fact]
    public void A_LAN_party_fills_a_room_and_a_player_who_reloads_keeps_the_seat()
    {
        var party = Fill(Crowd, 16);
        party[3].Abort();
        _world.Advance(seconds: 1);

        Assert.Equal(Full, Refusal(Home));
        SendHello(Crowd, key: party[3].Key).Receive(Kind.Welcome);
    }

    [Fact]
    public void Idle_sockets_yield_their_seats_and_active_players_do_not()
    {
        var crowd = Fill(Crowd, 16);
        _world.Advance(seconds: 100);
        Assert.Equal(Full, Refusal(Home));
        foreach (var player in crowd[..10])
            player.Send(Kind.Chat, "still here"u8.ToArray());
        _world.Advance(seconds: 30);

        Fill(Home, 2);

        Assert.Equal(Full, Refusal(Home));
        Assert.All(crowd[10..12], idle => Assert.Equal(RefusalCode.Removed, idle.ReceiveUntilClosed().Code));
    }

    [Theory]
    [InlineData("p-2222222222", false)]
    [InlineData("blue", true)]
    public void A_private_or_locked_room_keeps_its_seats_through_an_outage(string room, bool locks)
    {
        var party = Fill(Crowd, 16, room);
        if (locks)
            _world.Call(Hall.Calls.Lock(), room);
        Array.ForEach(party, player => player.Abort());
        _world.Advance(seconds: 1);

        Assert.NotEqual("", Refusal(Home, room));
        Assert.Equal(16, _world.Rows<Hall.Seat>(room).Count);
    }

    [Fact]
    public void A_visiting_address_leaves_seats_for_players_and_spectators()
    {
        Fill(Home, 1);
        Fill(Crowd, 8);
        for (var i = 0; i < 5; i++)
            SendHello(Crowd, isSpectator: true).Receive(Kind.Welcome);

        Assert.Equal("too many sessions from this address", Refusal(Crowd));
        Assert.Equal(
            "too many spectators from this address",
            SendHello(Crowd, isSpectator: true).ReceiveUntilClosed().Text
        );
        Fill(Home, 7);
    }

    [Fact]
    public void An_address_visits_a_limited_number_of_rooms_and_hosts_any_number()
    {
        var visitors = new List<RawClient>();
        for (var i = 0; i <= RoomSeats.VisitedRoomsMax; i++)
        {
            Fill(Home, 1, $"room-{i}");
            if (i > 0)
                visitors.AddRange(Fill(Crowd, 1, $"room-{i}"));
        }

        Assert.Contains("too many other players' rooms", Refusal(Crowd, "room-0"), StringComparison.Ordinal);
        Fill(Crowd, 16, "own");
        visitors[0].Send(Kind.PeerLeave, new PeerLeave { Peer = visitors[0].Id });
        visitors[0].ReceiveUntilClosed();
        Fill(Crowd, 1, "room-0");
    }

    private RawClient[] Fill(string address, int count, string room = "blue")
    {
        var clients = new RawClient[count];
        for (var i = 0; i < count; i++)
            (clients[i] = SendHello(address, room)).Receive(Kind.Welcome);
        return clients;
    }

    private string Refusal(string address, string room = "blue") => SendHello(address, room).ReceiveUntilClosed().Text;

    private RawClient SendHello(string address, string room = "blue", EcdsaP256? key = null, bool isSpectator = false)
    {
        var client = new RawClient(_world, key, room, address);
        client.Send(Kind.Hello, new Hello { Ticket = client.Ticket(), IsSpectator = isSpectator });
        return client;
    }

    public sealed partial class Hall : Game
    {
        [Table]
        public partial record Seat([Key] PeerId Player);

        public override int PlayersMax => 16;

        public override int SpectatorsMax => 10;

        protected override void OnJoin(ReducerContext ctx) => Seats.Put(new Seat(ctx.Sender));

        protected override void OnLeave(ReducerContext ctx) => Seats.Delete(ctx.Sender);

        [Reducer]
        private void Lock(ReducerContext ctx)
        {
            if (Seats.Count > 0)
                ctx.LockRoom();
        }
    }
}
