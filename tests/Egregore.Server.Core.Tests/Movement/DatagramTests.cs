using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Movement.TickTests;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>Inputs and snapshots travel as datagrams, and fall back to the WebSocket.</summary>
public sealed class DatagramTests
{
    private static readonly TestNetwork Clean = new() { LatencyMs = 30 };

    private readonly TestWorld _world = Yard.Start(
        () => new() { Spawn = Position.At(50, 50) },
        network: Clean,
        hasLinks: false
    );
    private int _turns;

    [Fact]
    public void Play_starts_on_the_socket_and_switches_to_datagrams_without_a_correction()
    {
        var (bob, ada) = (_world.Join("Bob"), _world.Join("Ada"));
        Assert.False(ada.ClientCore.UsesDatagrams);

        Walk(ada, seconds: 3);

        Assert.Equal((true, 0), (ada.ClientCore.UsesDatagrams, ada.Corrections));
        var socketBytes = bob.Client.Connection!.BytesSent;
        Walk(ada, seconds: 1);
        Assert.InRange(bob.Client.Connection.BytesSent - socketBytes, 0, 200);
        AssertSeenAtRest(bob, ada);
    }

    [Theory]
    [InlineData(true, 0, 3)]
    [InlineData(false, 10, 1_000)]
    public void Packet_loss_makes_few_input_changes_late(bool hasDatagrams, int correctionsMin, int correctionsMax)
    {
        var ada = _world.Join("Ada", network: Clean with { Datagrams = hasDatagrams });
        ada.FrameMs = 1_000.0 / 60;
        _world.Advance(seconds: 3);
        ada.Network = ada.Network with { Loss = 0.03 };

        Walk(ada, seconds: 60);

        Assert.Equal(hasDatagrams, ada.ClientCore.UsesDatagrams);
        Assert.InRange(ada.Corrections, correctionsMin, correctionsMax);
    }

    [Fact]
    public void A_change_is_repeated_until_it_is_acknowledged()
    {
        var ada = _world.Join("Ada");
        ada.FrameMs = 1_000.0 / 120;
        _world.Advance(seconds: 3);
        var sent = 0;
        ada.Client.Filter = (_, message, send) =>
        {
            sent += Received.Of(message).Kind == Kind.Inputs ? 1 : 0;
            send(message);
        };

        Walk(ada, seconds: 2);
        Assert.InRange(sent, 24, 40);

        ada.Stop();
        _world.Advance(seconds: 1);
        sent = 0;
        _world.Advance(seconds: 5);
        Assert.Equal(0, sent);
    }

    [Fact]
    public void Repeats_stay_within_a_low_rate_limit()
    {
        var world = new TestWorld(() => new Yard(), options: new() { Server = new() { MessagesPerSecond = 50 } });
        var ada = world.Join("Ada");
        ada.FrameMs = 1_000.0 / 60;
        var refusals = 0;
        ada.ClientCore.RefusedByServer += _ => refusals++;
        ada.Move(Right);

        world.Advance(seconds: 20);

        Assert.Equal((true, 0), (ada.ClientCore.UsesDatagrams, refusals));
    }

    [Fact]
    public void When_udp_dies_both_directions_fall_back_and_return_later()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        Walk(ada, seconds: 3);

        ada.Network = bob.Network = Clean with { Datagrams = false };
        Walk(ada, seconds: 1);
        Assert.False(ada.ClientCore.UsesDatagrams);
        // Bob only watches, so the server has to notice.
        Walk(ada, seconds: 1.5);
        Assert.False(bob.ClientCore.UsesDatagrams);
        var corrections = ada.Corrections;
        Walk(ada, seconds: 3);
        Assert.Equal(corrections, ada.Corrections);
        AssertSeenAtRest(bob, ada);

        ada.Network = bob.Network = Clean;
        Walk(ada, seconds: 20);
        Assert.True(ada.ClientCore.UsesDatagrams && bob.ClientCore.UsesDatagrams);
        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void A_blocked_port_is_retried_with_backoff()
    {
        var ada = _world.Join("Ada", network: Clean with { Datagrams = false });
        var answers = 0;
        ada.Client.Arriving = (_, message) => answers += Received.Of(message).Kind == Kind.Signal ? 1 : 0;

        _world.Advance(seconds: 300);

        Assert.InRange(answers, 6, 9);
    }

    [Fact]
    public void A_lost_last_snapshot_is_sent_again()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        Walk(ada, seconds: 3);

        bob.Client.Drops = message => Received.Of(message).Kind == Kind.Snapshot;
        ada.Stop();
        _world.Advance(seconds: 0.5);
        bob.Client.Drops = null;

        AssertSeenAtRest(bob, ada);
        Assert.True(bob.ClientCore.UsesDatagrams);
    }

    [Fact]
    public void A_viewer_is_only_ever_given_states_that_the_server_had()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        _world.Advance(seconds: 3);
        // The jitter reorders snapshots.
        bob.Network = Clean with { Loss = 0.1, JitterMs = 150 };
        HashSet<Position> real = [];
        var (seen, lastTick) = (bob.ClientCore.FindNeighbour(ada.Id)!, 0L);

        for (var step = 0; step < 3_000; step++, _world.Advance(seconds: 0.01))
        {
            if (step % 37 == 0)
                ada.Move(new TopDownInput((sbyte)(step % 2 == 0 ? 127 : -127), (sbyte)(step % 3 == 0 ? 90 : -45)));
            real.Add(_world.OnServer(ada));
            Assert.Contains(seen.Track.PositionAt(seen.Track.HeardTick), real);
            Assert.InRange(seen.Track.HeardTick, lastTick, long.MaxValue);
            lastTick = seen.Track.HeardTick;
        }
    }

    [Fact]
    public void A_newcomers_first_snapshot_does_not_overtake_its_introduction()
    {
        var bob = _world.Join("Bob");
        var ada = _world.Join("Ada");
        Walk(ada, seconds: 3);

        bob.Client.Connection!.IsStalled = true;
        var eve = _world.Join("Eve");
        Walk(ada, seconds: 0.5);
        bob.Client.Connection.IsStalled = false;

        AssertSeenAtRest(bob, eve);
    }

    [Fact]
    public void A_datagram_does_not_overtake_inputs_on_the_socket()
    {
        var world = new TestWorld(() => new Hopper { TickRateHz = 20 });
        var ada = world.Join("Ada");
        // The socket holds inputs back, as after a lost packet.
        ada.Client.Filter = (_, message, send) =>
        {
            var isHeld = Received.Of(message).Kind == Kind.Inputs && !ada.ClientCore.UsesDatagrams;
            world.Clock.After(isHeld ? 1_000 : 0, () => send(message));
        };

        for (var tap = 0; tap < 5; tap++)
        {
            ada.Move(new HopInput(0, 1));
            world.Advance(seconds: 0.001);
            ada.Stop();
            world.Advance(seconds: 0.12);
        }

        world.Advance(seconds: 3);
        Assert.Equal(5, world.Rows<Hopper.Tally>()[0].Jumps);
    }

    [Fact]
    public void Datagrams_count_against_the_same_rate_limit_as_the_socket()
    {
        var mallory = _world.Join("Mallory");
        _world.Advance(seconds: 2);
        var connection = mallory.Client.Connection!;

        for (var i = 0; i < 2_000; i++)
            connection.SendDatagram(Envelopes.Write(Kind.SnapshotAck, 0, new byte[8]));
        _world.Advance(seconds: 0.1);

        Assert.Equal(Routing.CloseStatus.Policy, connection.Status);
        Assert.False(connection.Datagrams!.IsOpen);
    }

    [Fact]
    public void A_datagram_does_not_overtake_snapshots_on_the_socket()
    {
        var (bob, ada) = (_world.Join("Bob"), _world.Join("Ada"));
        Walk(ada, seconds: 3);
        bob.ClientCore.LinkClosed(default, 1, bob.Client.NowMs);
        var connection = bob.Client.Connection!;
        bob.Client.Arriving = (_, message) => connection.IsStalled |= Received.Of(message).Kind == Kind.Signal;
        _world.AdvanceUntil(() => connection.IsStalled);

        // The new channel opens in between.
        _world.Call(Yard.Calls.Send(ada.Id, 50, 60, fails: false));
        _world.Advance(seconds: 0.3);
        Walk(ada, seconds: 0.5);
        connection.IsStalled = false;

        AssertSeenAtRest(bob, ada);
    }

    [Fact]
    public void The_server_stops_sending_datagrams_when_the_client_closes_the_channel()
    {
        var ada = _world.Join("Ada");
        _world.Advance(seconds: 3);

        ada.ClientCore.LinkClosed(default, 1, ada.Client.NowMs);
        _world.Advance(seconds: 0.1);

        Assert.False(ada.Client.Connection!.Datagrams!.IsOpen);
    }

    [Fact]
    public void A_lost_report_on_inputs_does_not_close_the_channel()
    {
        var ada = _world.Join("Ada");
        Walk(ada, seconds: 3);
        ada.Stop();
        _world.Advance(seconds: 1);
        ada.Client.Drops = message => Received.Of(message).Kind == Kind.Snapshot;
        ada.Client.Connection!.SendDatagram(
            Envelopes.Write(Kind.Inputs, (uint)ada.ClientCore.Player.Tick + 2, [0, 0, 0, 0, 1, 0, 0, 0, 0])
        );

        for (var tenth = 0; tenth < 40; tenth++, _world.Advance(seconds: 0.1))
            Assert.True(ada.ClientCore.UsesDatagrams);
    }

    [Fact]
    public void Snapshots_that_still_arrive_do_not_hide_that_inputs_are_lost()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        WalkBoth(seconds: 3);

        ada.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message).Kind != Kind.Inputs)
                send(message);
        };
        WalkBoth(seconds: 1);

        Assert.False(ada.ClientCore.UsesDatagrams);

        // Bob's input changes in every tick, so each has a snapshot.
        void WalkBoth(int seconds)
        {
            for (var tick = 0; tick < 20 * seconds; tick++, _world.Advance(seconds: 0.05))
            {
                ada.Move(tick / 5 % 2 == 0 ? Right : Left);
                bob.Move(tick % 2 == 0 ? Right : Left);
            }
        }
    }

    [Fact]
    public void A_channel_that_fails_at_once_backs_off_and_one_that_has_worked_is_retried_soon()
    {
        var ada = _world.Join("Ada");
        _world.AdvanceUntil(() => ada.ClientCore.UsesDatagrams);
        var attempt = 0u;

        int[] pauses = [.. Enumerable.Repeat(0, 7).Append(70).Select(PauseAfter)];

        Assert.Equal([2, 4, 8, 16, 32, 64, 64, 2], pauses);

        int PauseAfter(int openSeconds)
        {
            _world.Advance(openSeconds);
            var closedMs = _world.NowMs;
            ada.ClientCore.LinkClosed(default, ++attempt, ada.Client.NowMs);
            _world.AdvanceUntil(() => ada.ClientCore.UsesDatagrams, secondsMax: 200);
            return (int)(_world.NowMs - closedMs) / 1_000;
        }
    }

    [Fact]
    public void Inputs_that_were_never_acknowledged_do_not_overfill_a_datagram()
    {
        var ada = _world.Join("Ada");
        var refusals = 0;
        ada.ClientCore.RefusedByServer += _ => refusals++;
        ada.Client.Drops = message => Received.Of(message).Kind == Kind.Snapshot;

        Walk(ada, seconds: 40);

        Assert.Equal(0, refusals);
    }

    [Fact]
    public void The_socket_carries_each_input_once()
    {
        var ada = _world.Join("Ada", network: new() { LatencyMs = 100, Datagrams = false });
        var ticks = 0;
        Walk(ada, seconds: 3);
        ada.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message) is { Kind: Kind.Inputs } sent)
                ticks += InputRuns.CountTicks(sent.Payload, 4);
            send(message);
        };

        Walk(ada, seconds: 5);

        Assert.Equal(100, ticks);
    }

    [Fact]
    public void An_old_acknowledgement_is_ignored_and_a_long_snapshot_uses_the_socket()
    {
        var ada = _world.Join("Ada");
        Walk(ada, seconds: 3);
        var path = ada.Client.Connection!.Datagrams!;
        var acked = path.BeginSnapshot(0, _world.NowMs);

        path.OnAck(new(1, 1));

        Assert.Equal(acked, path.BeginSnapshot(0, _world.NowMs));
        Assert.True(path.TrySendSnapshot(0, 0, new byte[500], acked));
        Assert.False(path.TrySendSnapshot(0, 0, new byte[ProtocolLimits.DatagramBytesMax], acked));
    }

    [Fact]
    public void The_loop_does_not_sleep_while_a_snapshot_is_unacknowledged()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob", network: new() { LatencyMs = 200 }));
        Walk(ada, seconds: 4);
        AssertSeenAtRest(bob, ada);

        bob.Client.Drops = message => Received.Of(message).Kind == Kind.Snapshot;
        _world.Call(Yard.Calls.Send(ada.Id, 50, 60, fails: false));
        _world.Advance(seconds: 1.3);

        Assert.True(_world.World(null).Parts.Motion.Bodies.IsBusy);
    }

    private void Walk(TestPlayer player, double seconds)
    {
        for (var passed = 0.0; passed < seconds; passed += 0.25, _world.Advance(seconds: 0.25))
            player.Move(_turns++ % 2 == 0 ? Right : Left);
    }

    private void AssertSeenAtRest(TestPlayer viewer, TestPlayer player)
    {
        player.Stop();
        _world.Advance(seconds: 1);
        Assert.Equal(_world.OnServer(player), viewer.PositionOf(player));
    }
}
