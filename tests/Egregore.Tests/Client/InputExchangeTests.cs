using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Client.Core.Tests;

/// <summary>Ada checks a stream, snapshots and signatures that the test makes up tick by tick.</summary>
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
    private readonly List<Offence> _votes = [];

    public InputExchangeTests()
    {
        (_ada, _key) = (_world.Join("Ada").ClientCore, _world.Random.NextKey());
        _world.Advance(seconds: 3);
        _crypto = _ada.NewCryptoQueue();
        _eve = new Neighbour(_ada.Context, _key.Peer) { ServerTick = Tick };
        _exchange = Open();
    }

    /// <summary>The newest tick of a stream that is on time.</summary>
    private long Tick => _ada.Clock.TickAt(_world.NowMs);

    [Theory]
    [InlineData(2, Left, 0)]
    [InlineData(2, Right, 0)]
    [InlineData(70, Right, 0)]
    [InlineData(90, Rest, 0)]
    [InlineData(90, Right, 1)]
    public void A_contradiction_causes_a_vote_only_if_no_delay_explains_it(int ticksSinceTurn, byte ran, int votes)
    {
        Stream(Right, ticks: 30);
        Snapshot(Right);
        Stream(Left, ticksSinceTurn, isShown: false);

        Snapshot(ran);

        Assert.Equal((ran != Left, votes), (_exchange.IsDistrusted, _votes.Count));
        Sign(Tick, ticks: 1, Left);
        Assert.Equal(ran != Left, _exchange.TakeEvidence() is not null);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_snapshot_from_the_start_of_a_stream_proves_no_lie(int ticks)
    {
        Stream(Left, ticks);
        Snapshot(Right);
        Stream(Left, ticks: 20);

        Assert.Empty(_votes);
    }

    [Fact]
    public void A_snapshot_waits_for_the_stream_and_is_not_replaced_meanwhile()
    {
        Stream(Rest, ticks: 30);

        Snapshot(Right, aheadTicks: 2);
        Snapshot(Rest, aheadTicks: 3);
        Stream(Rest, ticks: 3);

        Assert.Equal(1, _exchange.Contradictions);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    public void A_wrong_position_counts_only_if_the_stream_has_led_there(bool isPredictable, bool isUsed, bool counts)
    {
        _eve.Track.SetBase(Tick, _ada.Player.Now, isTeleport: false);
        _eve.Track.Inputs = _exchange.Stream;
        // The change is dated before the last snapshot.
        _exchange.Receive(new InputReader([0, 0, 0, 0, 1, Right, 0, 0, 0], 4, Tick - 1));
        Stream(Right, ticks: isUsed ? 15 : 0);
        _world.Advance(seconds: 0.1);
        _exchange.SetOpen(false);

        _exchange.OnServerState(_eve, Tick, isPredictable);

        Assert.Equal(counts, _exchange.IsDistrusted);
    }

    [Fact]
    public void Redialling_does_not_end_the_wait_for_a_snapshot()
    {
        Stream(Right, ticks: 20);
        _exchange.SetOpen(false);
        _exchange.SetOpen(true);
        Stream(Rest, ticks: 20);

        Assert.True(_exchange.IsDistrusted);
    }

    [Fact]
    public void A_decoy_is_found_however_old_its_ticks_are()
    {
        (_eve.IsInSight, _eve.ServerTick) = (true, Tick - 1_000);

        _exchange.Receive(new InputReader([0, 0, 0, 0, 30, Right, 0, 0, 0], 4, Tick - 900));
        _exchange.CheckUnconfirmed(_eve);

        Assert.True(_exchange.IsDistrusted);
    }

    [Fact]
    public void A_decoy_is_confirmed_neither_by_further_input_changes_nor_by_an_older_snapshot()
    {
        Stream(Rest, ticks: 20);
        Stream(Right, ticks: 1);
        Snapshot(Rest, aheadTicks: -1);
        Stream(Rest, ticks: 25);
        Stream(Right, ticks: 25);

        Assert.Equal(1, _exchange.Contradictions);
    }

    [Fact]
    public void The_snapshot_of_a_true_stop_does_not_confirm_the_decoy_after_it()
    {
        Stream(Right, ticks: 20);
        Snapshot(Right);

        Stream(Rest, ticks: 1);
        Stream(Left, ticks: 5);
        Stream(Rest, ticks: 1);
        Snapshot(Rest, aheadTicks: -6);
        Stream(Rest, ticks: 50);

        Assert.Equal(1, _exchange.Contradictions);
    }

    [Fact]
    public void A_tap_that_the_server_has_shown_first_needs_no_further_snapshot()
    {
        Stream(Rest, ticks: 20);

        Snapshot(Rest, aheadTicks: 3);
        Stream(Right, ticks: 1);
        Stream(Rest, ticks: 60);

        Assert.Equal(0, _exchange.Contradictions);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Only_the_peers_own_signature_can_contradict_its_stream(bool isOwn, int contradictions)
    {
        Stream(Rest, ticks: 20);

        Sign(Tick, ticks: 5, Right, isOwn ? _key : _world.Random.NextKey());

        Assert.Equal(contradictions, _exchange.Contradictions);
    }

    [Fact]
    public void A_signature_of_ticks_before_the_epoch_does_no_harm()
    {
        Sign(lastTick: 1, ticks: 255, Right);

        Assert.Equal(0, _exchange.Contradictions);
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
            exchanges[i] = Open();
            exchanges[i].Receive(new InputReader([0, 0, 0, 0, 1, Rest, 0, 0, 0], 4, Tick));
            for (var copy = 0; copy < 100 / peers; copy++)
                exchanges[i].ReceiveSignature(forged);
        }

        Assert.Equal(peers == 1, _crypto.CanVerify);
        _world.Advance(seconds: 0.1);
        Assert.Equal(Math.Min(peers, CryptoQueue.PendingMax), exchanges.Count(one => one.IsDistrusted));
    }

    [Fact]
    public void A_repeated_message_does_not_make_a_stream_look_slow()
    {
        Stream(Rest, ticks: 20);
        var (arrivalMs, tick) = (_exchange.ArrivalMs, Tick);

        _world.Advance(seconds: 0.2);
        _exchange.Receive(new InputReader([0, 0, 0, 0, 1, Rest, 0, 0, 0], 4, tick));

        Assert.Equal(arrivalMs, _exchange.ArrivalMs);
    }

    [Theory]
    [InlineData(0, new[] { 1, 2, 4, 8, 16, 32, 63, 64 })]
    [InlineData(20, new[] { 1, 1, 1 })]
    public void Distrust_doubles_outlasts_the_link_and_heals(int secondsApart, int[] expectedSeconds)
    {
        foreach (var expected in expectedSeconds)
        {
            Stream(Right, ticks: 1);
            Snapshot(Rest);
            var startMs = _world.NowMs;
            _exchange.SetOpen(false);
            _exchange.SetOpen(true);
            while (_exchange.IsDistrusted)
                Stream(Rest, ticks: 1);

            Assert.Equal(expected, (_world.NowMs - startMs) / 1_000.0, tolerance: 0.1 * expected);
            _world.Advance(secondsApart);
        }
    }

    [Fact]
    public void A_peer_that_keeps_racing_ahead_is_distrusted_and_gets_one_vote()
    {
        for (var i = 0; i < 10; i++)
            Assert.False(_exchange.CheckPace(Tick + 100));

        Assert.True(_exchange.IsDistrusted);
        Assert.Equal([Offence.Pace], _votes);
    }

    [Fact]
    public void Many_new_peers_push_out_each_other_and_not_a_cheater()
    {
        var peers = Enumerable.Range(1, 300).Select(number => new PeerId(0, (ulong)number)).ToArray();

        foreach (var peer in peers)
            _ada.Exchanges!.Receive(peer, Kind.Motion, (uint)Tick + (peer == peers[0] ? 100u : 0), []);

        Assert.Equal(256, peers.Count(peer => _ada.Exchanges!.Find(peer) is not null));
        Assert.True(_ada.Exchanges!.Find(peers[0])!.IsDistrusted);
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
        Snapshot(Right);

        Sign(Tick, ticks: 0, Rest);

        Assert.Null(_exchange.TakeEvidence());
    }

    [Fact]
    public void Inputs_of_an_outage_need_no_snapshot()
    {
        Stream(Right, ticks: 60, isShown: false);
        Stream(Right, ticks: 10);

        Assert.Equal(0, _exchange.Contradictions);
    }

    private InputExchange Open()
    {
        var exchange = new InputExchange(_ada.Context, _ada.Server, _crypto, _key.Peer) { Detected = _votes.Add };
        exchange.SetOpen(true);
        return exchange;
    }

    /// <summary>Sends one input in each tick.</summary>
    private void Stream(byte x, int ticks, bool isShown = true)
    {
        _eve.IsInSight = isShown;
        for (var i = 0; i < ticks; i++)
        {
            _world.Advance(seconds: 0.05);
            _exchange.Receive(new InputReader([0, 0, 0, 0, 1, x, 0, 0, 0], 4, Tick));
            _exchange.CheckUnconfirmed(_eve);
        }
    }

    private void Snapshot(byte x, int aheadTicks = 0)
    {
        _eve.ServerState[^_ada.Rules.InputSizeBytes] = x;
        _exchange.OnServerState(_eve, Tick + aheadTicks, isPredictable: false);
        _eve.ServerTick = Tick + aheadTicks;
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
