using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

public sealed class SharedMapTests
{
    private static readonly PeerId Mallory = new(6, 6);

    private readonly TestMesh _mesh = new();

    [Fact]
    public void A_write_and_a_removal_spread_at_once()
    {
        var line = _mesh.Line(3);
        Assert.True(line[0].Node.Shared.Set("door", "open"));
        _mesh.Deliver();
        Assert.Equal("open", line[2].Node.Shared.Get("door"));

        Assert.True(line[2].Node.Shared.Set("door", null));
        _mesh.Deliver();

        Assert.Null(line[0].Node.Shared.Get("door"));
        Assert.All(line, peer => Assert.Equal(["door", "door"], peer.Changed));
    }

    [Theory]
    [InlineData(100, 1_000, 2_000)]
    [InlineData(SharedMap.KeysMax, 1, 4_000)]
    [InlineData(400, SharedMap.ValueBytesMax, 20_000)]
    public void A_late_joiner_gets_the_whole_map_in_pages(int keys, int valueBytes, int withinMs)
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        for (var i = 0; i < keys; i++)
            Assert.True(a.Node.Shared.Set($"key/{i}", new string('x', valueBytes)));
        _mesh.Run(5_000);

        _mesh.Link(a, b);
        _mesh.Run(withinMs);

        Assert.Equal((keys, a.Node.Shared.Digest), (b.Changed.Count, b.Node.Shared.Digest));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Replicas_converge_after_partitions_whatever_their_clocks_say(int seed)
    {
        var (random, line) = (new Random(seed), _mesh.Line(5));
        var keys = Enumerable.Range(0, 12).Select(i => $"key/{i}").ToArray();
        foreach (var peer in line)
            peer.ClockAheadMs = random.Next(3) * 1_000;
        for (var round = 0; round < 5; round++)
        {
            var cut = random.Next(1, line.Length);
            _mesh.Cut(line[cut - 1], line[cut]);
            // Many writes have the same time.
            for (var i = 0; i < 30; i++, _mesh.Run(random.Next(4) / 3 * 500))
                line[random.Next(5)].Node.Shared.Set(keys[random.Next(12)], random.Next(4) == 0 ? null : $"{i}");
            _mesh.Run(5_000);
            Assert.NotEqual(line[0].Node.Shared.Digest, line[^1].Node.Shared.Digest);

            _mesh.Link(line[cut - 1], line[cut]);
            _mesh.Run(3_000);

            var expected = Array.ConvertAll(keys, line[0].Node.Shared.Get);
            Assert.All(line, peer => Assert.Equal(expected, Array.ConvertAll(keys, peer.Node.Shared.Get)));
            Assert.Single(line.DistinctBy(peer => peer.Node.Shared.Digest));
        }
    }

    [Fact]
    public void The_later_write_wins_and_a_removed_key_does_not_return()
    {
        var line = _mesh.Line(2);
        var (a, b) = (line[0].Node.Shared, line[1].Node.Shared);
        a.Set("gone", "old");
        _mesh.Run(100);
        _mesh.Cut(line[0], line[1]);
        a.Set("x", "earlier");
        a.Set("gone", null);
        _mesh.Run(100);
        b.Set("x", "later");
        _mesh.Run(5_000);

        _mesh.Link(line[0], line[1]);
        _mesh.Run(1_000);

        Assert.All([a, b], map => Assert.Equal(("later", null), (map.Get("x"), map.Get("gone"))));
    }

    [Fact]
    public void Full_maps_with_different_keys_converge_within_the_bound()
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        var keys = Enumerable.Range(0, 2 * SharedMap.KeysMax).Select(i => $"{i}").ToArray();
        for (var i = 0; i < keys.Length; i++)
            Assert.True((i < SharedMap.KeysMax ? a : b).Node.Shared.Set(keys[i], "x"));

        _mesh.Link(a, b);
        _mesh.Run(10_000);

        Assert.Equal(a.Node.Shared.Digest, b.Node.Shared.Digest);
        Assert.Equal(SharedMap.KeysMax, keys.Count(key => a.Node.Shared.Get(key) is not null));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void Equal_maps_exchange_only_digests_and_empty_ones_nothing(int keys)
    {
        var (line, bytes) = (_mesh.Line(2), 0);
        for (var i = 0; i < keys; i++)
            line[0].Node.Shared.Set($"{i}", "value");
        _mesh.Run(3_000);
        _mesh.Arriving = (_, message) => bytes += Support.Puppet.KindOf(message) == Kind.StateSync ? message.Length : 0;

        _mesh.Run(10_000);

        Assert.InRange(bytes, keys, keys == 0 ? 0 : 2 * 10 * 350);
    }

    [Theory]
    [InlineData(59_000, "forged")]
    [InlineData(61_000, null)]
    [InlineData(long.MaxValue / 2, null)]
    public void A_write_from_the_future_cannot_lock_a_key(long aheadMs, string? accepted)
    {
        var line = _mesh.Line(2);
        Attack(
            line[0],
            new SharedEntry
            {
                Key = "k",
                Value = "forged",
                Time = _mesh.NowMs + aheadMs,
            }
        );
        _mesh.Run(1_000);
        Assert.Equal(accepted, line[1].Node.Shared.Get("k"));

        line[1].Node.Shared.Set("k", "honest");
        _mesh.Deliver();

        Assert.Equal("honest", line[0].Node.Shared.Get("k"));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(SharedMap.KeyBytesMax + 1, 1)]
    [InlineData(1, SharedMap.ValueBytesMax + 1)]
    public void A_peer_cannot_exceed_the_bounds_of_an_entry(int keyBytes, int valueBytes)
    {
        var peer = _mesh.Add();
        var entry = new SharedEntry { Key = new string('k', keyBytes), Value = new string('v', valueBytes) };

        Assert.Equal(ReceiveResult.Malformed, Attack(peer, entry));
        Assert.False(peer.Node.Shared.Set(entry.Key, entry.Value));
        Assert.Empty(peer.Changed);
    }

    [Fact]
    public void A_key_that_would_arrive_as_another_is_refused() =>
        Assert.False(_mesh.Add().Node.Shared.Set("\ud800", "x"));

    [Fact]
    public void A_peer_that_keeps_asking_gets_a_bounded_number_of_bytes()
    {
        var peer = _mesh.Add();
        for (var i = 0; i < 100; i++)
            peer.Node.Shared.Set($"{i}", new string('x', 4_000));
        peer.Node.LinkOpened(Mallory, LinkKind.Direct);
        var request = new StateSync { Digests = [.. new ulong[32]], Reply = true }.ToArray();

        for (var i = 0; i < 1_000; i++)
            peer.Node.Receive(Mallory, TestMesh.Envelope(Kind.StateSync, request));

        Assert.InRange(peer.SentOf(Kind.StateSync).Sum(sent => sent.Length), 200_000, 300_000);
    }

    private static ReceiveResult Attack(MeshPeer victim, SharedEntry entry)
    {
        victim.Node.LinkOpened(Mallory, LinkKind.Direct);
        var sync = new StateSync { Entries = [entry] };
        return victim.Node.Receive(Mallory, TestMesh.Envelope(Kind.StateSync, sync.ToArray()));
    }
}
