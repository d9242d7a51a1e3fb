using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Records all signalling. An offer, an answer or a candidate stands for its sender's address.</summary>
public sealed partial class ConsentTests
{
    private static readonly Signal Offer = new()
    {
        Type = SignalType.Offer,
        Connection = 7,
        Data = "203.0.113.7",
    };

    // Whose addresses have left their clients, whose have reached another player, and who has received one.
    private readonly HashSet<PeerId> _sent = [];
    private readonly HashSet<PeerId> _revealed = [];
    private readonly HashSet<PeerId> _informed = [];
    private TestWorld _world = Start(() => new Hall());

    [Theory]
    [InlineData("")]
    [InlineData("listed")]
    [InlineData("m-shared-code")]
    [InlineData("p-posted-in-public")]
    public void No_signal_has_the_address_of_a_player_who_has_not_agreed(string room)
    {
        // A module keeps her in the mesh, through the server.
        _world = Start(() => new Hall { HasModule = true });
        var ada = Join(room, agrees: false);
        // Enough for signals to travel over the mesh.
        var others = Enumerable.Range(0, 6).Select(_ => Join(room, agrees: true)).ToArray();
        _world.Advance(seconds: 10);
        Assert.All(others[1..], other => Assert.True(other.ClientCore.IsDirect(others[0].Id)));
        Assert.True(ada.ClientCore.Mesh.IsLinked(others[0].Id, LinkKind.Relay));

        Attack(others[0], ada);
        Assert.Equal(others.Select(one => one.Id).Order(), _sent.Order());
        Assert.DoesNotContain(ada.Id, _revealed.Concat(_informed));
        Assert.True(ada.ClientCore.Stats.OffersForbidden > 0);
    }

    [Fact]
    public void Without_a_module_the_server_relays_nothing_between_strangers_until_both_agree()
    {
        var (ada, bob) = (Join("", agrees: false), Join("", agrees: true));
        _world.Advance(seconds: 10);
        Assert.All([ada, bob], player => Assert.Equal(0, player.ClientCore.Mesh.LinkCount));

        ada.LinkWithStrangers = true;
        _world.Advance(seconds: 3);
        Assert.True(ada.ClientCore.IsDirect(bob.Id));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(true, true, true)]
    public void No_signal_has_an_address_in_a_rated_match(bool hasModule, bool hides, bool isPublic)
    {
        _world = Start(
            () =>
                new Hall
                {
                    IsRated = true,
                    HasModule = hasModule,
                    Hides = hides,
                },
            isPublic
        );
        var players = MatchParties();
        foreach (var player in players)
            player.LinkWithStrangers = true;
        var (ada, eve) = (players[0], players[3]);
        _world.Advance(seconds: 5);
        Assert.Equal(hasModule, ada.ClientCore.Mesh.IsLinked(eve.Id, LinkKind.Relay));
        Assert.False(ada.ClientCore.Meet(eve.ClientCore.MeetingCode(), _world.NowMs));

        Attack(eve, ada);
        Assert.Empty(_sent.Concat(_revealed));
        Assert.DoesNotContain(players, player => player.ClientCore.IsDirect(ada.Id));
    }

    [Fact]
    public void A_party_in_a_casual_match_is_among_strangers()
    {
        var players = MatchParties();
        players[3].LinkWithStrangers = true;
        Attack(players[3], players[0]);
        Assert.Empty(_revealed);
    }

    [Fact]
    public void The_players_of_a_platforms_party_are_strangers()
    {
        var room = Egregore.Server.Core.Identity.InstanceRooms.OpenNameOf("lobby");
        var (ada, bob) = (Join(room, agrees: false), Join(room, agrees: true));
        _world.Advance(seconds: 5);
        Assert.Empty(_revealed);

        ada.LinkWithStrangers = true;
        _world.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id), secondsMax: 3);
    }

    [Fact]
    public void Consent_opens_a_link_and_withdrawing_it_closes_the_link_at_once()
    {
        var (ada, bob) = (Join("", agrees: false), Join("", agrees: true));
        _world.Advance(seconds: 130);
        Assert.Empty(_sent);
        Assert.Empty(_world.Log);

        ada.LinkWithStrangers = true;
        _world.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id), secondsMax: 3);
        ada.LinkWithStrangers = false;
        Assert.False(ada.ClientCore.IsDirect(bob.Id));
        _sent.Clear();
        Attack(bob, ada);
        Assert.DoesNotContain(ada.Id, _sent);
    }

    [Fact]
    public void The_players_of_a_local_server_stop_linking_when_a_stranger_comes_through_a_tunnel()
    {
        _world = Start(() => new Hall(), isPublic: false);
        var (ada, bob) = (Join("", agrees: false), Join("", agrees: true));
        _world.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id));
        _sent.Clear();

        _world.Server!.Services.IsLocal = false;
        _world.Options = _world.Options with { IsPublic = true };
        Attack(Join("", agrees: true), ada);
        Assert.DoesNotContain(ada.Id, _sent);
        Assert.False(ada.ClientCore.IsDirect(bob.Id));
    }

    private static TestWorld Start(Func<Game> game, bool isPublic = true) =>
        new(
            game,
            options: new()
            {
                IsPublic = isPublic,
                Server = new() { IceServers = ["turn:turn.example"], TurnSecret = "north" },
            }
        );

    private static byte[] OfferOf(PeerId sender, PeerId target)
    {
        var bytes = new byte[1_024];
        return bytes[..EnvelopeCodec.Write(bytes, Kind.Signal, 1, Offer.ToArray(), sender: sender, target: target)];
    }

    /// <summary>Tries each defence alone: with a server, during an outage, and after a restart.</summary>
    private void Attack(TestPlayer eve, TestPlayer victim)
    {
        foreach (var next in (Action[])[() => _world.StopServer(kill: true), _world.StartServer, () => { }])
        {
            _world.Advance(seconds: 6);
            // Modified clients, which only the server can stop.
            eve.Client.Batch(OfferOf(default, victim.Id));
            victim.Client.Batch(OfferOf(default, eve.Id));
            // An offer that has got past the server, and Eve's own client, which signs and routes its offers.
            victim.ClientCore.ReceiveServer(OfferOf(eve.Id, victim.Id), _world.NowMs);
            eve.ClientCore.Meet(victim.ClientCore.MeetingCode(), _world.NowMs);
            _world.Advance(seconds: 4);
            next();
        }
    }

    private TestPlayer[] MatchParties()
    {
        var searches = Enumerable
            .Range(0, 4)
            .Select(i => _world.FindMatch($"P{i}", party: new($"party-no-{i / 2}", 2)));
        return Array.ConvertAll([.. searches], search => Record(search.Wait()));
    }

    private TestPlayer Join(string room, bool agrees)
    {
        var player = Record(_world.Add("Player", room, null, _world.Random.NextKey()));
        player.LinkWithStrangers = agrees;
        return player.WaitUntilJoined();
    }

    private TestPlayer Record(TestPlayer player)
    {
        player.Client.Filter = (_, message, send) =>
        {
            if (HasAddress(message, out var sender))
                _sent.Add(sender.IsNone ? player.Id : sender);
            send(message);
        };
        player.Client.Arriving = (_, message) =>
        {
            if (!HasAddress(message, out var sender))
                return;
            _revealed.Add(sender);
            _informed.Add(player.Id);
        };
        return player;
    }

    /// <summary>A signal that names no player is for the datagram channel to the server.</summary>
    private static bool HasAddress(byte[] message, out PeerId sender)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        sender = envelope.Sender;
        return envelope.Header.Kind == Kind.Signal
            && (envelope.HasSender || envelope.HasTarget)
            && Received.Of(message).As<Signal>().Type != SignalType.Bye;
    }

    internal sealed partial class Hall : Game
    {
        public bool IsRated { get; init; }

        public bool HasModule { get; init; }

        public bool Hides { get; init; }

        public override bool HidesAddresses => Hides;

        public override IReadOnlyList<Module> Modules => [new MeshUser(HasModule)];

        protected override IMotion Motion =>
            new TopDown
            {
                Width = 40,
                Height = 40,
                TickRateHz = 10,
            };

        protected override MatchRules OnMatch(ReducerContext ctx) =>
            new()
            {
                Players = 4,
                Teams = 2,
                Rated = IsRated,
            };
    }
}
