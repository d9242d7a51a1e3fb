using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Which players link to each other, and so learn each other's addresses.</summary>
public sealed class LinkTests
{
    // Players start hundreds of units apart, and can see 64 units far.
    private const int Wide = 30_000;

    private static readonly Signal Offer = new()
    {
        Type = SignalType.Offer,
        Connection = 7,
        Data = "offer",
    };

    [Fact]
    public void A_player_keeps_moving_over_its_link_when_the_server_is_down()
    {
        var world = new TestWorld<Lounge>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(3);
        var start = ada.Position;

        world.StopServer();
        ada.Move(new TopDownInput(30, 0));
        world.Advance(4.5);
        Assert.True(ada.Position.DistanceTo(start) > 2);
        Assert.InRange(bob.PositionOf(ada)!.Value.DistanceTo(ada.Position), 0, 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_stranger_gets_no_address_by_an_offer_or_by_claiming_to_be_near(bool hasLinks)
    {
        var world = Start(() => new Lounge { Side = Wide }, new() { DirectLinks = hasLinks });
        var ada = world.Join("Ada");
        var eve = RawClient.Join(world);
        var (x, y, z) = (ada.Position.RawX, ada.Position.RawY, ada.Position.RawZ);
        eve.Send(Kind.Signal, Offer, ada.Id);
        eve.Send(
            Kind.PeerJoin,
            new PeerJoin
            {
                Peer = eve.Id,
                X = x,
                Y = y,
                Z = z,
            },
            ada.Id
        );
        world.Advance(seconds: 10);
        Assert.Equal(hasLinks ? [SignalType.Bye] : [], SignalsTo(eve));
    }

    [Fact]
    public void A_player_beyond_sight_gets_no_link_through_a_common_neighbour_until_the_server_is_down()
    {
        var world = Start(() => new Lounge { Side = 300 });
        var (ada, bob, eve) = (JoinAt(105), JoinAt(150), JoinAt(195));
        world.Advance(seconds: 20);
        Assert.True(bob.ClientCore.IsDirect(ada.Id) && bob.ClientCore.IsDirect(eve.Id));
        Assert.Equal(2, ada.ClientCore.Mesh.MemberCount);

        // Eve's client believes that it was introduced, and sends its offers through Bob and through the server.
        var forged = new Neighbours { Peers = [new() { Peer = ada.Id }] }.ToArray();
        eve.ClientCore.ReceiveServer(Envelopes.Write(Kind.Introductions, 1, forged), world.NowMs);
        world.Advance(seconds: 10);
        Assert.True(ada.ClientCore.Stats.OffersForbidden > 0);
        Assert.False(ada.ClientCore.IsDirect(eve.Id));

        world.StopServer(kill: true);
        world.AdvanceUntil(() => ada.ClientCore.IsDirect(eve.Id), secondsMax: 30);

        // A player's spawn point is derived from its key and the server's secret.
        TestPlayer JoinAt(int x)
        {
            var motion = (IMotion)world.World(null).Definition.Motion!;
            var state = new byte[motion.StateSizeBytes];
            while (true)
            {
                var key = world.Random.NextKey();
                motion.Restore(key.Peer, world.World(null).Transactor.Db, state);
                if (motion.Position(state).IsWithinRaw(8 * 256, Position.FromRaw(x * 256, 150 * 256, 0)))
                    return world.Add($"At {x}", "", null, key).WaitUntilJoined();
            }
        }
    }

    [Fact]
    public void A_large_mesh_gets_long_links_to_players_that_the_server_has_drawn()
    {
        var world = Start(() => new Lounge { Side = 360, Sight = 40 });
        var players = Enumerable.Range(0, 24).Select(i => world.Join($"P{i}")).ToArray();
        world.Advance(seconds: 8);
        var far = players.Count(one =>
            players.Any(other =>
                one.ClientCore.IsDirect(other.Id) && !one.Position.IsWithinRaw(46 * 256, other.Position)
            )
        );
        Assert.InRange(far, players.Length / 2, players.Length);
    }

    [Theory]
    [InlineData(12, 0)]
    [InlineData(13, 1)]
    public void Requests_for_introductions_are_answered_rarely_and_only_in_a_large_world(int players, int answers)
    {
        var world = Start(() => new Lounge());
        var others = Enumerable.Range(1, players - 1).Select(_ => RawClient.Join(world)).ToArray();
        var eve = RawClient.Join(world);
        for (var i = 0; i < 25; i++)
        {
            eve.Send(Kind.Introductions, []);
            world.Advance(seconds: 1);
        }

        var lists = IntroductionsOf(eve);
        Assert.Equal(answers, lists.Length);
        Assert.All(lists, list => Assert.InRange(list.Length, 1, 8));
        Assert.Equal(
            lists.SelectMany(list => list).Order(),
            others.Where(other => IntroductionsOf(other) is [[var one]] && one == eve.Id).Select(one => one.Id).Order()
        );

        static PeerId[][] IntroductionsOf(RawClient client) =>
            [
                .. client
                    .Drain()
                    .Where(message => message.Kind == Kind.Introductions)
                    .Select(message => message.As<Neighbours>().Peers.Select(one => one.Peer).ToArray()),
            ];
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(false, "table")]
    [InlineData(true, null)]
    [InlineData(true, "table")]
    public void A_game_without_motion_links_only_if_a_module_asks(bool hasMesh, string? room)
    {
        var world = Start(() => new Lounge { Side = 0, With = [new MeshUser(hasMesh)] });
        var (ada, bob) = (world.Join("Ada", room), world.Join("Bob", room));
        world.AdvanceUntil(() => ada.PositionOf(bob) is not null && bob.PositionOf(ada) is not null, secondsMax: 3);
        world.Advance(seconds: 120);
        Assert.Equal((hasMesh, hasMesh), (ada.ClientCore.IsDirect(bob.Id), ada.ClientCore.HasMesh));
        Assert.True(ada.IsConnected && ada.PositionOf(bob) is not null);
        Assert.Empty(world.Reputation().Incidents);

        bob.Leave();
        world.AdvanceUntil(() => ada.PositionOf(bob) is null, secondsMax: 10);
    }

    [Fact]
    public void The_mesh_chooses_near_links_by_the_players_current_position()
    {
        var world = Start(() => new Lounge());
        var ada = world.Join("Ada");
        ada.Move(new TopDownInput(100, 0));
        world.Advance(seconds: 1);
        ada.Move(new TopDownInput(0, 0));
        world.Advance(seconds: 1);

        var at = ada.ClientCore.Player.Position;
        Assert.Equal(new MeshPosition(at.RawX, at.RawY, at.RawZ), ada.ClientCore.Mesh.Position);
    }

    [Fact]
    public void Hidden_addresses_without_a_turn_server_allow_no_link()
    {
        var world = Start(() => new Lounge { Hides = true }, new() { IceServers = ["stun:stun.example"] });
        var (ada, eve) = (world.Join("Ada"), world.Join("Eve"));
        var signals = new List<SignalType>();
        eve.Client.Arriving = (_, message) =>
        {
            if (Received.Of(message) is { Kind: Kind.Signal, Sender.IsNone: false } signal)
                signals.Add(signal.As<Signal>().Type);
        };
        world.Advance(seconds: 10);
        eve.Client.Batch(Envelope(Offer, ada.Id));
        Assert.False(ada.ClientCore.Meet(eve.ClientCore.MeetingCode(), world.NowMs));
        world.Advance(seconds: 10);
        Assert.Equal([SignalType.Bye], signals);
        Assert.False(ada.ClientCore.Mesh.IsLinked(eve.Id));
        Assert.NotNull(ada.PositionOf(eve));

        static byte[] Envelope(Signal signal, PeerId target)
        {
            var bytes = new byte[1_024];
            return bytes[..EnvelopeCodec.Write(bytes, Kind.Signal, 1, signal.ToArray(), target: target)];
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Hidden_addresses_with_a_turn_server_make_hosts_use_only_that(bool hides)
    {
        var world = Start(
            () => new Lounge { Hides = hides },
            new() { IceServers = ["turn:turn.example"], TurnSecret = "north" }
        );
        var ada = world.Add("Ada", "", null, world.Random.NextKey());
        var relayOnly = new List<bool>();
        ada.ClientCore.IceServersReceived += servers => relayOnly.Add(servers.RelayOnly);
        var bob = world.Join("Bob");
        world.Advance(seconds: 10 + (Identity.TurnLogin.LifetimeSeconds / 2));
        // The welcome, and the renewed login.
        Assert.Equal([hides, hides], relayOnly);
        Assert.True(ada.ClientCore.IsDirect(bob.Id));
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(false, "red")]
    [InlineData(true, null)]
    public void The_log_warns_once_when_most_traffic_is_relayed(bool areDirect, string? room)
    {
        var world = Start(() => new Lounge());
        foreach (var name in (string[])["Ada", "Bob"])
            world.Join(name, room, new() { DirectLinks = areDirect });
        world.Advance(seconds: 190);
        Assert.Equal(areDirect ? 0 : 100, world.Server!.Services.Relays.Percent);
        Assert.Equal(areDirect ? 0 : 1, world.Log.Count(line => line.Contains("the server relays 100 %")));
    }

    [Fact]
    public void One_client_cannot_raise_that_warning_with_many_or_large_reports()
    {
        var world = Start(() => new Lounge());
        var ada = world.Join("Ada");
        world.Join("Bob");
        world.Join("Cleo");
        var eve = RawClient.Join(world);
        for (var i = 0; i < 125; i++)
        {
            eve.Send(Kind.MeshReport, new MeshReport { Links = [new(ada.Id, uint.MaxValue, 1, LinkType.Relay)] });
            world.Advance(seconds: 1);
        }

        Assert.InRange(world.Server!.Services.Relays.Percent, 1, 50);
        Assert.Empty(world.Log);
    }

    private static TestWorld Start(Func<Game> game, AuthorityOptions? options = null) =>
        new(game, options: new() { Server = options ?? new() });

    private static SignalType[] SignalsTo(RawClient client) =>
        [.. client.Drain().Where(one => one.Kind == Kind.Signal).Select(one => one.As<Signal>().Type)];
}
