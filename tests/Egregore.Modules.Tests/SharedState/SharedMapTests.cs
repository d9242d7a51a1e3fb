using Egregore.Protocol;

namespace Egregore.SharedState.Tests;

public sealed class SharedMapTests
{
    private static readonly PeerId Mallory = new(6, 6);

    private readonly TestPeers _peers = new();

    [Fact]
    public void A_write_and_a_removal_spread_at_once()
    {
        var line = _peers.Line(3);
        Assert.True(line[0].Client.Set("door", "open"));
        _peers.Deliver();
        Assert.Equal("open", line[2].Client.Get("door"));

        Assert.True(line[2].Client.Set("door", null));
        _peers.Deliver();

        Assert.Null(line[0].Client.Get("door"));
        Assert.All(line, peer => Assert.Equal(["door", "door"], peer.Changed));
    }

    [Theory]
    [InlineData(100, 1_000, 2_000)]
    [InlineData(SharedStateClient.KeysMax, 1, 4_000)]
    [InlineData(400, SharedStateClient.ValueBytesMax, 20_000)]
    public void A_late_joiner_gets_the_whole_map_in_pages(int keys, int valueBytes, int withinMs)
    {
        var (a, b) = (_peers.Add(), _peers.Add());
        for (var i = 0; i < keys; i++)
            a.Fill($"key/{i}", new string('x', valueBytes));
        _peers.Run(5_000);

        a.Link(b);
        _peers.Run(withinMs);

        Assert.Equal((keys, a.Client.Digest), (b.Changed.Count, b.Client.Digest));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Replicas_converge_after_partitions_whatever_their_clocks_say(int seed)
    {
        var (random, line) = (new Random(seed), _peers.Line(5));
        var keys = Enumerable.Range(0, 12).Select(i => $"key/{i}").ToArray();
        foreach (var peer in line)
            peer.ClockAheadMs = random.Next(3) * 1_000;
        for (var round = 0; round < 5; round++)
        {
            var cut = random.Next(1, line.Length);
            line[cut - 1].Cut(line[cut]);
            // Many writes have the same time.
            for (var i = 0; i < 30; i++, _peers.Run(random.Next(4) / 3 * 500))
                line[random.Next(5)].Client.Set(keys[random.Next(12)], random.Next(4) == 0 ? null : $"{i}");
            _peers.Run(5_000);
            Assert.NotEqual(line[0].Client.Digest, line[^1].Client.Digest);

            line[cut - 1].Link(line[cut]);
            _peers.Run(3_000);

            var expected = Array.ConvertAll(keys, line[0].Client.Get);
            Assert.All(line, peer => Assert.Equal(expected, Array.ConvertAll(keys, peer.Client.Get)));
            Assert.Single(line.DistinctBy(peer => peer.Client.Digest));
        }
    }

    [Fact]
    public void The_later_write_wins_and_a_removed_key_does_not_return()
    {
        var line = _peers.Line(2);
        var (a, b) = (line[0].Client, line[1].Client);
        a.Set("gone", "old");
        _peers.Run(100);
        line[0].Cut(line[1]);
        a.Set("x", "earlier");
        a.Set("gone", null);
        _peers.Run(100);
        b.Set("x", "later");
        _peers.Run(5_000);

        line[0].Link(line[1]);
        _peers.Run(1_000);

        Assert.All([a, b], map => Assert.Equal(("later", null), (map.Get("x"), map.Get("gone"))));
    }

    [Fact]
    public void Full_maps_with_different_keys_converge_within_the_bound()
    {
        var (a, b) = (_peers.Add(), _peers.Add());
        var keys = Enumerable.Range(0, 2 * SharedStateClient.KeysMax).Select(i => $"{i}").ToArray();
        for (var i = 0; i < keys.Length; i++)
            (i < SharedStateClient.KeysMax ? a : b).Fill(keys[i], "x");

        a.Link(b);
        _peers.Run(10_000);

        Assert.Equal(a.Client.Digest, b.Client.Digest);
        Assert.Equal(SharedStateClient.KeysMax, keys.Count(key => a.Client.Get(key) is not null));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void Equal_maps_exchange_only_digests_and_empty_ones_nothing(int keys)
    {
        var line = _peers.Line(2);
        for (var i = 0; i < keys; i++)
            line[0].Fill($"{i}", "value");
        _peers.Run(3_000);
        line[0].SentBytes = line[1].SentBytes = 0;

        _peers.Run(10_000);

        Assert.InRange(line[0].SentBytes + line[1].SentBytes, keys, keys == 0 ? 0 : 2 * 10 * 350);
    }

    [Theory]
    [InlineData(59_000, "forged")]
    [InlineData(61_000, null)]
    [InlineData(long.MaxValue / 2, null)]
    public void A_write_from_the_future_cannot_lock_a_key(long aheadMs, string? accepted)
    {
        var line = _peers.Line(2);
        Attack(
            line[0],
            new SharedEntry
            {
                Key = "k",
                Value = "forged",
                Time = _peers.NowMs + aheadMs,
            }
        );
        _peers.Run(1_000);
        Assert.Equal(accepted, line[1].Client.Get("k"));

        line[1].Client.Set("k", "honest");
        _peers.Deliver();

        Assert.Equal("honest", line[0].Client.Get("k"));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(SharedStateClient.KeyBytesMax + 1, 1)]
    [InlineData(1, SharedStateClient.ValueBytesMax + 1)]
    public void A_peer_cannot_exceed_the_bounds_of_an_entry(int keyBytes, int valueBytes)
    {
        var peer = _peers.Add();
        var entry = new SharedEntry { Key = new string('k', keyBytes), Value = new string('v', valueBytes) };

        Attack(peer, entry);
        Assert.False(peer.Client.Receive(Mallory, new SharedMessage { Entry = entry }.ToArray(), isDirect: false));
        Assert.False(peer.Client.Set(entry.Key, entry.Value));
        Assert.Empty(peer.Changed);
    }

    [Fact]
    public void A_key_that_would_arrive_as_another_is_refused() => Assert.False(_peers.Add().Client.Set("\ud800", "x"));

    [Fact]
    public void A_peer_that_keeps_asking_gets_a_bounded_number_of_bytes()
    {
        var peer = _peers.Add();
        for (var i = 0; i < 100; i++)
            peer.Fill($"{i}", new string('x', 4_000));
        var request = new SharedSync { Digests = [.. new ulong[32]], Reply = true }.ToArray();

        for (var i = 0; i < 1_000; i++)
            peer.Client.Receive(Mallory, request, isDirect: true);

        Assert.InRange(peer.SentBytes, 200_000, 300_000);
    }

    [Fact]
    public void The_bound_of_keys_includes_removed_ones()
    {
        var peer = _peers.Add();
        for (var i = 1; i <= 4_094; i++)
            peer.Fill($"{i}", "x");
        Assert.True(peer.Client.Set("4095", "x"));
        Assert.True(peer.Client.Set("4096", "x"));
        Assert.False(peer.Client.Set("4097", "x"));
        Assert.True(peer.Client.Set("1", null));
        Assert.False(peer.Client.Set("4097", "x"));
        Assert.True(peer.Client.Set("1", "y"));
    }

    [Fact]
    public void A_clock_that_is_set_back_does_not_stop_writes_or_repairs()
    {
        var line = _peers.Line(2);
        line[0].ClockAheadMs = line[1].ClockAheadMs = 3_600_000;
        _peers.Run(100);
        for (var i = 0; i < 20; i++)
            Assert.True(line[0].Client.Broadcast("x"));
        line[0].ClockAheadMs = line[1].ClockAheadMs = 0;
        line[0].Fill("missed", "x");

        _peers.Run(1_500);

        Assert.Equal(("x", true), (line[1].Client.Get("missed"), line[0].Client.Set("k", "x")));
    }

    [Fact]
    public void A_broadcast_that_is_too_long_or_claims_a_sender_is_neither_delivered_nor_forwarded()
    {
        var (client, received) = (_peers.Add().Client, 0);
        client.BroadcastReceived += (_, _) => received++;
        SharedMessage[] messages =
        [
            new() { Broadcast = new string('x', 1_025) },
            new() { Broadcast = "x", Sender = "Ada" },
            new(),
            new() { Broadcast = "x" },
        ];

        var forwarded = messages.Select(message => client.Receive(Mallory, message.ToArray(), isDirect: false));

        Assert.Equal([false, false, false, true], forwarded.ToArray());
        Assert.Equal(1, received);
    }

    [Fact]
    public void Mutated_messages_do_no_harm()
    {
        var (random, peer) = (new Random(1), _peers.Add());
        var entry = new SharedEntry { Key = "key", Value = "value" };
        byte[][] corpus =
        [
            new SharedMessage { Entry = entry }.ToArray(),
            new SharedMessage { Broadcast = "hello" }.ToArray(),
            new SharedSync { Entries = [entry], Digests = [.. new ulong[32]] }.ToArray(),
        ];

        for (var i = 0; i < 20_000; i++, _peers.Run(40))
        {
            var bytes = corpus[i % 3].ToArray();
            for (var flips = random.Next(1, 6); flips > 0; flips--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            peer.Client.Receive(Mallory, bytes, isDirect: i % 3 == 2);
            peer.Client.HandleRequest(bytes);
        }

        Assert.NotEmpty(peer.Changed);
        Assert.All(peer.Changed, key => Assert.InRange(key.Length, 1, SharedStateClient.KeyBytesMax));
    }

    private static void Attack(TestPeer victim, SharedEntry entry) =>
        victim.Client.Receive(Mallory, new SharedSync { Entries = [entry] }.ToArray(), isDirect: true);
}
