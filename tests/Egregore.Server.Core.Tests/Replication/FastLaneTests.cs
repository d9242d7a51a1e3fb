using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Replication.Rink;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>Updates of fast rows travel as datagrams, and stay consistent with the reliable deltas.</summary>
public sealed class FastLaneTests
{
    private const double StepSeconds = 0.05;

    private static readonly TestNetwork Near = new() { LatencyMs = 20 };

    [Fact]
    public void Under_loss_duplication_and_reordering_rows_stay_consistent_and_converge()
    {
        for (var seed = 1UL; seed <= 12; seed++)
            PlayOnABadLine(seed);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public void Rows_stay_consistent_with_any_seed() => Soak.ForSeeds(200, seed => PlayOnABadLine((ulong)seed));

    [Fact]
    public void A_stalled_socket_delays_only_the_rows_that_wait_for_it()
    {
        var (world, eve) = Start(pucks: 3);
        eve.Client.Connection!.IsStalled = true;
        world.Call(Calls.Place(1));
        world.Call(Calls.Place(2, Fate.Deleted));
        // It takes the handle of the deleted puck.
        world.Call(Calls.Place(4));
        Slide(world, 10, Calls.Slide(whistles: true));
        world.Advance(seconds: 0.2);
        Assert.Equal([(1, 0), (2, 0), (3, 10)], eve.Rows<Puck>().Select(puck => (puck.Id, puck.Age)));

        eve.Client.Connection.IsStalled = false;
        AssertConverges(world, eve);
        Assert.Equal(10, eve.Events<Whistle>().Count);
    }

    [Fact]
    public void A_players_call_is_reliable_for_everybody_unless_it_changes_only_private_fields()
    {
        var (world, eve) = Start(pucks: 2);
        var (ada, datagrams) = (world.Join("Ada"), Datagrams(eve));
        ada.Call(Calls.Slide());
        AssertConverges(world, eve);
        Assert.Empty(datagrams);

        eve.Client.Connection!.IsStalled = true;
        ada.BeginCall(Calls.SetPin(1, 7));
        Slide(world, 10);
        world.Advance(seconds: 0.2);
        Assert.Equal(11, eve.Sees<Puck>(1)!.Age);
    }

    [Fact]
    public void The_last_update_and_the_last_reading_of_the_clock_are_repeated_until_they_arrive()
    {
        var (world, eve) = Start(pucks: 1);
        world.Call(Calls.Serve(1, speed: 10));
        world.AdvanceUntil(() => eve.Sees<Ball>(1)?.X >= 170);
        eve.Client.Drops = _ => eve.Client.IsInDatagram;
        world.Call(Calls.Slide());
        world.Advance(seconds: 0.6);
        eve.Client.Drops = null;
        AssertConverges(world, eve, seconds: 1);
        Assert.True(eve.ClientCore.UsesDatagrams);

        var datagrams = Datagrams(eve);
        world.Advance(seconds: 2);
        Assert.Empty(datagrams);
    }

    [Fact]
    public void Rows_take_the_socket_while_the_channel_is_blocked_and_then_return_to_it()
    {
        var (world, eve) = Start(pucks: 3);
        Slide(world, 10);
        eve.Network = Near with { Datagrams = false };
        Slide(world, 10);
        AssertConverges(world, eve);

        eve.Network = Near;
        world.AdvanceUntil(() => eve.ClientCore.UsesDatagrams, secondsMax: 30);
        var datagrams = Datagrams(eve);
        Slide(world, 10);
        AssertConverges(world, eve);
        Assert.NotEmpty(datagrams);
    }

    [Fact]
    public void Over_budget_neither_lane_starves_and_each_datagram_fits_a_packet()
    {
        var (world, eve) = Start(pucks: 500, bytesPerSecond: 40_000);
        var (datagrams, startMs) = (Datagrams(eve), world.NowMs);
        Slide(world, 200, Calls.Slide(whistles: true));

        Assert.InRange(datagrams.Max(one => one.Length), 1_000, ProtocolLimits.DatagramBytesMax);
        Assert.InRange(datagrams.Sum(one => one.Length), 1, 40 * (world.NowMs - startMs + 1_000));
        Assert.InRange(eve.Rows<Puck>().Min(puck => puck.Age), 180, 200);
        Assert.InRange(eve.Events<Whistle>().Count, 190, 200);
        AssertConverges(world, eve);
    }

    [Fact]
    public void On_a_slow_line_datagrams_build_no_queue()
    {
        var (world, eve) = Start(pucks: 300);
        eve.Network = Near with { DownKilobitsPerSecond = 128 };
        Slide(world, 300);
        Assert.True(eve.ClientCore.UsesDatagrams);
        Assert.InRange(eve.Rows<Puck>().Min(puck => puck.Age), 270, 300);
    }

    [Fact]
    public void A_client_that_never_acknowledges_gets_one_window_on_each_lane()
    {
        var (world, eve) = Start(pucks: 300);
        eve.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message).Kind is not (Kind.DeltaAck or Kind.SnapshotAck))
                send(message);
        };
        var before = eve.Traffic.FromServerBytes;
        Slide(world, 200);

        // The changes take about a megabyte.
        Assert.InRange(eve.Traffic.FromServerBytes - before, 1, 80_000);
        eve.Client.Filter = null;
        AssertConverges(world, eve, seconds: 6);
    }

    [Theory]
    [InlineData(int.MaxValue, uint.MaxValue, uint.MaxValue)]
    [InlineData(20, uint.MaxValue, uint.MaxValue)]
    [InlineData(0, 1, 0)]
    [InlineData(0, 0, 0)]
    public void False_acknowledgements_stay_within_the_budget_and_harm_nobody_else(uint ahead, uint bits, uint delta)
    {
        var (world, eve) = Start(pucks: 100, bytesPerSecond: 10_000);
        var (ada, before, startMs) = (world.Join("Ada"), eve.Traffic.FromServerBytes, world.NowMs);
        eve.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message) is { Kind: Kind.SnapshotAck, Payload: var payload })
            {
                var words = MemoryMarshal.Cast<byte, uint>(payload.AsSpan());
                (words[2], words[3], words[4]) = (words[2] + ahead, bits, delta);
                message = Envelopes.Write(Kind.SnapshotAck, 0, payload);
            }

            send(message);
        };
        Slide(world, 100);
        AssertConverges(world, ada);
        Assert.InRange(eve.Traffic.FromServerBytes - before, 1, 10 * (world.NowMs - startMs + 2_000));
        Assert.Empty(world.Log);
    }

    [Fact]
    public void A_damaged_datagram_throws_nothing()
    {
        for (var seed = 1UL; seed <= 10; seed++)
        {
            var ((world, eve), random) = (Start(pucks: 3), new DeterministicRandom(seed));
            var datagrams = Datagrams(eve);
            Slide(world, 10);
            foreach (var (i, datagram) in datagrams.Index())
            {
                var payload = datagram.AsSpan(ProtocolLimits.DatagramHeadBytes);
                payload[random.Next(payload.Length)] = (byte)random.Next(256);
                var code = eve.ClientCore.Cache.Receive(Kind.Delta, payload, datagram: 100 + (uint)i);
                Assert.True(code is RefusalCode.None or RefusalCode.Malformed);
            }
        }
    }

    internal static (TestWorld World, TestPlayer Eve) Start(int pucks, int bytesPerSecond = 262_144, ulong seed = 1)
    {
        var server = new AuthorityOptions { RowBytesPerSecond = bytesPerSecond, DirectLinks = false };
        var world = new TestWorld<Rink>(seed, new() { Server = server });
        var eve = world.Join("Eve", network: Near);
        world.Advance(seconds: 1);
        world.Call(Calls.Place(1, count: pucks));
        world.Advance(seconds: 1);
        return (world, eve);
    }

    internal static void Slide(TestWorld world, int steps, ReducerCall? call = null)
    {
        for (var step = 0; step < steps; step++)
        {
            world.Call(call ?? Calls.Slide());
            world.Advance(StepSeconds);
        }
    }

    /// <summary>Records the datagrams with rows that reach a player.</summary>
    internal static List<byte[]> Datagrams(TestPlayer player)
    {
        var datagrams = new List<byte[]>();
        player.Client.Arriving = (_, message) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (player.Client.IsInDatagram && envelope.Header.Kind == Kind.Delta)
            {
                datagrams.Add([
                    (byte)Kind.Delta,
                    .. BitConverter.GetBytes(envelope.Header.Sequence),
                    .. envelope.Payload,
                ]);
            }
        };
        return datagrams;
    }

    private static void AssertConverges(TestWorld world, TestPlayer player, int seconds = 3)
    {
        world.Advance(seconds);
        Assert.Equal(world.Rows<Puck>().Where(puck => !puck.IsHidden), player.Rows<Puck>());
        Assert.Equal(world.Rows<Label>(), player.Rows<Label>());
        Assert.Equal(world.Rows<Ball>(), player.Rows<Ball>());
    }

    private static void PlayOnABadLine(ulong seed)
    {
        var (world, eve) = Start(pucks: 12, bytesPerSecond: seed % 3 == 0 ? 4_000 : 262_144, seed);
        var (random, datagrams, count) = (new DeterministicRandom(seed), Datagrams(eve), 0);
        var bad = new TestNetwork
        {
            LatencyMs = 30,
            JitterMs = 150,
            Loss = 0.05 * (1 + (seed % 4)),
        };
        // A channel belongs to one connection.
        eve.ClientCore.Welcomed += _ => datagrams.Clear();
        eve.ClientCore.Cache.Watch<Label, int>((_, _) => CheckLabels());
        eve.ClientCore.Cache.Watch<Puck, int>(
            (before, after) =>
            {
                CheckLabels();
                Assert.True(after is null || after.Text == TextOf(after), $"Seed {seed}: {after} is torn.");
                Assert.False(
                    before?.Stamp == after?.Stamp && after!.Age < before!.Age,
                    $"Seed {seed}: {after} is stale."
                );
            }
        );
        for (var round = 0; round < 4; round++)
        {
            for (var step = 0; step < 100; step++)
            {
                eve.Network = bad with { Datagrams = round != 1 || step is < 30 or > 70 };
                // Her inputs are answered by snapshots, which share the packets of rows.
                eve.Move(new TopDownInput((sbyte)(step % 2), 0));
                eve.IsOffline = round == 2 && step == 20;
                var place = Calls.Place(random.Next(12), (Fate)(random.Next(4) % 3), count: 1 + random.Next(2));
                if (random.Chance(1, 5))
                    world.Call(place);
                else if (random.Chance(1, 20))
                    eve.BeginCall(place);
                else if (random.Chance(1, 10))
                    world.Call(Calls.Serve(random.Next(3), speed: 5 + random.Next(10)));
                Slide(world, 1);
                if (datagrams.Count > 0 && eve.Client.Connection is { } connection)
                    eve.Client.ReceivedDatagram(connection, datagrams[random.Next(datagrams.Count)]);
            }

            eve.Stop();
            AssertConverges(world, eve, seconds: 15);
            count = Math.Max(count, datagrams.DistinctBy(Convert.ToHexString).Count());
        }

        Assert.True(count > 40, $"Seed {seed}: only {count} datagrams have arrived.");
        Assert.Equal(0, eve.ClientCore.Stats.ServerMessagesRefused);

        // The pucks are exactly those that the labels describe, so none is revived, and no transaction is split.
        void CheckLabels()
        {
            var shown = eve.Rows<Label>().Where(label => label.Fate == Fate.Shown).Select(one => (one.Id, one.Stamp));
            var held = eve.Rows<Puck>().Select(puck => (puck.Id, puck.Stamp));
            Assert.True(shown.SequenceEqual(held), $"Seed {seed}: {string.Concat(shown)}, but {string.Concat(held)}.");
        }
    }
}
