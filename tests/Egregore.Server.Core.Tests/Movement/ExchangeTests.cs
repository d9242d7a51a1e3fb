using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Immunity;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>Mallory tries to see Ada over their direct link, while Ada sees her late or wrongly.</summary>
public sealed class ExchangeTests
{
    private const int ServerMs = 40;
    private const int DirectMs = 10;

    private readonly TestWorld _world = Yard.Start(
        () => new() { Spawn = Position.At(50, 50), BansCheaters = false },
        network: new() { LatencyMs = ServerMs }
    );
    private readonly TestPlayer _ada;
    private readonly TestPlayer _mallory;
    private int _turns;

    public ExchangeTests()
    {
        _world.Path = (_, _) => new TestNetwork { LatencyMs = DirectMs };
        (_ada, _mallory) = (Join("Ada"), Join("Mallory"));
        Play(seconds: 5);
        Assert.Equal(NeighbourPath.Direct, Seen.Path);
    }

    /// <summary>Mallory, as Ada sees her.</summary>
    private Client.Core.Neighbour Seen => _ada.ClientCore.FindNeighbour(_mallory.Id)!;

    [Fact]
    public void A_direct_link_shows_a_move_before_the_server_could()
    {
        var (before, startMs) = (_ada.PositionOf(_mallory)!.Value.Y, _world.NowMs);
        _mallory.Move(new TopDownInput(0, 127));
        while (_ada.PositionOf(_mallory)!.Value.Y == before)
            _world.Advance(seconds: 0.001);

        // At most a tick passes until the input is sampled.
        Assert.InRange(_world.NowMs - startMs, DirectMs, DirectMs + 51);
        Assert.Equal(0, Seen.Contradictions);
    }

    [Theory]
    [InlineData(0.02, 0)]
    [InlineData(0.05, 10)]
    public void Honest_players_keep_their_exchange_over_a_lossy_link_and_while_they_rest(double loss, int jitterMs)
    {
        _world.Path = (_, _) =>
            new TestNetwork
            {
                LatencyMs = DirectMs,
                JitterMs = jitterMs,
                Loss = loss,
            };
        for (var round = 0; round < 3; round++)
        {
            Play(seconds: 15);
            _mallory.Stop();
            _world.Advance(seconds: 15);
        }

        Assert.Equal((NeighbourPath.Direct, 0), (Seen.Path, Seen.Contradictions));
    }

    [Theory]
    [InlineData(220)]
    [InlineData(60_000)]
    public void A_player_who_delays_or_withholds_inputs_is_seen_as_soon_as_without_a_link(int delayMs)
    {
        var bob = _world.Join("Bob", network: new() { LatencyMs = ServerMs, DirectLinks = false });
        bob.FrameMs = _ada.FrameMs;
        Play(seconds: 2);
        Intercept(Kind.Inputs, (message, send) => _world.Clock.After(delayMs, () => send(Write(message))));

        _mallory.Move(new TopDownInput(0, 127));
        while (bob.PositionOf(_mallory)!.Value.Y == 50)
            _world.Advance(seconds: 0.001);

        Assert.NotEqual(50, _ada.PositionOf(_mallory)!.Value.Y);
        AssertDrawnTruly();
    }

    [Theory]
    [InlineData(220)]
    [InlineData(600_000)]
    public void Lateness_and_silence_close_nothing(int delayMs)
    {
        Intercept(Kind.Inputs, (message, send) => _world.Clock.After(delayMs, () => send(Write(message))));
        Play(seconds: 60);
        Assert.Equal((ExchangeState.Behind, 0), (Seen.Exchange, Seen.Contradictions));
        Assert.NotEqual(0, CountInputsForMallory(seconds: 1));

        _mallory.Client.Filter = null;
        Play(seconds: 10);

        Assert.Equal((ExchangeState.Ahead, 0), (Seen.Exchange, _ada.ClientCore.Stats.Votes));
    }

    [Fact]
    public void A_stream_that_leaves_out_a_turn_and_then_denies_it_is_ignored()
    {
        _mallory.Stop();
        _world.Advance(seconds: 2);
        Intercept(Kind.Inputs, (message, send) =>
            send(Envelopes.Write(Kind.Inputs, message.Sequence + 1, [0, 0, 0, 0, 1, 0, 0, 0, 0]))
        );

        AssertDrawnTruly();

        Assert.Equal(ExchangeState.Distrusted, Seen.Exchange);
    }

    [Fact]
    public void A_player_who_stands_still_sends_no_inputs_and_its_next_move_is_still_direct()
    {
        _mallory.Stop();
        _world.Advance(seconds: 4);
        var sent = Record(_mallory, Kind.Inputs, toPeers: true);
        _world.Advance(seconds: 60);
        Assert.Empty(sent);

        var (before, startMs) = (_ada.PositionOf(_mallory)!.Value.Y, _world.NowMs);
        _mallory.Move(new TopDownInput(0, 127));
        while (_ada.PositionOf(_mallory)!.Value.Y == before)
            _world.Advance(seconds: 0.001);

        Assert.InRange(_world.NowMs - startMs, DirectMs, DirectMs + 51);
        Play(seconds: 3);
        Assert.Equal((NeighbourPath.Direct, 0), (Seen.Path, Seen.Contradictions));
    }

    [Fact]
    public void A_newcomer_links_with_a_player_who_rests()
    {
        _mallory.Stop();
        _world.Advance(seconds: 20);
        var bob = Join("Bob");
        _world.Advance(seconds: 20);

        Assert.Equal(NeighbourPath.Direct, Seen.Path);
        var seen = bob.ClientCore.FindNeighbour(_mallory.Id)!;
        Assert.Equal((NeighbourPath.Direct, 0), (seen.Path, seen.Contradictions));
    }

    [Fact]
    public void Peers_get_a_change_twice_and_then_a_heartbeat_each_second()
    {
        var sent = Record(_mallory, Kind.Inputs, toPeers: true);

        _mallory.Move(new TopDownInput(0, 127));
        _world.Advance(seconds: 3.5);

        Assert.Equal([0, 0, 20, 40, 60], sent.Select(one => (int)(one.Sequence - sent[0].Sequence)));
    }

    [Fact]
    public void A_decoy_is_found_by_a_snapshot_and_its_signature_convicts()
    {
        // Her client walks and signs honestly. The server is told that she creeps.
        _mallory.Client.Drops = message => Received.Of(message).Kind == Kind.Motion;
        _mallory.Client.Filter = (to, message, send) =>
        {
            var sent = Received.Of(message);
            send(to.IsNone && sent.Kind == Kind.Inputs ? WithInputs(sent, x: 1) : message);
        };

        Play(seconds: 1.3);
        Assert.NotNull(Seen.CheatedAtMs);
        Assert.InRange(_ada.Draws(_mallory)!.Value.UnitsTo(_world.OnServer(_mallory)), 0, 0.1);

        Play(seconds: 3);
        Assert.Contains(Assert.Single(_world.Reputation().Incidents).Steps, step => step.Type == IncidentType.Proved);
    }

    [Fact]
    public void A_padded_signature_is_forwarded_without_its_padding()
    {
        List<int> forwarded = [];
        _ada.Client.Filter = (to, message, send) =>
        {
            if (to.IsNone && Received.Of(message).Kind == Kind.SignedInputs)
                forwarded.Add(message.Length);
            send(message);
        };
        _mallory.Client.Filter = (to, message, send) =>
            send(
                Received.Of(message) switch
                {
                    { Kind: Kind.Inputs } sent when to.IsNone => WithInputs(sent, x: 1),
                    { Kind: Kind.SignedInputs } sent => Write(sent.Kind, [.. sent.Payload, .. new byte[2_000]]),
                    _ => message,
                }
            );

        Play(seconds: 4);

        Assert.InRange(forwarded.Max(), 100, 400);

        static byte[] Write(Kind kind, byte[] payload) => Envelopes.Write(kind, 0, payload);
    }

    [Fact]
    public void A_decoy_of_a_player_who_rests_on_the_server_is_found_without_any_snapshot()
    {
        _mallory.Stop();
        _world.Advance(seconds: 4);
        _mallory.Client.Filter = (to, message, send) =>
        {
            if (!to.IsNone || Received.Of(message).Kind != Kind.Inputs)
                send(message);
        };

        _mallory.Move(Right);
        _world.Advance(seconds: 2.6);

        Assert.NotEqual(0, Seen.Contradictions);
        Assert.Equal(_world.OnServer(_mallory), _ada.PositionOf(_mallory));
    }

    [Fact]
    public void A_decoy_that_ends_with_a_true_input_is_found_by_its_position()
    {
        var (up, down) = (new TopDownInput(0, -127), new TopDownInput(0, 127));
        _mallory.Client.Drops = message => Received.Of(message).Kind == Kind.Motion;
        for (var round = 0; round < 4; round++)
        {
            _mallory.Stop();
            _world.Advance(seconds: 1.5);
            _mallory.Client.Filter = (to, message, send) =>
            {
                if (!to.IsNone || Received.Of(message).Kind != Kind.Inputs)
                    send(message);
            };
            _mallory.Move(Right);
            _world.Advance(seconds: 0.5);
            _mallory.Client.Filter = null;
            _mallory.Move(round % 2 == 0 ? up : down);
            _world.Advance(seconds: 0.3);
        }

        Assert.NotEqual(0, Seen.Contradictions);
    }

    [Fact]
    public void An_input_that_reaches_the_server_late_now_and_then_is_no_forgery()
    {
        for (var round = 0; round < 3; round++)
        {
            Play(seconds: 30);
            _mallory.Network = new() { LatencyMs = 200 };
            _mallory.Move(new TopDownInput(0, round % 2 == 0 ? (sbyte)127 : (sbyte)-127));
            _world.Advance(seconds: 0.05);
            _mallory.Network = new() { LatencyMs = ServerMs };
            _world.Advance(seconds: 0.5);
        }

        Play(seconds: 2);
        Assert.InRange(_mallory.Corrections, 3, 10);
        Assert.Equal((NeighbourPath.Direct, null), (Seen.Path, Seen.CheatedAtMs));
    }

    [Fact]
    public void A_brief_forgery_contradicts_the_signature()
    {
        // No snapshot can catch it.
        _ada.Client.Drops = message => Received.Of(message).Kind == Kind.Snapshot;
        var forgeries = 1;
        Intercept(Kind.Inputs, (message, send) => send(forgeries-- > 0 ? WithInputs(message, x: 5) : Write(message)));
        _world.Advance(seconds: 2.2);

        Assert.NotNull(Seen.CheatedAtMs);
    }

    [Fact]
    public void A_signature_that_does_not_verify_is_ignored()
    {
        Intercept(Kind.SignedInputs, (message, send) =>
        {
            var forged = message.As<SignedInputs>() with { Inputs = new byte[] { 0, 0, 0, 0, 9, 5, 5, 0, 0 } };
            send(Envelopes.Write(Kind.SignedInputs, 0, forged.ToArray()));
        });
        Play(seconds: 5);

        Assert.Equal(0, Seen.Contradictions);
    }

    [Fact]
    public void A_claimed_state_is_ignored_while_the_server_shows_the_player()
    {
        var state = _mallory.ClientCore.Player.Now.ToArray();
        Array.Clear(state, 0, 2 * sizeof(int));

        Claim(state);

        Assert.Equal(50, _ada.PositionOf(_mallory)!.Value.Y);
    }

    [Fact]
    public void Votes_affect_only_the_viewers_that_have_seen_a_contradiction()
    {
        var bob = Join("Bob");
        Play(seconds: 7);
        _mallory.Stop();
        _world.Advance(seconds: 3);
        var decoy = Envelopes.Write(Kind.Inputs, (uint)_mallory.ClientCore.Player.Tick, [0, 0, 0, 0, 1, 127, 0, 0, 0]);
        _ada.ClientCore.ReceiveLink(_mallory.Id, decoy, _ada.Client.NowMs);
        Intercept(Kind.SignedInputs, (_, _) => { });
        _world.Advance(seconds: 4);
        Assert.Equal((NeighbourPath.Direct, 1), (Seen.Path, Seen.Contradictions));
        // Trust returns, but the decoy does not.
        Assert.Equal(_world.OnServer(_mallory), _ada.PositionOf(_mallory));

        bob.ClientCore.Report(_mallory.Id, "lags");
        _ada.ClientCore.Report(_mallory.Id, "lags");
        Play(seconds: 5);

        Assert.Equal(ExchangeState.Distrusted, Seen.Exchange);
        Assert.Equal(NeighbourPath.Direct, bob.ClientCore.FindNeighbour(_mallory.Id)!.Path);
    }

    [Fact]
    public void Nobody_exchanges_inputs_with_a_sanctioned_player()
    {
        _world.Reputation().Convict(_world.Sessions().Find(_mallory.Id)!, Offence.Pace, _world.NowMs);
        Play(seconds: 3);

        Assert.Equal((NeighbourPath.Server, 0), (Seen.Path, CountInputsForMallory(seconds: 2)));
        Claim([]);
        Assert.Equal((ExchangeState.None, 0), (Seen.Exchange, Seen.Contradictions));
    }

    [Fact]
    public void A_viewer_that_stalls_blames_nobody()
    {
        // Her messages wait in the browser while her page is busy.
        _ada.FrameMs = 500;
        _world.Advance(seconds: 0.02);
        Intercept(Kind.Inputs, (message, send) => _world.Clock.After(500, () => send(Write(message))));
        _world.Advance(seconds: 0.45);
        (_ada.FrameMs, _mallory.Client.Filter) = (10, null);
        _mallory.Move(new TopDownInput(0, 127));
        _world.Advance(seconds: 0.1);

        Assert.Equal(0, Seen.Contradictions);
    }

    [Fact]
    public void A_goodbye_on_the_mesh_alone_hides_nobody()
    {
        _mallory.ClientCore.Mesh.Leave();
        _mallory.Client.Filter = (to, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (to.IsNone && !envelope.HasTarget)
                send(message);
        };
        Play(seconds: 4);

        AssertDrawnTruly();
    }

    [Fact]
    public void A_decoy_at_the_start_of_a_new_stream_is_found_without_any_snapshot()
    {
        _mallory.Stop();
        _world.Advance(seconds: 4);
        _mallory.Client.BreakLink(_ada.Id);
        _mallory.Client.Filter = (to, message, send) =>
        {
            if (!to.IsNone || Received.Of(message).Kind != Kind.Inputs)
                send(message);
        };
        _mallory.Move(new TopDownInput(0, 20));
        _world.AdvanceUntil(() => Seen.Path == NeighbourPath.Server);
        _world.AdvanceUntil(() => Seen.Path == NeighbourPath.Direct);

        _world.Advance(seconds: 2.6);

        Assert.Equal(_world.OnServer(_mallory), _ada.PositionOf(_mallory));
    }

    [Fact]
    public void A_link_that_closes_is_no_fault()
    {
        _mallory.Client.BreakLink(_ada.Id);
        _world.Advance(seconds: 0.03);
        _world.Path = (_, _) => null;
        Play(seconds: 1);

        Assert.Equal((NeighbourPath.Server, 0), (Seen.Path, Seen.Contradictions));
    }

    [Fact]
    public void Without_the_server_a_slow_link_is_used_and_neither_lateness_nor_silence_is_a_fault()
    {
        _mallory.Move(new TopDownInput(0, 127));
        _world.Advance(seconds: 0.07);
        _world.StopServer(kill: true);
        _world.Path = (_, _) => new TestNetwork { LatencyMs = 200 };
        Play(seconds: 4);

        Intercept(Kind.Inputs, (_, _) => { });
        Play(seconds: 0.7);
        _mallory.Client.Filter = null;
        Play(seconds: 3);

        Assert.Equal((NeighbourPath.Direct, 0), (Seen.Path, Seen.Contradictions));
    }

    [Fact]
    public void After_a_restart_a_stream_is_drawn_for_five_seconds_unless_the_server_shows_its_player()
    {
        _mallory.IsOffline = true;
        _world.StopServer(kill: true);
        Play(seconds: 1);
        _world.StartServer();
        _world.AdvanceUntil(() => _ada.IsConnected);

        Play(seconds: 4);
        Assert.Equal(NeighbourPath.Direct, Seen.Path);
        Play(seconds: 2);
        Assert.NotEqual(NeighbourPath.Direct, _ada.ClientCore.FindNeighbour(_mallory.Id)?.Path);
    }

    [Fact]
    public void A_new_connection_gets_its_own_signatures()
    {
        var signed = Record(_mallory, Kind.SignedInputs);
        _world.AdvanceUntil(() => signed.Count > 0);
        Play(seconds: 0.5);
        _ada.Client.Connection!.Break();
        _mallory.Client.Connection!.Break();
        Play(seconds: 12);

        var (old, next) = (signed[1].As<SignedInputs>(), signed[2].As<SignedInputs>());
        Assert.Equal(signed[0].As<SignedInputs>().ConnectionId, old.ConnectionId);
        Assert.NotEqual(old.ConnectionId, next.ConnectionId);
    }

    [Fact]
    public void A_player_who_alone_loses_the_server_keeps_seeing_a_neighbour_at_rest()
    {
        _mallory.Stop();
        _ada.IsOffline = true;
        _world.Advance(seconds: 4);

        Assert.InRange(_ada.Client.NowMs - Seen.HeardAtMs, 0, 600);
    }

    [Fact]
    public void A_speed_hacker_is_ignored_even_while_the_server_is_down()
    {
        Claim([], aheadTicks: 100);
        var offers = Record(_ada, Kind.Motion);
        Play(seconds: 1);
        _world.StopServer(kill: true);
        Play(seconds: 2);

        Claim(new byte[_mallory.ClientCore.Player.Now.Length]);

        Assert.Equal(50, _ada.PositionOf(_mallory)!.Value.Y);
        Assert.Empty(offers);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    public void A_claimed_state_of_the_wrong_size_is_ignored(int bytes)
    {
        _world.StopServer(kill: true);
        Play(seconds: 1);

        Claim(new byte[bytes]);

        Assert.Equal(50, _ada.PositionOf(_mallory)!.Value.Y);
    }

    [Fact]
    public void A_game_without_motion_has_no_exchange()
    {
        var world = new TestWorld(() => new Lounge { Side = 0, With = [new MeshUser(needsMesh: true)] });
        var (ada, eve) = (world.Join("Ada"), world.Join("Eve"));
        world.AdvanceUntil(() => ada.ClientCore.IsDirect(eve.Id));

        var inputs = Envelopes.Write(Kind.Inputs, (uint)eve.ClientCore.Player.Tick, [0, 0, 0, 0, 1, 1]);
        ada.ClientCore.ReceiveLink(eve.Id, inputs, ada.Client.NowMs);

        Assert.Equal(ExchangeState.None, ada.ClientCore.FindNeighbour(eve.Id)!.Exchange);
    }

    [Fact]
    public void A_player_whose_clock_has_jumped_signs_and_streams_again()
    {
        var signed = Record(_mallory, Kind.SignedInputs);
        Play(seconds: 0.5);
        _mallory.Client.ClockAheadMs += 13_000;
        Play(seconds: 3);
        var bob = Join("Bob");
        Play(seconds: 4);

        Assert.Equal(NeighbourPath.Direct, bob.ClientCore.FindNeighbour(_mallory.Id)!.Path);
        Assert.Equal(
            ProtocolLimits.InputTicksMax,
            signed.Max(one => InputRuns.CountTicks(one.As<SignedInputs>().Inputs.Span, 4))
        );
    }

    [Fact]
    public void A_teleport_of_a_linked_player_is_sent_with_its_tick()
    {
        _mallory.Stop();
        for (var y = 40; y < 44; y++)
        {
            _world.Advance(seconds: 1);
            _mallory.BeginCall(Yard.Calls.Send(_mallory.Id, 50, y, fails: false));
            _world.AdvanceUntil(() => _world.OnServer(_mallory).Y == y);
            _world.Advance((ServerMs + 10) / 1_000.0);
            Assert.Equal(y, _ada.PositionOf(_mallory)!.Value.Y);
        }
    }

    [Fact]
    public void A_burst_of_loss_leaves_no_gap_in_a_stream()
    {
        _mallory.Stop();
        _world.Advance(seconds: 2);
        _ada.Client.Drops = message => Received.Of(message).Kind == Kind.Snapshot;
        var lost = 2;
        Intercept(Kind.Inputs, (message, send) =>
        {
            if (lost-- <= 0)
                send(Write(message));
        });

        _mallory.Move(Right);
        _world.Advance(seconds: 0.2);
        _mallory.Stop();
        _world.Advance(seconds: 0.2);

        Assert.Equal(_mallory.Position, _ada.PositionOf(_mallory));
    }

    private static byte[] Write(Received message) => Envelopes.Write(message.Kind, message.Sequence, message.Payload);

    /// <summary>The same ticks with another input, and without a checksum.</summary>
    private static byte[] WithInputs(Received message, byte x) =>
        Envelopes.Write(
            Kind.Inputs,
            message.Sequence,
            [0, 0, 0, 0, (byte)InputRuns.CountTicks(message.Payload, 4), x, 0, 0, 0]
        );

    private TestPlayer Join(string name)
    {
        var player = _world.Join(name);
        player.FrameMs = 10;
        return player;
    }

    /// <summary>Mallory tells Ada where she is, as during an outage.</summary>
    private void Claim(byte[] state, uint aheadTicks = 0)
    {
        var claim = Envelopes.Write(Kind.Motion, (uint)_mallory.ClientCore.Player.Tick + aheadTicks, state);
        _ada.ClientCore.ReceiveLink(_mallory.Id, claim, _ada.Client.NowMs);
    }

    /// <summary>Collects the messages of one kind that a player sends from now on.</summary>
    private static List<Received> Record(TestPlayer player, Kind kind, bool toPeers = false)
    {
        List<Received> sent = [];
        player.Client.Filter = (to, message, send) =>
        {
            if (Received.Of(message) is var one && one.Kind == kind && !(toPeers && to.IsNone))
                sent.Add(one);
            send(message);
        };
        return sent;
    }

    /// <summary>Intercepts one kind of message that Mallory sends to her peers.</summary>
    private void Intercept(Kind kind, Action<Received, Action<byte[]>> instead) =>
        _mallory.Client.Filter = (to, message, send) =>
        {
            if (!to.IsNone && Received.Of(message) is var sent && sent.Kind == kind)
                instead(sent, send);
            else
                send(message);
        };

    /// <summary>Everybody turns around every half second.</summary>
    private void Play(double seconds)
    {
        for (var tenth = 0; tenth < Math.Round(10 * seconds); tenth++, _world.Advance(seconds: 0.1))
        {
            var input = _turns++ / 5 % 2 == 0 ? Right : Left;
            foreach (var player in _world.Players)
                player.Move(input);
        }
    }

    private int CountInputsForMallory(double seconds)
    {
        var count = 0;
        _mallory.Client.Arriving = (_, message) => count += Received.Of(message).Kind == Kind.Inputs ? 1 : 0;
        Play(seconds);
        return count;
    }

    private void AssertDrawnTruly()
    {
        _mallory.Move(new TopDownInput(0, 127));
        _world.Advance(seconds: 0.6);
        Assert.InRange(_ada.Draws(_mallory)!.Value.UnitsTo(_world.OnServer(_mallory)), 0, 0.5);
    }
}
