using Egregore.Immunity;
using Egregore.Peer.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer.Tests;

/// <summary>Ada checks a stream, audits and signatures that the test makes up tick by tick.</summary>
public sealed class InputExchangeTests
{
    private const byte Rest = 0;
    private const byte Right = 127;
    private const byte Left = 129;

    private readonly TestWorld _world = new TestWorld<Field>();
    private readonly ClientCore _ada;
    private readonly EcdsaP256 _key;
    private readonly CryptoQueue _crypto;
    private readonly Neighbour _eve;
    private readonly InputExchange _exchange;

    public InputExchangeTests()
    {
        (_ada, _key) = (_world.Join("Ada").ClientCore, _world.Random.NextKey());
        _world.Advance(seconds: 3);
        _crypto = _ada.NewCryptoQueue();
        (_eve, _exchange) = (
            new Neighbour(_ada.Context, _key.Peer),
            new(_ada.Context, _ada.Server, _crypto, _key.Peer)
        );
        _exchange.Start();
    }

    /// <summary>The newest tick of a stream that is on time.</summary>
    private long Tick => _ada.Clock.TickAt(_world.NowMs);

    [Theory]
    [InlineData(2, Left, 0)]
    [InlineData(2, Right, 0)]
    [InlineData(10, Right, 3)]
    [InlineData(30, Rest, 3)]
    [InlineData(30, Right, 6)]
    public void An_audit_that_differs_counts_less_if_a_delay_explains_it(int ticksSinceTurn, byte audited, int points)
    {
        Stream(Right, ticks: 30);
        Audit(Right);
        Stream(Left, ticksSinceTurn);

        Audit(audited);

        Assert.Equal(points, _exchange.Points);
        Sign(Tick, ticks: 1, Left);
        Assert.Equal(audited != Left, _exchange.TakeEvidence() is not null);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 3)]
    public void An_audit_from_the_start_of_a_stream_proves_no_lie(int ticks, int points)
    {
        Stream(Left, ticks);
        Audit(Right);
        Stream(Left, ticks: 20);

        Assert.Equal(points, _exchange.Points);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(12, 1)]
    [InlineData(400, 0)]
    public void Three_late_inputs_are_a_fault_unless_they_are_far_apart_or_one_mishap(int ticksApart, int points)
    {
        Stream(Rest, ticks: 20);
        for (var round = 0; round < 3; round++)
        {
            Stream(Right, ticks: 1);
            Audit(Rest);
            Sign(Tick, ticks: 1, Right);
            Stream(Rest, ticks: 1);
            Audit(Rest);
            Sign(Tick, ticks: 1, Rest);
            Stream(Rest, ticksApart);
        }

        Assert.Equal(points, _exchange.Points);
    }

    [Fact]
    public void An_audit_waits_for_the_stream_and_is_not_replaced_meanwhile()
    {
        Stream(Rest, ticks: 30);

        Audit(Right, aheadTicks: 2);
        Audit(Rest, aheadTicks: 3);
        Stream(Rest, ticks: 3);

        Assert.Equal(6, _exchange.Points);
    }

    [Fact]
    public void An_audit_does_not_wait_for_the_end_of_a_promise_to_rest()
    {
        Stream(Rest, ticks: 30, promisedTicks: 20);

        Audit(Right, aheadTicks: 1);
        _world.Advance(seconds: 0.5);
        _exchange.Update(_eve);

        Assert.Equal(6, _exchange.Points);
    }

    [Theory]
    [InlineData(true, true, 1)]
    [InlineData(false, true, 0)]
    [InlineData(true, false, 0)]
    public void A_wrong_position_counts_only_if_the_stream_has_led_there(bool isPredictable, bool isDrawn, int points)
    {
        _eve.Track.SetBase(Tick, _ada.Player.Now, isTeleport: false);
        _eve.Track.Inputs = isDrawn ? _exchange.Stream : null;
        for (var round = 0; round < 3; round++)
        {
            Stream(Rest, ticks: 15);
            _exchange.OnServerState(_eve, Tick, isPredictable);
        }

        Assert.Equal(points, _exchange.Points);
    }

    [Fact]
    public void A_decoy_is_confirmed_neither_by_further_input_changes_nor_by_an_older_audit()
    {
        Stream(Rest, ticks: 20);
        Stream(Right, ticks: 1);
        Audit(Rest, aheadTicks: -1);
        Stream(Rest, ticks: 25);
        Stream(Right, ticks: 25);

        Assert.Equal(3, _exchange.Points);
    }

    [Fact]
    public void The_audit_of_a_true_stop_does_not_confirm_the_decoy_after_it()
    {
        Stream(Right, ticks: 20);
        Audit(Right);

        Stream(Rest, ticks: 1);
        Stream(Left, ticks: 5);
        Stream(Rest, ticks: 1);
        Audit(Rest, aheadTicks: -6);
        Stream(Rest, ticks: 50);

        Assert.Equal(3, _exchange.Points);
    }

    [Fact]
    public void A_tap_that_the_server_has_shown_first_needs_no_further_audit()
    {
        Stream(Rest, ticks: 20);

        Audit(Rest, aheadTicks: 3);
        Stream(Right, ticks: 1);
        Stream(Rest, ticks: 60);

        Assert.Equal(0, _exchange.Points);
    }

    [Theory]
    [InlineData(true, 6)]
    [InlineData(false, 0)]
    public void Only_the_peers_own_signature_can_contradict_its_stream(bool isOwn, int points)
    {
        Stream(Rest, ticks: 20);

        Sign(Tick, ticks: 5, Right, isOwn ? _key : _world.Random.NextKey());

        Assert.Equal(points, _exchange.Points);
    }

    [Fact]
    public void A_signature_of_ticks_before_the_epoch_does_no_harm()
    {
        Sign(lastTick: 1, ticks: 255, Right);

        Assert.Equal(0, _exchange.Points);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void A_flood_of_signatures_is_verified_only_in_part(int peers)
    {
        Stream(Rest, ticks: 1);
        var (forged, exchanges) = (Signed(Tick, ticks: 1, Right, _key), new InputExchange[peers]);
        for (var i = 0; i < peers; i++)
        {
            (exchanges[i] = new(_ada.Context, _ada.Server, _crypto, _key.Peer)).Start();
            exchanges[i].Receive(new InputReader([0, 0, 0, 0, 1, Rest, 0, 0, 0], 4, Tick), _eve, hasServerCopy: true);
            for (var copy = 0; copy < 100 / peers; copy++)
                exchanges[i].ReceiveSignature(forged);
        }

        Assert.Equal(peers == 1, _crypto.CanVerify);
        _world.Advance(seconds: 0.1);
        Assert.Equal(Math.Min(peers, CryptoQueue.PendingMax), exchanges.Count(one => one.Points == 6));
    }

    [Fact]
    public void A_repeated_message_does_not_make_a_stream_look_slow()
    {
        Stream(Rest, ticks: 20);
        var (arrivalMs, tick) = (_exchange.ArrivalMs, Tick);

        _world.Advance(seconds: 0.2);
        _exchange.Receive(new InputReader([0, 0, 0, 0, 1, Rest, 0, 0, 0], 4, tick), _eve, hasServerCopy: true);

        Assert.Equal(arrivalMs, _exchange.ArrivalMs);
    }

    [Fact]
    public void Nothing_shortens_a_pause_and_a_minute_of_streaming_forgives_a_point()
    {
        Stream(Rest, ticks: 30);
        _world.Advance(seconds: 1);
        _exchange.Update(_eve);

        _exchange.Stop();
        _exchange.ForgiveStall();
        Stream(Rest, ticks: 70);
        Assert.Equal((ExchangeState.Paused, 2), (_exchange.State, _exchange.Points));

        Stream(Rest, ticks: 20);
        _exchange.Start();
        Stream(Rest, ticks: 1_190);
        Assert.Equal(2, _exchange.Points);
        Stream(Rest, ticks: 20);
        Assert.Equal((ExchangeState.Streaming, 1), (_exchange.State, _exchange.Points));
    }

    [Fact]
    public void A_peer_that_keeps_racing_ahead_has_six_points_and_gets_one_vote()
    {
        for (var i = 0; i < 10; i++)
            Assert.False(_exchange.CheckPace(Tick + 100));

        Assert.Equal((6, 1), (_exchange.Points, _ada.Stats.Votes));
    }

    [Fact]
    public void Many_new_peers_push_out_each_other_and_not_a_cheater()
    {
        var peers = Enumerable.Range(1, 300).Select(number => new PeerId(0, (ulong)number)).ToArray();

        foreach (var peer in peers)
            _ada.Exchanges!.Receive(peer, Kind.Motion, (uint)Tick + (peer == peers[0] ? 100u : 0), []);

        Assert.Equal(256, peers.Count(peer => _ada.Exchanges!.Find(peer) is not null));
        Assert.Equal(ExchangeState.Closed, _ada.Exchanges!.Find(peers[0])!.State);
    }

    [Fact]
    public void Votes_that_neighbours_provoke_stay_within_a_rate()
    {
        var bob = _world.Join("Bob");
        _world.Advance(seconds: 3);
        while (_ada.Network!.Guard.MayReport(0, _ada.Context.NowMs)) { }

        _ada.Exchanges!.Receive(bob.Id, Kind.Motion, (uint)Tick + 100, []);
        _world.Advance(seconds: 0.1);

        Assert.Equal(1, _ada.Stats.ReportsDropped);
    }

    [Fact]
    public void A_signature_without_valid_inputs_is_not_forwarded()
    {
        Stream(Rest, ticks: 30);
        Audit(Right);

        Sign(Tick, ticks: 0, Rest);

        Assert.Null(_exchange.TakeEvidence());
    }

    [Fact]
    public void An_audit_does_not_reopen_an_exchange_that_votes_have_closed()
    {
        _world.Advance(seconds: 1);
        _exchange.Update(_eve);
        Stream(Rest, ticks: 90);
        _exchange.Start();
        _eve.Track.SetBase(Tick, _ada.Player.Now, isTeleport: false);
        _eve.Track.Inputs = _exchange.Stream;

        // The third wrong position would be a fault.
        for (var round = 1; round <= 3; round++)
        {
            Stream(Rest, ticks: 15);
            if (round == 3)
                _exchange.OnSuspected();
            _exchange.OnServerState(_eve, Tick, isPredictable: true);
        }

        Assert.Equal(ExchangeState.Closed, _exchange.State);
    }

    [Fact]
    public void Inputs_of_an_outage_need_no_audit()
    {
        Stream(Right, ticks: 60, isShown: false);
        Stream(Right, ticks: 10);

        Assert.Equal(0, _exchange.Points);
    }

    [Fact]
    public void The_list_of_linked_players_is_repeated_when_the_server_has_dropped_a_message()
    {
        var lists = 0;
        _world.Players[0].Client.Filter = (_, message, _) =>
            lists += Puppet.KindOf(message) == Kind.LinkedPlayers ? 1 : 0;

        _ada.Exchanges!.RepeatLinkedPlayers();
        _world.Advance(seconds: 0.5);

        Assert.Equal(1, lists);
    }

    /// <summary>Sends one input in each tick.</summary>
    private void Stream(byte x, int ticks, byte promisedTicks = 0, bool isShown = true)
    {
        for (var i = 0; i < ticks; i++)
        {
            _world.Advance(seconds: 0.05);
            if (_exchange.Stream is not null)
                _exchange.Receive(new InputReader([promisedTicks, 0, 0, 0, 1, x, 0, 0, 0], 4, Tick), _eve, isShown);
            _exchange.Update(isShown ? _eve : null);
        }
    }

    private void Audit(byte x, int aheadTicks = 0)
    {
        _eve.ServerState[^_ada.Rules.InputSizeBytes] = x;
        _exchange.OnServerState(_eve, Tick + aheadTicks, isPredictable: false);
        _eve.ServerTick = Tick + aheadTicks;
        _exchange.Update(_eve);
    }

    private void Sign(long lastTick, byte ticks, byte x, EcdsaP256? key = null)
    {
        _exchange.ReceiveSignature(Signed(lastTick, ticks, x, key ?? _key));
        _world.Advance(seconds: 0);
    }

    private byte[] Signed(long lastTick, byte ticks, byte x, EcdsaP256 key)
    {
        var inputs = new SignedInputs
        {
            LastTick = lastTick,
            Inputs = new byte[] { 0, 0, 0, 0, ticks, x, 0, 0, 0 },
            PublicKey = key.PublicKey,
        };
        return (inputs with { Signature = _world.Signatures.Sign(key, InputProof.SigningBytes(inputs)) }).ToArray();
    }
}
